// Tests the calls against a server whose frames the test writes.
#include "libs/http/http2_connection.h"

#include <sys/socket.h>
#include <unistd.h>

#include <future>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/http/test_peer.h"

namespace coxswain::http::http2_connection_test {

class PlainTunnel final : public Tunnel {
 public:
  explicit PlainTunnel(int socket) : socket_(socket) {}
  ~PlainTunnel() override { ::close(socket_); }
  int fd() const override { return socket_; }
  Outcome read(std::string& out) override {
    char buffer[4096];
    const ssize_t size = ::recv(socket_, buffer, sizeof buffer, MSG_DONTWAIT);
    if (size <= 0) return size < 0 && errno == EAGAIN ? Outcome::kNothingYet : Outcome::kEnd;
    out.append(buffer, static_cast<std::size_t>(size));
    return Outcome::kSome;
  }
  Result<std::size_t> write(std::string_view bytes) override {
    const ssize_t size = ::send(socket_, bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN) return make_error(ErrorCode::kIo, "closed");
    return static_cast<std::size_t>(std::max<ssize_t>(size, 0));
  }
  void end_writing() override {}

 private:
  const int socket_;
};

std::string frame(char type, char flags, char stream, const std::string& payload = "") {
  return std::string{0, 0, static_cast<char>(payload.size()), type, flags, 0, 0, 0, stream} + payload;
}
std::string number(char value) { return {0, 0, 0, value}; }
std::string settings(char most_streams) { return frame(4, 0, 0, std::string{0, 3} + number(most_streams)); }
std::string head(char stream) { return frame(1, 4, stream, "\x88"); }  // the status 200
std::string answer(char stream) { return head(stream) + frame(0, 1, stream, "ok"); }
std::string reset(char stream, char code) { return frame(3, 0, stream, number(code)); }
std::string go_away(char last_stream) { return frame(7, 0, 0, number(last_stream) + number(0)); }

struct Fixture {
  explicit Fixture(std::int64_t idle_ms = 90'000) {
    const auto repeat = [](const Http2Connection::Call& call) {
      call.on_done(ClientResponse{.body = "repeated " + call.request.body});
    };
    connection = std::make_shared<Http2Connection>(
        loop, ClientOptions{.base_url = "https://h"},
        Http2Connection::Rules{.idle_ms = idle_ms, .repeat = repeat, .repeats_after_loss = true});
  }
  ~Fixture() {
    std::promise<void> closed;
    loop.post([&] {
      connection->close(make_error(ErrorCode::kCancelled, "cancelled"));
      closed.set_value();
    });
    closed.get_future().wait();
  }

  // The result is the body or the error.
  std::future<std::string> call(const std::string& body, std::int64_t timeout_ms = 60'000) {
    const auto outcome = std::make_shared<std::promise<std::string>>();
    loop.post([=, this] {
      connection->add({{.method = "POST", .target = "/", .body = body},
                       nullptr,
                       [outcome](const Result<ClientResponse>& result) {
                         outcome->set_value(result.ok() ? result->body : result.error().message);
                       },
                       system_clock().now_ms() + timeout_ms});
      if (!std::exchange(is_started, true)) connection->start(std::make_unique<PlainTunnel>(sockets[0]));
    });
    return outcome->get_future();
  }

  void answer_first_call(char most_streams = 100) {
    auto first = call("first");
    server.send(settings(most_streams));
    server.receive_until("first");
    server.send(answer(1));
    REQUIRE(first.get() == "ok");
  }

  bool has_room(std::size_t body_bytes) {
    std::promise<bool> result;
    loop.post([&] { result.set_value(connection->has_room({.body = std::string(body_bytes, 'x')})); });
    return result.get_future().get();
  }

  bool is_closed() const {
    server.receive_all();
    char byte = 0;
    return ::recv(server.fd(), &byte, 1, MSG_DONTWAIT) == 0 || errno == ECONNRESET;
  }

  int sockets[2] = {};
  const int made = ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets);
  testing::RawPeer server{testing::RawPeer::Accepted{sockets[1]}};
  bool is_started = false;
  std::shared_ptr<Http2Connection> connection;
  CallLoop loop;
};

TEST_CASE("HTTP/2 connection: a call is repeated with its body, unless its answer has begun") {
  const std::string lost = "lost the connection to https://h: ";
  const auto [frames, closes, expected] = GENERATE_COPY(table<std::string, bool, std::string>({
      {answer(3), true, "ok"},
      {reset(3, 7), false, "repeated second"},
      {go_away(1), false, "repeated second"},
      {go_away(3) + answer(3), false, "ok"},
      {"", true, "repeated second"},
      {head(3) + reset(3, 2), false, lost + "the server reset the stream"},
      {head(3), true, lost + "the server closed it"},
  }));
  Fixture f;
  f.answer_first_call();
  auto second = f.call("second");
  f.server.receive_until("second");
  f.server.send(frames);
  if (closes) f.server.close();
  CHECK(second.get() == expected);
}

TEST_CASE("HTTP/2 connection: a call that was sent on a new connection is not repeated if that is lost") {
  Fixture f;
  auto first = f.call("first");
  f.server.send(settings(100));
  f.server.receive_until("first");
  f.server.close();
  CHECK_THAT(first.get(), Catch::StartsWith("lost the connection"));
}

TEST_CASE("HTTP/2 connection: a call above the server's limit does not wait for other calls") {
  Fixture f;
  f.answer_first_call(1);
  auto second = f.call("second"), third = f.call("third");
  CHECK(third.get() == "repeated third");
  f.server.receive_until("second");
  f.server.send(answer(3));
  CHECK(second.get() == "ok");
}

TEST_CASE("HTTP/2 connection: after an early answer, the rest of the body is not sent") {
  Fixture f;
  f.answer_first_call();
  auto large = f.call("start" + std::string(1 << 20, 'x'));
  f.server.receive_until("start");
  f.server.send(answer(3));
  CHECK(large.get() == "ok");
  CHECK(f.server.receive_until(reset(3, 8)).ends_with(reset(3, 8)));
}

TEST_CASE("HTTP/2 connection: it is closed when it is idle for too long, or can take no call") {
  const std::string reason = GENERATE("idle", "going away", "no streams");
  Fixture f(reason == "idle" ? 20 : 90'000);
  f.answer_first_call();
  if (reason != "idle") f.server.send(reason == "no streams" ? settings(0) : go_away(1));
  CHECK(f.is_closed());
}

TEST_CASE("HTTP/2 connection: it takes no more calls after its server was silent for a whole call") {
  Fixture f;
  f.answer_first_call();
  auto patient = f.call("patient");
  CHECK_THAT(f.call("second", 20).get(), Catch::StartsWith("no answer from"));
  CHECK_FALSE(f.has_room(0));
  f.server.send(answer(3));
  CHECK(patient.get() == "ok");
  CHECK(f.is_closed());
}

TEST_CASE("HTTP/2 connection: large bodies do not share it") {
  Fixture f;
  f.answer_first_call();
  CHECK(f.has_room(3 << 20));
  auto large = f.call("start" + std::string(400 << 10, 'x'));
  CHECK(f.has_room(100 << 10));
  CHECK_FALSE(f.has_room(200 << 10));
  f.server.receive_until("start");
  f.server.send(answer(3));
  large.get();
  f.call("small");
  CHECK(f.has_room(500 << 10));
}

TEST_CASE("HTTP/2 connection: a server cannot keep it busy without calls") {
  Fixture f;
  f.answer_first_call();
  std::string unknown_frames;
  while (unknown_frames.size() < (1 << 20)) unknown_frames += frame(99, 0, 0, std::string(100, 'x'));
  int sent = 0;
  while (sent < 20 && f.server.send(unknown_frames)) ++sent;
  CHECK(sent < 20);
}

}  // namespace coxswain::http::http2_connection_test
