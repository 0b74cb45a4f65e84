#include "libs/http/connect.h"

#include <curl/curl.h>
#include <sys/socket.h>

#include <cstring>
#include <memory>

#include "libs/http/curl_server.h"

namespace coxswain::http {
namespace {

// Leaves no TIME_WAIT entry in the kernel, because a probe may connect every second.
int on_socket(void*, curl_socket_t socket, curlsocktype) {
  const linger none{1, 0};
  ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &none, sizeof none);
  return CURL_SOCKOPT_OK;
}

}  // namespace

Result<void> try_connect(const std::string& server, std::int64_t timeout_ms, std::stop_token stop) {
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle(curl_easy_init(), curl_easy_cleanup);
  if (!handle) return make_error(ErrorCode::kResourceExhausted, "out of memory for a connection");
  curl_easy_setopt(handle.get(), CURLOPT_URL, server.c_str());
  curl_easy_setopt(handle.get(), CURLOPT_CONNECT_ONLY, 1L);
  curl_easy_setopt(handle.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(handle.get(), CURLOPT_PROXY, "");
  curl_easy_setopt(handle.get(), CURLOPT_PROTOCOLS_STR, "http");
  curl_easy_setopt(handle.get(), CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(timeout_ms));
  curl_easy_setopt(handle.get(), CURLOPT_SOCKOPTFUNCTION, on_socket);
  end_when_stopped(handle.get(), stop);
  const CURLcode code = curl_easy_perform(handle.get());
  if (code == CURLE_OK) return {};
  long reason = 0;
  if (code == CURLE_COULDNT_CONNECT) curl_easy_getinfo(handle.get(), CURLINFO_OS_ERRNO, &reason);
  return make_error(ErrorCode::kUnavailable,
                    reason != 0 ? std::strerror(static_cast<int>(reason)) : curl_easy_strerror(code));
}

}  // namespace coxswain::http
