#include "libs/grpc/call.h"

#include <catch2/catch.hpp>

#include <chrono>
#include <memory>

#include "libs/common/base/test_reserved_port.h"
#include "libs/grpc/test_server.h"

using namespace coxswain::grpc;

namespace {

CallRequest to(int port, std::int64_t timeout_ms = 20'000) {
  CallRequest request;
  request.address = "127.0.0.1";
  request.port = port;
  request.path = "/a.B/C";
  request.message = "hello";
  request.timeout_ms = timeout_ms;
  return request;
}

}  // namespace

TEST_CASE("grpc: one call, its answer and its error") {
  TestServer server([](const std::string& path, const std::string& message) -> TestServer::Answer {
    if (message == "hello") return {0, path + " " + std::string(100'000, 'x')};
    return {12, "not here"};
  });
  const CallAnswer good = call_once(to(server.port()));
  CHECK(good.connected);
  CHECK(good.end.code == kGrpcOk);
  CHECK(good.message == "/a.B/C " + std::string(100'000, 'x'));
  CallRequest other = to(server.port());
  other.message.clear();
  const CallAnswer bad = call_once(other);
  CHECK(bad.end.code == kGrpcUnimplemented);
  CHECK(bad.end.message == "not here");
  CallRequest modest = to(server.port());
  modest.max_message_bytes = 70'000;
  CHECK(call_once(modest).end.code == kGrpcResourceExhausted);  // fails at once, not at the timeout
}

TEST_CASE("grpc: a server that does not answer or is not there, and a call that is cancelled") {
  TestServer silent([](const std::string&, const std::string&) -> TestServer::Answer {
    return {0, "", true};
  });
  const CallAnswer no_answer = call_once(to(silent.port(), 2'000));
  CHECK(no_answer.connected);
  CHECK(no_answer.end.code == kGrpcDeadlineExceeded);
  const coxswain::ReservedPort closed;
  const CallAnswer absent = call_once(to(closed.number(), 300));
  CHECK_FALSE(absent.connected);
  CHECK(absent.end.code == kGrpcDeadlineExceeded);
  std::stop_source stop;
  std::jthread impatient([&] {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    stop.request_stop();
  });
  const auto began = std::chrono::steady_clock::now();
  (void)call_once(to(silent.port(), 600'000), stop.get_token());
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(60));
}

TEST_CASE("grpc: a server cannot repeat a long header again and again") {
  const std::string settings("\0\0\0\4\0\0\0\0\0", 9);
  // ":status: 200", and a header of 4,001 bytes that gets index 62 in the HPACK table.
  std::string block = "\x88\x40\x01x\x7f\xa1\x1e" + std::string(4'000, 'a');
  for (const bool often : {false, true}) {
    if (often) block.append(10'000, '\xbe');  // each byte refers to index 62
    const auto session = open_grpc_session({.authority = "pod"});
    REQUIRE(session->call("/a/b", "", false).ok());
    while (!session->output().empty()) {
    }
    std::string frame{static_cast<char>(block.size() >> 16), static_cast<char>(block.size() >> 8),
                      static_cast<char>(block.size())};
    frame += std::string("\x01\x04\0\0\0\x01", 6) + block;
    CHECK(session->receive(settings + frame).ok() != often);
  }
}
