// A blocking HTTP/1.1 client over libcurl: TLS with client certificates, unix sockets, streaming.
// Thread-safe: connections are pooled inside. std-only header.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/http/server.h"  // Headers

namespace coxswain::http {

struct ClientOptions {
  std::string base_url;              // "https://127.0.0.1:6443", no trailing slash
  std::string unix_socket;           // when set, connect here; base_url is "http://localhost"
  std::string ca_pem_path;           // trust only this CA
  std::string certificate_pem_path;  // client certificate
  std::string key_pem_path;
  std::string ca_pem;  // inline alternatives to the paths (kubeconfig's *-data)
  std::string certificate_pem;
  std::string key_pem;
  std::string bearer_token;
  bool insecure_skip_verify = false;
  // Connect to this "ADDRESS:PORT" (IPv6 in brackets) instead of to the host of base_url. The server's
  // certificate must still be valid for that host.
  std::string connect_to;
  // The subject that the server's certificate must have; if empty, any certificate that is valid for the host
  // is accepted. Neither a request nor our own certificate is sent before this check.
  std::string server_common_name;
  std::string server_organization;
  std::string user_agent = "coxswain";
  std::int64_t connect_timeout_ms = 5'000;

  bool operator==(const ClientOptions&) const = default;
};

struct ClientRequest {
  std::string method = "GET";
  std::string target;  // "/api/v1/pods?limit=5"
  Headers headers;
  std::string body;
  std::int64_t timeout_ms = 30'000;  // the timeout for the whole call; 0: none (streams)
  std::size_t max_body_bytes = 512 * 1024 * 1024;
  bool streams_errors = false;  // for proxies: stream() hands over the body whatever the status is
  int silence_timeout_s = 0;    // the longest time without a byte from the server (HTTP/1.1 only); 0: none
};

struct ClientResponse {
  int status = 0;
  Headers headers;
  std::string body;
};

class Client {
 public:
  virtual ~Client() = default;
  // kUnavailable: there was no connection, and nothing was sent. kIo: the connection broke after that.
  // kDeadlineExceeded. kCancelled: `stop` was requested. kUnauthenticated: a certificate was refused, and
  // nothing was sent. kResourceExhausted: the answer or its chunk framing is too large, or there is no
  // memory. kInvalidArgument: a header, the method or the target has characters that could inject another
  // request.
  virtual Result<ClientResponse> send(const ClientRequest& request, std::stop_token stop = {}) = 0;
  // Hands the body over as it arrives; `on_data` returns false to end. The body of an answer with
  // status >= 300 is collected into the result instead, up to 1 MiB. Returns when the stream ends.
  using OnHeaders = std::function<void(int status, const Headers&)>;
  using OnData = std::function<bool(std::string_view)>;
  virtual Result<ClientResponse> stream(const ClientRequest& request, OnHeaders on_headers, OnData on_data,
                                        std::stop_token stop = {}) = 0;
};

Result<std::unique_ptr<Client>> make_client(const ClientOptions& options);

}  // namespace coxswain::http
