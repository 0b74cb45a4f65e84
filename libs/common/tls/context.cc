#include "libs/common/tls/context.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <system_error>

#include "libs/common/tls/peer_limits.h"

namespace coxswain::tls {
namespace {

Error cannot_use(const char* what, const std::string& path) {
  return make_error(ErrorCode::kInvalidArgument,
                    std::string("cannot use ") + what + " " + path + ": " + openssl_error());
}

// Limits the algorithms that a client can choose before it has shown a certificate. Other algorithms cost the
// server several times as much. Every Kubernetes client supports at least one of the key exchange groups.
bool limit_algorithms(SSL_CTX* context) {
  // For TLS 1.2, too, allow only AEAD ciphers (TLS 1.3 has no others) with ephemeral keys.
  // AES-128 comes first, as in Kubernetes, because it is faster. Clients without AES hardware get ChaCha20.
  SSL_CTX_set_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_PRIORITIZE_CHACHA);
  return SSL_CTX_set_ciphersuites(
             context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256") == 1 &&
         SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20") == 1 &&
         SSL_CTX_set1_groups_list(context, "X25519:P-256") == 1;
}

}  // namespace

bool harden(SSL_CTX* context) {
  SSL_CTX_set_mode(context, SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);  // callers append data before a retry
  SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  return SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) == 1 && limit_peers(context);
}

Result<Context> make_context(Role role) {
  ERR_clear_error();
  const SSL_METHOD* method = role == Role::kServer   ? TLS_server_method()
                             : role == Role::kClient ? TLS_client_method()
                                                     : TLS_method();
  Context context(SSL_CTX_new(method), &SSL_CTX_free);
  if (context == nullptr || !harden(context.get()) ||
      (role != Role::kClient && !limit_algorithms(context.get())))
    return make_error(ErrorCode::kInternal, "TLS: " + openssl_error());
  if (role == Role::kMember) SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
  SSL_CTX_set_mode(context.get(), SSL_MODE_ENABLE_PARTIAL_WRITE);
  // Session tickets are disabled, because a client could use one to reconnect without a certificate check.
  SSL_CTX_set_options(context.get(), SSL_OP_NO_TICKET);
  SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context.get(), 0);
  if (role == Role::kClient) SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
  if (role == Role::kMember)
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  return context;
}

Result<void> use_certificate(SSL_CTX* context, const std::string& certificate_path,
                             const std::string& key_path) {
  ERR_clear_error();
  if (SSL_CTX_use_certificate_chain_file(context, certificate_path.c_str()) != 1)
    return cannot_use("certificate", certificate_path);
  if (SSL_CTX_use_PrivateKey_file(context, key_path.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(context) != 1)
    return cannot_use("private key", key_path);
  return {};
}

Result<void> trust(SSL_CTX* context, const std::string& ca_path) {
  ERR_clear_error();
  if (SSL_CTX_load_verify_locations(context, ca_path.c_str(), nullptr) != 1)
    return cannot_use("CA certificate", ca_path);
  return {};
}

std::string openssl_error(const char* unknown) {
  const unsigned long code = ERR_get_error();
  ERR_clear_error();
  if (code == 0) return unknown;
  if (ERR_SYSTEM_ERROR(code)) return std::system_category().message(ERR_GET_REASON(code));
  const char* reason = ERR_reason_error_string(code);
  return reason != nullptr ? reason : "error " + std::to_string(code);
}

std::vector<std::string> subject_names(const X509* certificate, int nid) {
  std::vector<std::string> out;
  const X509_NAME* subject = X509_get_subject_name(certificate);
  for (int at = X509_NAME_get_index_by_NID(subject, nid, -1); at >= 0;
       at = X509_NAME_get_index_by_NID(subject, nid, at)) {
    unsigned char* text = nullptr;
    const int size = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at)));
    if (size < 0) continue;
    out.emplace_back(reinterpret_cast<char*>(text), static_cast<std::size_t>(size));
    OPENSSL_free(text);
  }
  return out;
}

}  // namespace coxswain::tls
