#include "libs/http/curl_server.h"

#include <curl/curl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <string_view>
#include <utility>

#include "libs/common/tls/context.h"
#include "libs/http/proxy.h"
#include "libs/http/shown_ca.h"
#include "libs/http/token.h"

// Debian's libcurl brings GnuTLS along for LDAP and RTMP, which no client here may use. With this function,
// GnuTLS does not initialise itself when it is loaded (GNUTLS_SKIP_GLOBAL_INIT), which saves 0.8 MiB.
extern "C" int _gnutls_global_init_skip() { return 1; }

namespace coxswain::http {
namespace {

void init_curl_once() {
  static const bool done = [] {
    curl_global_init(CURL_GLOBAL_DEFAULT);
    return true;
  }();
  static_cast<void>(done);
}

void set_blob(CURL* handle, CURLoption option, const std::string& pem) {
  curl_blob blob{const_cast<char*>(pem.data()), pem.size(), CURL_BLOB_COPY};
  curl_easy_setopt(handle, option, &blob);
}

bool subject_has(X509* certificate, int nid, const std::string& wanted) {
  const std::vector<std::string> names = tls::subject_names(certificate, nid);
  return std::ranges::contains(names, wanted);
}

bool has_wanted_subject(X509* certificate, const ClientOptions& options) {
  if (options.server_common_name.empty()) return true;
  return subject_has(certificate, NID_commonName, options.server_common_name) &&
         (options.server_organization.empty() ||
          subject_has(certificate, NID_organizationName, options.server_organization));
}

// Makes the checks of the CA and of the signature that OpenSSL makes for a chain. A CA with name constraints
// or an unknown critical extension does not count, because nothing here checks them.
bool is_signed_by(X509* certificate, X509* ca) {
  constexpr int kLeastBits = 112;
  int bits = 0;
  return X509_get_signature_info(certificate, nullptr, nullptr, &bits, nullptr) == 1 && bits >= kLeastBits &&
         EVP_PKEY_get_security_bits(X509_get0_pubkey(ca)) >= kLeastBits &&
         X509_check_purpose(ca, X509_PURPOSE_SSL_SERVER, 1) == 1 && X509_check_ca(ca) == 1 &&
         X509_get_ext_by_NID(ca, NID_name_constraints, -1) < 0 &&
         (X509_get_extension_flags(ca) & EXFLAG_CRITICAL) == 0 &&
         X509_cmp_current_time(X509_get0_notBefore(ca)) < 0 &&
         X509_cmp_current_time(X509_get0_notAfter(ca)) > 0 &&
         X509_verify(certificate, X509_get0_pubkey(ca)) == 1;
}

// OpenSSL takes a certificate that has the subject of its CA for a self-signed one. Go accepts it, so the
// charts of webhooks create such certificates. OpenSSL's other checks still run after this one.
int accept_subject_of_ca(int is_valid, X509_STORE_CTX* store) {
  if (is_valid == 1 || X509_STORE_CTX_get_error(store) != X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT)
    return is_valid;
  X509* certificate = X509_STORE_CTX_get0_cert(store);
  STACK_OF(X509)* trusted = X509_STORE_CTX_get1_certs(store, X509_get_issuer_name(certificate));
  bool is_signed = false;
  ERR_set_mark();
  for (int i = 0; i < sk_X509_num(trusted) && !is_signed; ++i)
    is_signed = is_signed_by(certificate, sk_X509_value(trusted, i));
  ERR_pop_to_mark();
  sk_X509_pop_free(trusted, X509_free);
  if (is_signed) X509_STORE_CTX_set_error(store, X509_V_OK);
  return is_signed ? 1 : 0;
}

// After the handshake, libcurl refuses a certificate whose issuer it cannot print. The self-signed
// certificates of cert-manager have an empty one. This changes only this connection's copy.
void name_empty_issuer(X509* certificate) {
  X509_NAME* issuer = X509_get_issuer_name(certificate);
  constexpr unsigned char kName[] = "unnamed";
  if (X509_NAME_entry_count(issuer) == 0)
    X509_NAME_add_entry_by_NID(issuer, NID_commonName, MBSTRING_ASC, kName, -1, -1, 0);
}

// Sets the flag of offer_http2(). A server names its protocol before it shows its certificate.
void note_protocol(X509_STORE_CTX* store) {
  const auto* connection =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto* is_http2 = static_cast<bool*>(SSL_CTX_get_app_data(SSL_get_SSL_CTX(connection)));
  if (is_http2 == nullptr) return;
  const unsigned char* name = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(connection, &name, &size);
  *is_http2 = std::string_view(reinterpret_cast<const char*>(name), size) == "h2";
}

// Runs OpenSSL's checks of the server's certificate, then checks the subject. Returns 1 if it is trusted.
// libcurl checks the host name afterwards.
int verify_server(X509_STORE_CTX* store, void* user) {
  note_protocol(store);
  X509_STORE_CTX_set_verify_cb(store, accept_subject_of_ca);
  if (X509_verify_cert(store) != 1) return 0;
  X509* certificate = X509_STORE_CTX_get0_cert(store);
  if (!has_wanted_subject(certificate, *static_cast<const ClientOptions*>(user))) {
    X509_STORE_CTX_set_error(store, X509_V_ERR_APPLICATION_VERIFICATION);
    return 0;
  }
  name_empty_issuer(certificate);
  return 1;
}

CURLcode on_tls_context(CURL*, void* context, void* user) {
  auto* const tls_context = static_cast<SSL_CTX*>(context);
  if (!tls::harden(tls_context)) return CURLE_OUT_OF_MEMORY;  // the server may be an untrusted pod
  SSL_CTX_set_mode(tls_context, SSL_MODE_RELEASE_BUFFERS);    // most connections are watches that wait
  // A kept connection may outlive `user`. That is safe, because harden() forbids a second handshake.
  SSL_CTX_set_cert_verify_callback(tls_context, verify_server, user);
  return CURLE_OK;
}

// `protocols` are in the wire format of ALPN.
CURLcode offer(std::string_view protocols, CURL* handle, void* context, void* user) {
  if (SSL_CTX_set_alpn_protos(static_cast<SSL_CTX*>(context),
                              reinterpret_cast<const unsigned char*>(protocols.data()),
                              static_cast<unsigned>(protocols.size())) != 0)
    return CURLE_OUT_OF_MEMORY;
  return on_tls_context(handle, context, user);
}

CURLcode on_http1_context(CURL* handle, void* context, void* user) {
  return offer("\x08http/1.1", handle, context, user);
}

// libcurl makes a context for each connection.
CURLcode on_http2_context(CURL* handle, void* context, void* user) {
  char* is_chosen = nullptr;
  curl_easy_getinfo(handle, CURLINFO_PRIVATE, &is_chosen);
  if (SSL_CTX_set_app_data(static_cast<SSL_CTX*>(context), is_chosen) != 1) return CURLE_OUT_OF_MEMORY;
  return offer("\x02h2\x08http/1.1", handle, context, user);
}

// HTTP/1.1 is offered, too, because some load balancers refuse a client that has no protocol that they know.
CURLcode on_context_for_ca(CURL* handle, void* context, void* user) {
  return offer(std::string(kAsksForCa) + "\x08http/1.1", handle, context, user);
}

int on_progress(void* user, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<std::stop_token*>(user)->stop_requested() ? 1 : 0;
}

// The proxies by base_url. They are never destroyed, because threads may still connect while the process
// exits.
struct Proxies {
  std::mutex mutex;
  std::map<std::string, std::string> urls;
};
Proxies& proxies() {
  static Proxies& all = *new Proxies;
  return all;
}

std::string proxy_of(const std::string& base_url) {
  const std::lock_guard lock(proxies().mutex);
  const auto found = proxies().urls.find(base_url);
  return found == proxies().urls.end() ? "" : found->second;
}

void use_proxy(CURL* handle, const std::string& base_url) {
  const std::string proxy = proxy_of(base_url);
  curl_easy_setopt(handle, CURLOPT_PROXY, proxy.c_str());
  if (proxy.empty()) return;
  curl_easy_setopt(handle, CURLOPT_NOPROXY, "");
  curl_easy_setopt(handle, CURLOPT_HTTPPROXYTUNNEL, 1L);
  curl_easy_setopt(handle, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
}

}  // namespace

void set_proxy(const std::string& base_url, const std::string& proxy_url) {
  const std::lock_guard lock(proxies().mutex);
  // With socks5h, the proxy resolves the name of the server, which may be known only behind it.
  proxies().urls[base_url] = proxy_url.starts_with("socks5:") ? "socks5h" + proxy_url.substr(6) : proxy_url;
}

bool has_proxy(const std::string& base_url) { return !proxy_of(base_url).empty(); }

Error no_memory_for_connection() {
  return make_error(ErrorCode::kResourceExhausted, "out of memory for a connection");
}

bool has_control_character(std::string_view text) {
  return std::any_of(text.begin(), text.end(),
                     [](char c) { return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f; });
}

// Values come from objects that users write. A line break in one of them would add a header, or a whole
// request, that the user chose. So it is refused here, even if a caller has checked it already.
Result<void> check_text(const ClientRequest& request, const std::string& token) {
  const auto refuse = [](const std::string& what) {
    return make_error(ErrorCode::kInvalidArgument,
                      what + " that HTTP does not allow; the request was not sent");
  };
  // A very long URL is refused here. Otherwise libcurl or the server would abort the call, and a healthy
  // server would appear to have failed.
  constexpr std::size_t kMostTargetBytes = 60 << 10;
  if (request.target.size() > kMostTargetBytes)
    return make_error(ErrorCode::kInvalidArgument, "the URL is longer than 60 KiB; the request was not sent");
  if (!is_token(request.method)) return refuse("the method has a character");
  if (!request.target.empty() && request.target[0] != '/')
    return refuse("the path does not begin with '/', but with a character");
  if (has_control_character(request.target) || request.target.find_first_of(" \t") != std::string::npos)
    return refuse("the path has a space or a control character");
  for (const auto& [name, value] : request.headers) {
    if (!is_token(name)) return refuse("the name of a header has a character");
    if (has_control_character(value)) return refuse("the header " + name + " has a control character");
  }
  if (has_control_character(token)) return refuse("the token has a control character");
  return {};
}

CurlServer::CurlServer(ClientOptions server_options) : options(std::move(server_options)) {
  init_curl_once();
  if (!options.connect_to.empty())
    connect_to_ = curl_slist_append(nullptr, ("::" + options.connect_to).c_str());  // any host, any port
}

CurlServer::~CurlServer() { curl_slist_free_all(connect_to_); }

void offer_http2(CURL* handle, bool& is_chosen) {
  curl_easy_setopt(handle, CURLOPT_PRIVATE, &is_chosen);
  curl_easy_setopt(handle, CURLOPT_SSL_CTX_FUNCTION, on_http2_context);
}

void offer_http1(CURL* handle) { curl_easy_setopt(handle, CURLOPT_SSL_CTX_FUNCTION, on_http1_context); }

void offer_to_take_ca(CURL* handle) {
  curl_easy_setopt(handle, CURLOPT_SSL_ENABLE_ALPN, 0L);
  curl_easy_setopt(handle, CURLOPT_SSL_CTX_FUNCTION, on_context_for_ca);
}

void end_when_stopped(CURL* handle, std::stop_token& stop) {
  curl_easy_setopt(handle, CURLOPT_XFERINFOFUNCTION, on_progress);
  curl_easy_setopt(handle, CURLOPT_XFERINFODATA, &stop);
  curl_easy_setopt(handle, CURLOPT_NOPROGRESS, 0L);
}

void CurlServer::configure(CURL* handle) const {
  curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(handle, CURLOPT_TCP_NODELAY, 1L);
  use_proxy(handle, options.base_url);
  // HTTP/2 has no upgrades, and libcurl 7.88 crashes if the server of a tunnel chooses it.
  curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1);
  // libcurl would unpack nested Transfer-Encodings that were not asked for, without a limit of time or
  // memory.
  curl_easy_setopt(handle, CURLOPT_HTTP_CONTENT_DECODING, 0L);
  // Redirects are not followed, so that this client's credentials are never used with another server.
  curl_easy_setopt(handle, CURLOPT_FOLLOWLOCATION, 0L);
  curl_easy_setopt(handle, CURLOPT_PROTOCOLS_STR, "http,https");
  curl_easy_setopt(handle, CURLOPT_TCP_KEEPALIVE, 1L);
  curl_easy_setopt(handle, CURLOPT_TCP_KEEPIDLE, long{kKeepAliveIdleSeconds});
  curl_easy_setopt(handle, CURLOPT_TCP_KEEPINTVL, long{kKeepAliveIntervalSeconds});
  curl_easy_setopt(handle, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options.connect_timeout_ms));
  if (!options.unix_socket.empty())
    curl_easy_setopt(handle, CURLOPT_UNIX_SOCKET_PATH, options.unix_socket.c_str());
  if (connect_to_ != nullptr) curl_easy_setopt(handle, CURLOPT_CONNECT_TO, connect_to_);
  if (options.insecure_skip_verify) {
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  }
  // The subject check replaces the host name check. It is stricter, and the certificates of joined kubelets
  // have no host name.
  if (!options.server_common_name.empty()) curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  // A resumed session would skip the subject check, and would ignore a certificate or CA that has been
  // renewed.
  curl_easy_setopt(handle, CURLOPT_SSL_SESSIONID_CACHE, 0L);
  curl_easy_setopt(handle, CURLOPT_SSL_CTX_FUNCTION, on_tls_context);
  curl_easy_setopt(handle, CURLOPT_SSL_CTX_DATA, const_cast<ClientOptions*>(&options));
  // libcurl would trust the system's CAs in addition to the given CA. Only the given CA may be trusted.
  if (!options.ca_pem.empty() || !options.ca_pem_path.empty()) {
    curl_easy_setopt(handle, CURLOPT_CAPATH, nullptr);
    curl_easy_setopt(handle, CURLOPT_CAINFO, nullptr);
  }
  const auto set_pem = [handle](CURLoption as_text, const std::string& text, CURLoption as_file,
                                const std::string& file) {
    if (!text.empty())
      set_blob(handle, as_text, text);
    else if (!file.empty())
      curl_easy_setopt(handle, as_file, file.c_str());
  };
  set_pem(CURLOPT_CAINFO_BLOB, options.ca_pem, CURLOPT_CAINFO, options.ca_pem_path);
  set_pem(CURLOPT_SSLCERT_BLOB, options.certificate_pem, CURLOPT_SSLCERT, options.certificate_pem_path);
  set_pem(CURLOPT_SSLKEY_BLOB, options.key_pem, CURLOPT_SSLKEY, options.key_pem_path);
}

Error CurlServer::error_of(int code, const std::string& told) const {
  const std::string where = name();
  const std::string detail = told.empty() ? curl_easy_strerror(static_cast<CURLcode>(code)) : told;
  switch (code) {
    case CURLE_OPERATION_TIMEDOUT:
      return make_error(ErrorCode::kDeadlineExceeded, "no answer from " + where + " in time: " + detail);
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CERTPROBLEM:
    case CURLE_SSL_CACERT_BADFILE:
      return make_error(
          ErrorCode::kUnauthenticated,
          "the TLS connection to " + where + " failed because of a certificate: " + detail +
              (options.server_common_name.empty()
                   ? ""
                   : "; the server must have the certificate of " + options.server_common_name));
    case CURLE_COULDNT_RESOLVE_PROXY:
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
    case CURLE_SSL_CONNECT_ERROR:
      return make_error(ErrorCode::kUnavailable, "cannot reach " + where + ": " + detail);
    default:
      return make_error(ErrorCode::kIo, "lost the connection to " + where + ": " + detail);
  }
}

}  // namespace coxswain::http
