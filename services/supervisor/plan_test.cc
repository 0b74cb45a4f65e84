#include <catch2/catch.hpp>

#include "services/supervisor/plan.h"

using namespace coxswain::supervisor;

namespace {

// Returns the restart delays of a daemon that exits `ran_ms` after each start.
std::vector<std::int64_t> pauses(std::int64_t ran_ms, int times) {
  std::vector<std::int64_t> out;
  Life life;
  std::int64_t now = 1'000'000;
  for (int i = 0; i < times; ++i) {
    on_started(life, now);
    now += ran_ms;
    CHECK(next_step(life, true, false, now) == Step::kNone);
    CHECK(on_exited(life, now));
    const std::int64_t stopped = now;
    now = next_time_ms(life, true);
    CHECK(next_step(life, true, false, now - 1) == Step::kNone);
    CHECK(next_step(life, true, false, now) == Step::kStart);
    out.push_back(now - stopped);
  }
  CHECK(life.restarts == times);
  return out;
}

}  // namespace

TEST_CASE("a daemon that stops by itself is restarted, at first after a short pause") {
  CHECK(pauses(10, 10) ==
        std::vector<std::int64_t>{200, 400, 800, 1600, 3200, 6400, 12800, 25600, 30000, 30000});
  CHECK(pauses(kGoodTimeMs, 3) == std::vector<std::int64_t>{200, 200, 200});
  CHECK(pauses(1, 100).back() == kLongestDelayMs);
}

TEST_CASE("a daemon that is no longer wanted is stopped, first with SIGTERM") {
  Life life;
  on_started(life, 1000);
  CHECK(next_step(life, false, false, 1001) == Step::kTerminate);
  on_terminated(life, 1001);
  CHECK(next_step(life, false, false, 1002) == Step::kNone);
  CHECK(next_time_ms(life, false) == 1001 + kStopGraceMs);
  CHECK(next_step(life, false, false, 1001 + kStopGraceMs) == Step::kKill);
  life.killed = true;
  CHECK(next_step(life, false, false, 1001 + 2 * kStopGraceMs) == Step::kNone);
  CHECK_FALSE(on_exited(life, 30'000));
  CHECK(next_step(life, false, false, 30'000) == Step::kForget);
  CHECK(life.restarts == 0);
}

TEST_CASE("changed settings restart a daemon at once") {
  Life life;
  on_started(life, 1000);
  CHECK(next_step(life, true, true, 1001) == Step::kTerminate);
  on_terminated(life, 1001);
  CHECK_FALSE(on_exited(life, 1002));
  CHECK(next_step(life, true, true, 1002) == Step::kStart);
  for (int i = 0; i < 9; ++i) {
    on_started(life, 2000);
    on_exited(life, 2001);
  }
  CHECK(next_step(life, true, false, 2002) == Step::kNone);
  CHECK(next_step(life, true, true, 2002) == Step::kStart);  // new settings may fix the failure
}

TEST_CASE("a daemon that stops answering is restarted, but a daemon that is still starting is not") {
  Life life;
  on_started(life, 1000);
  on_checked(life, false, 6000);
  CHECK(next_step(life, true, false, 10'000'000) == Step::kNone);
  on_checked(life, true, 11'000);
  on_checked(life, false, 16'000);
  on_checked(life, false, 21'000);
  CHECK(next_step(life, true, false, 16'000 + kSilenceMs - 1) == Step::kNone);
  on_checked(life, true, 45'000);  // a check succeeds before the timeout
  CHECK(next_step(life, true, false, 60'000) == Step::kNone);
  on_checked(life, false, 60'000);
  CHECK(next_time_ms(life, true) == 60'000 + kSilenceMs);
  CHECK(next_step(life, true, false, 60'000 + kSilenceMs) == Step::kTerminate);
  on_terminated(life, 90'000);
  CHECK(on_exited(life, 90'100));
  CHECK(life.restarts == 1);
  CHECK(next_time_ms(life, true) == 90'100 + kFirstDelayMs);
}

TEST_CASE("the files that describe the wanted daemons are parsed") {
  const auto good = parse_wanted(
      "command=/bin/a\ncommand=--flag=x y\ncommand=\nlog=/l\ncheck=curl\nstamp=1\nstamp=2\n"
      "listen=0.0.0.0:6443\nlisten=0.0.0.0:6444\n");
  REQUIRE(good.ok());
  CHECK(good->command == std::vector<std::string>{"/bin/a", "--flag=x y", ""});
  CHECK(good->check == std::vector<std::string>{"curl"});
  CHECK(good->log == "/l");
  CHECK(good->listen == std::vector<std::string>{"0.0.0.0:6443", "0.0.0.0:6444"});
  for (const char* bad :
       {"", "command=/bin/a\n", "log=/l\n", "command=\nlog=/l", "command=/a\nlog=/l\nnonsense\n"}) {
    INFO(bad);
    CHECK_FALSE(parse_wanted(bad).ok());
  }
  CHECK_FALSE(parse_wanted("log=/l\ncommand=" + std::string(1 << 20, 'x')).ok());
  std::string many = "command=/a\nlog=/l\n";
  for (int i = 0; i < 17; ++i) many += "listen=0.0.0.0:1\n";
  CHECK_FALSE(parse_wanted(many).ok());
  CHECK_FALSE(parse_wanted(std::string("log=/l\ncommand=a\0b", 18)).ok());
  for (const char* name : {"api-server-2", "kubelet"}) CHECK(valid_name(name));
  for (const char* name : {"", ".hidden", "a/b", "..", "kubelet.new", "-x"}) CHECK_FALSE(valid_name(name));
}

TEST_CASE("the log excerpt of a failure is the crash report, or else the last lines") {
  CHECK(log_tail("").empty());
  CHECK(log_tail("1\n2\n3\n4\n5\n6\n\n") == "2\n3\n4\n5\n6\n");
  const std::string crash =
      "2026-12-17T08:30:00.123Z E crashed program=\"kubelet\" signal=\"SIGABRT\"\nbin/kubelet(+0x1)\n";
  CHECK(log_tail("before\n" + crash) == crash);
  CHECK(log_tail("first crash program\n" + crash + "between\n" + crash) == crash);
  std::string long_one = crash;
  for (int i = 0; i < 1000; ++i) long_one += std::string(5000, 'x') + "\n";
  CHECK(log_tail(long_one).size() < 12'000);
}
