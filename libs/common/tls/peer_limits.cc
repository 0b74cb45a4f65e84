#include "libs/common/tls/peer_limits.h"

#include <openssl/bio.h>
#include <openssl/provider.h>
#include <openssl/ssl.h>

#include <cstdint>
#include <mutex>
#include <string_view>

#include "libs/common/tls/certificate_list.h"

namespace coxswain::tls {
namespace {

constexpr std::uint64_t kMostHelloBytes = 8 * 1024;  // a hello with post-quantum keys has 2 KiB
constexpr std::size_t kMostListBytes = 256;          // the limit per algorithm list; clients send about 30
constexpr long kMostCertificateBytes = 16 * 1024;
constexpr std::uint64_t kMostHandshakeBytes = 32 * 1024;
constexpr std::intptr_t kMostRecordsWithoutData = 64;  // a handshake has fewer than 10

// The index of the SSL ex_data slot that counts a connection's records without data.
int records_index() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

std::intptr_t records(const SSL* ssl) {
  return reinterpret_cast<std::intptr_t>(SSL_get_ex_data(ssl, records_index()));
}

// Trusts no certificate, and has no algorithms, so that OpenSSL does not decode the keys of certificates.
SSL_CTX* make_refusing_context() {
  OSSL_LIB_CTX* const library = OSSL_LIB_CTX_new();
  SSL_CTX* context = nullptr;
  if (library != nullptr && OSSL_PROVIDER_load(library, "null") != nullptr) {
    OSSL_PROVIDER* const algorithms = OSSL_PROVIDER_load(library, "default");  // needed to create a context
    context = SSL_CTX_new_ex(library, nullptr, TLS_method());
    if (algorithms != nullptr) OSSL_PROVIDER_unload(algorithms);
  }
  if (context == nullptr) {
    OSSL_LIB_CTX_free(library);
    return nullptr;
  }
  SSL_CTX_set_cert_verify_callback(
      context, [](X509_STORE_CTX*, void*) { return 0; }, nullptr);
  return context;
}

// It is made at the first attack, because that takes milliseconds, which each run of coxctl would pay.
// Returns null if there is no memory. The next call then tries again.
SSL_CTX* refusing_context() {
  static std::mutex mutex;
  static SSL_CTX* context = nullptr;
  const std::lock_guard lock(mutex);
  if (context == nullptr) context = make_refusing_context();
  return context;
}

// OpenSSL calls these two functions before and after each socket operation. When reads fail, it gives up.
long refuse_reads(BIO* socket, int action, const char*, std::size_t, int, long, int result, std::size_t*) {
  if (action != BIO_CB_READ) return result;
  BIO_clear_retry_flags(socket);
  return 0;
}

long limit_handshake(BIO* socket, int action, const char*, std::size_t, int, long, int result, std::size_t*) {
  if (BIO_number_read(socket) <= kMostHandshakeBytes) return result;
  return refuse_reads(socket, action, nullptr, 0, 0, 0, result, nullptr);
}

// OpenSSL calls this before it parses each message, and for each record before it reads the next record.
void on_message(int written, int, int kind, const void* data, std::size_t size, SSL* ssl, void*) {
  if (written != 0 || size == 0) return;
  const std::string_view bytes(static_cast<const char*>(data), size);
  if (kind == SSL3_RT_HANDSHAKE) {
    if (bytes.front() == SSL3_MT_CERTIFICATE &&
        !may_read_certificates(bytes, SSL_version(ssl) >= TLS1_3_VERSION)) {
      if (SSL_CTX* const refusing = refusing_context()) SSL_set_SSL_CTX(ssl, refusing);
    }
  } else if ((kind == SSL3_RT_HEADER || kind == SSL3_RT_INNER_CONTENT_TYPE) &&
             bytes.front() != SSL3_RT_APPLICATION_DATA) {
    // With TLS 1.2, the other side wants a new handshake. OpenSSL would refuse it only after its first
    // message, for which it allocates the size that the message claims: 128 KiB for a few bytes.
    const bool again =
        kind == SSL3_RT_HEADER && bytes.front() == SSL3_RT_HANDSHAKE && SSL_is_init_finished(ssl);
    const std::intptr_t count = again ? kMostRecordsWithoutData + 1 : records(ssl) + 1;
    SSL_set_ex_data(ssl, records_index(), reinterpret_cast<void*>(count));
    if (count > kMostRecordsWithoutData) BIO_set_callback_ex(SSL_get_rbio(ssl), refuse_reads);
  }
}

// After the handshake, the socket of a peer within the limits has no callback, which would slow each record.
void on_state(const SSL* ssl, int event, int) {
  if (event != SSL_CB_HANDSHAKE_START && event != SSL_CB_HANDSHAKE_DONE) return;
  if (records(ssl) > kMostRecordsWithoutData) return;
  BIO_set_callback_ex(SSL_get_rbio(ssl), event == SSL_CB_HANDSHAKE_START ? limit_handshake : nullptr);
}

int on_hello(SSL* ssl, int* alert, void*) {
  bool cheap = BIO_number_read(SSL_get_rbio(ssl)) <= kMostHelloBytes;
  const unsigned char* bytes = nullptr;
  std::size_t size = 0;
  for (const unsigned list : {TLSEXT_TYPE_supported_groups, TLSEXT_TYPE_signature_algorithms,
                              TLSEXT_TYPE_signature_algorithms_cert}) {
    if (SSL_client_hello_get0_ext(ssl, list, &bytes, &size) == 1 && size > kMostListBytes) cheap = false;
  }
  // A client without this extension cannot resume a session, so it gets no ticket. client-go is such a
  // client.
  if (SSL_client_hello_get0_ext(ssl, TLSEXT_TYPE_psk_kex_modes, &bytes, &size) != 1)
    SSL_set_num_tickets(ssl, 0);
  if (cheap) return SSL_CLIENT_HELLO_SUCCESS;
  *alert = SSL_AD_DECODE_ERROR;
  return SSL_CLIENT_HELLO_ERROR;
}

}  // namespace

bool limit_peers(SSL_CTX* context) {
  if (records_index() < 0) return false;
  SSL_CTX_set_max_cert_list(context, kMostCertificateBytes);
  SSL_CTX_set_client_hello_cb(context, on_hello, nullptr);
  SSL_CTX_set_msg_callback(context, on_message);
  SSL_CTX_set_info_callback(context, on_state);
  return true;
}

}  // namespace coxswain::tls
