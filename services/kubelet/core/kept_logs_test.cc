#include "services/kubelet/core/kept_logs.h"

#include <catch2/catch.hpp>

using namespace coxswain::kubelet;

TEST_CASE("kept logs: a namespace that deletes many pods displaces only its own logs") {
  KeptLogs logs(100'000);
  logs.add({"quiet", "p", "u", "c", 0, 0, std::string(20'000, 'q')});
  for (int i = 0; i < 100; ++i)
    logs.add({"busy", "p", std::to_string(i), "c", 0, 0, std::string(20'000, 'b')});
  CHECK(logs.find("quiet", "p", "u", "c") != nullptr);
  CHECK(logs.find("busy", "p", "97", "c") != nullptr);
  CHECK(logs.find("busy", "p", "96", "c") == nullptr);
  CHECK(logs.find("busy", "p", "u", "c") == nullptr);
  CHECK(logs.find("quiet", "another", "u", "c") == nullptr);
}

TEST_CASE("kept logs: they expire after a day") {
  KeptLogs logs;
  for (const char* ns : {"a", "b"}) logs.add({ns, "p", "old", "c", 0, 0});
  logs.add({"b", "p", "new", "c", 0, 10});
  logs.expire(kKeptLogMs + 1);
  CHECK(logs.find("a", "p", "old", "c") == nullptr);
  CHECK(logs.find("b", "p", "old", "c") == nullptr);
  CHECK(logs.find("b", "p", "new", "c") != nullptr);
}

TEST_CASE("kept logs: the end of a long log begins with a whole line") {
  const std::string line = std::string(kKeptLogBytes - 1, 'x') + "\n";
  CHECK(end_of_log("a\n" + line) == line);
  CHECK(end_of_log(line + "b\n") == "b\n");
  CHECK(end_of_log("y" + line) == line);
}

TEST_CASE("kept logs: lines are selected by number and time") {
  const std::string text = "1970-01-01T00:00:10.5Z a\n1970-01-01T00:00:20Z \nno time\n1970-01-01T00:00:30Z c";
  CHECK(select_lines(text, -1, 0, true) == text);
  CHECK(select_lines(text, -1, 0, false) == "a\n\nno time\nc");
  CHECK(select_lines(text, 2, 0, false) == "no time\nc");
  CHECK(select_lines(text, 0, 0, false).empty());
  CHECK(select_lines(text, -1, 20, false) == "\nno time\nc");
  CHECK(select_lines("", -1, 0, false).empty());
}
