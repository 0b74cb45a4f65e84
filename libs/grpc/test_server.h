// A gRPC server on a free port of 127.0.0.1, for tests: plain HTTP/2, one connection at a time.
#pragma once

#include <functional>
#include <string>
#include <thread>

namespace coxswain::grpc {

class TestServer {
 public:
  struct Answer {
    int code = 0;  // the gRPC status; `text` is the response if 0, otherwise the error
    std::string text;
    bool silent = false;  // never answers
  };
  using Handler = std::function<Answer(const std::string& path, const std::string& message)>;

  explicit TestServer(Handler handler);
  ~TestServer();
  TestServer(const TestServer&) = delete;
  TestServer& operator=(const TestServer&) = delete;
  int port() const { return port_; }

 private:
  void serve(const std::stop_token& stop);
  void talk(int fd, const std::stop_token& stop);

  const Handler handler_;
  int fd_ = -1;
  int port_ = 0;
  std::jthread thread_;
};

}  // namespace coxswain::grpc
