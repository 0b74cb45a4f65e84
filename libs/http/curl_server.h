// Code that the libcurl clients share: the target of a handle, its TLS settings, and error translation.
#pragma once

#include <stop_token>
#include <string>

#include "libs/common/base/result.h"
#include "libs/http/client.h"

// These declarations replace curl/curl.h, which is slow to compile.
typedef void CURL;
struct curl_slist;

namespace coxswain::http {

class CurlServer {
 public:
  explicit CurlServer(ClientOptions server_options);
  ~CurlServer();
  CurlServer(const CurlServer&) = delete;
  CurlServer& operator=(const CurlServer&) = delete;

  // This object must live as long as the handle.
  void configure(CURL* handle) const;
  std::string name() const { return options.unix_socket.empty() ? options.base_url : options.unix_socket; }
  // `code` is a CURLcode. `detail` is libcurl's error text, and may be empty.
  Error error_of(int code, const std::string& detail) const;

  const ClientOptions options;

 private:
  curl_slist* connect_to_ = nullptr;
};

constexpr std::size_t kMaxErrorBody = 1024 * 1024;  // see Client::stream()
// With TCP keep-alive, a watch notices that its server's machine is gone.
constexpr int kKeepAliveIdleSeconds = 30, kKeepAliveIntervalSeconds = 10;

// Offers HTTP/2 in the TLS handshake without telling libcurl, for a caller that speaks it itself. Call it
// after configure(). The handshake sets `is_chosen`, which must live as long as the handle.
void offer_http2(CURL* handle, bool& is_chosen);
// Does the same for HTTP/1.1.
void offer_http1(CURL* handle);
// Makes the TLS handshake ask for the server's CA (shown_ca.h). Call it after configure().
void offer_to_take_ca(CURL* handle);

// Makes the handle abort its transfer soon after `stop` is requested. `stop` must outlive the transfer.
void end_when_stopped(CURL* handle, std::stop_token& stop);

Error no_memory_for_connection();

// Whether `text` has a character that HTTP does not allow in the value of a header.
bool has_control_character(std::string_view text);

// kInvalidArgument: a part of the request has characters that could inject another request.
Result<void> check_text(const ClientRequest& request, const std::string& token);

}  // namespace coxswain::http
