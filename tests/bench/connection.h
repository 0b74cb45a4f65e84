// A blocking keep-alive TLS connection for load generators. It does minimal work per request, because it
// shares the machine with the server. Aborts with a message on any failure.
#pragma once

#include <openssl/ssl.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace coxswain::bench {

struct Target {
  std::string host = "127.0.0.1";
  std::uint16_t port = 0;
  SSL_CTX* context = nullptr;  // shared; owned by main
  int receive_buffer = 0;      // the size of the socket's receive buffer; 0 keeps the default
  std::size_t read_bytes = 0;  // the most that one system call reads; 0 means one TLS record
};

class Connection {
 public:
  explicit Connection(const Target& target);
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // Sends prepared bytes and reads one answer; returns its status. `body` may be null; `size` gets the
  // body's length.
  int request(std::string_view bytes, std::string* body = nullptr, std::size_t* size = nullptr);
  // The second half of request(), for callers that send() on many connections and poll their descriptors.
  int read_answer(std::string* body = nullptr, std::size_t* size = nullptr);
  int descriptor() const { return fd_; }
  const SSL_SESSION* session() const { return SSL_get0_session(ssl_); }
  // Sends the request of a watch and hands over raw bytes until `on_data` returns false.
  void stream(std::string_view bytes, const std::function<bool(std::string_view)>& on_data);

  // For callers that poll many connections: sends a watch request, makes the socket non-blocking, and returns
  // its descriptor. drain() then appends the available bytes to `out`, and returns false if the server has
  // closed the connection.
  int open_stream(std::string_view bytes);
  bool drain(std::string* out);
  void send(std::string_view bytes);

 private:
  bool fill();
  void skip(std::size_t bytes);
  int fd_ = -1;
  SSL* ssl_ = nullptr;
  std::string buffer_;
};

// A context with the client certificate of a kubeconfig's user.
SSL_CTX* make_context(const std::string& certificate_pem, const std::string& key_pem,
                      const std::string& ca_pem);
// The server and the user of a kubeconfig file.
Target target_of(const std::string& kubeconfig_path);
// Content-Length, or -1 for a chunked answer.
long content_length(std::string_view head);
// The CPU time that a process has used.
double processor_seconds(int pid);
std::string prepare(std::string_view method, std::string_view target, std::string_view body = {},
                    std::string_view content_type = "application/json");

}  // namespace coxswain::bench
