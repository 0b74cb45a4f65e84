// A Docker Engine for tests: takes requests at a socket, and answers as the test says.
#pragma once

#include <catch2/catch.hpp>

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

class FakeEngine {
 public:
  struct Answer {
    int status = 200;
    std::string body;
  };
  // `line` is like "GET /v1.41/info HTTP/1.1".
  using Handler = std::function<Answer(const std::string& line, const std::string& body)>;

  enum class Serving { kInTurn, kAtOnce };

  explicit FakeEngine(Handler handler, Serving serving = Serving::kInTurn) : handler_(std::move(handler)) {
    char name[] = "/tmp/coxswain-engine-XXXXXX";
    REQUIRE(::mkdtemp(name) != nullptr);
    dir_ = name;
    sockaddr_un where{};
    where.sun_family = AF_UNIX;
    std::strncpy(where.sun_path, path().c_str(), sizeof where.sun_path - 1);
    REQUIRE(::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
    REQUIRE(::listen(socket_.get(), 64) == 0);
    thread_ = std::thread([this, serving] {
      std::vector<std::jthread> helpers;
      while (true) {
        Descriptor client(::accept(socket_.get(), nullptr, nullptr));
        if (!client) return;
        if (serving == Serving::kInTurn)
          serve(client);
        else
          helpers.emplace_back([this, client = std::move(client)] { serve(client); });
      }
    });
  }
  ~FakeEngine() {
    ::shutdown(socket_.get(), SHUT_RDWR);
    thread_.join();
    ::unlink(path().c_str());
    ::rmdir(dir_.c_str());
  }
  std::string path() const { return dir_ + "/docker.sock"; }

 private:
  void serve(const Descriptor& client) const {
    std::string request;
    std::size_t head = std::string::npos, body = 0;
    while (head == std::string::npos || request.size() < head + 4 + body) {
      char bytes[4096];
      const ssize_t size = ::read(client.get(), bytes, sizeof bytes);
      if (size <= 0) return;
      request.append(bytes, static_cast<std::size_t>(size));
      head = request.find("\r\n\r\n");
      const std::size_t length = to_lower(request.substr(0, head)).find("content-length: ");
      if (length != std::string::npos) body = std::strtoul(request.c_str() + length + 16, nullptr, 10);
    }
    const Answer answer = handler_(request.substr(0, request.find("\r\n")), request.substr(head + 4));
    const std::string text =
        "HTTP/1.1 " + std::to_string(answer.status) +
        " Answer\r\nConnection: close\r\nContent-Length: " + std::to_string(answer.body.size()) + "\r\n\r\n" +
        answer.body;
    ::send(client.get(), text.data(), text.size(), MSG_NOSIGNAL);
    pollfd closed{client.get(), POLLRDHUP, 0};
    if (answer.status == 101) ::poll(&closed, 1, 20'000);  // an upgraded connection stays open and silent
  }

  const Handler handler_;
  std::string dir_;
  const Descriptor socket_{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::thread thread_;
};

}  // namespace coxswain::kubelet
