#include "libs/daemon/systemd.h"

#include <catch2/catch.hpp>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <atomic>
#include <cstddef>
#include <cstdlib>
#include <string>

#include "libs/daemon/health.h"

using namespace coxswain;  // NOLINT: a test

namespace {

// Sets the variables and receives the messages, as systemd does.
class FakeSystemd {
 public:
  explicit FakeSystemd(const std::string& prefix = "@")
      : place_(prefix + "coxswain-notify-" + std::to_string(getpid())) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    place_.copy(address.sun_path, place_.size());
    if (prefix == "@") address.sun_path[0] = '\0';
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + place_.size());
    REQUIRE(bind(socket_.get(), reinterpret_cast<const sockaddr*>(&address), size) == 0);
    setenv("NOTIFY_SOCKET", place_.c_str(), 1);
    setenv("WATCHDOG_USEC", "30000", 1);
    setenv("WATCHDOG_PID", std::to_string(getpid()).c_str(), 1);
  }
  ~FakeSystemd() {
    for (const char* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) unsetenv(name);
    unlink(place_.c_str());
  }

  // Returns "" if no message arrives in time.
  std::string next(int patience_ms = 10'000) const {
    pollfd readable{.fd = socket_.get(), .events = POLLIN, .revents = 0};
    char text[64] = {};
    if (poll(&readable, 1, patience_ms) == 1) recv(socket_.get(), text, sizeof(text) - 1, 0);
    return text;
  }

 private:
  const std::string place_;
  const Descriptor socket_{socket(AF_UNIX, SOCK_DGRAM, 0)};
};

}  // namespace

TEST_CASE("systemd's watchdog hears from a daemon only while it is healthy") {
  const FakeSystemd systemd(GENERATE("@", "/tmp/"));
  Daemon daemon;
  std::atomic<bool> is_healthy = false;
  const auto check = daemon.add_health_check("test", [&] { return is_healthy ? "" : "broken"; });
  const auto server = HealthServer::start(daemon, "");
  CHECK(systemd.next() == "READY=1");
  CHECK(systemd.next(100) == "");
  is_healthy = true;
  for (int i = 0; i < 3; ++i) CHECK(systemd.next() == "WATCHDOG=1");
}

TEST_CASE("a daemon that a restart would not cure is alive until its health check hangs") {
  const FakeSystemd systemd;
  Daemon daemon;
  std::atomic<int> calls = 0;
  std::stop_source release;
  const auto check = daemon.add_health_check("test", [&] {
    if (++calls == 2) wait_for_stop(release.get_token());
    return "broken";
  });
  const auto server = HealthServer::start(daemon, "", {}, Alive::kWhileAnswering);
  CHECK(systemd.next() == "READY=1");
  CHECK(systemd.next() == "WATCHDOG=1");
  CHECK(systemd.next(100) == "");
  release.request_stop();
}

TEST_CASE("no thread runs unless systemd watches this process") {
  const FakeSystemd systemd;
  SECTION("there is no socket") { unsetenv("NOTIFY_SOCKET"); }
  SECTION("there is no watchdog") { unsetenv("WATCHDOG_USEC"); }
  SECTION("the interval is no number") { setenv("WATCHDOG_USEC", "soon", 1); }
  SECTION("another process is watched") { setenv("WATCHDOG_PID", "0", 1); }
  CHECK_FALSE(notify_systemd([] { return true; }).joinable());
}
