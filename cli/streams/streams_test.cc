// The pure parts of the streaming commands. tests/e2e/flows/g_coxctl_streams.py runs them with containers.
#include <catch2/catch.hpp>

#include "cli/streams/debug_plan.h"
#include "cli/streams/detach_keys.h"
#include "cli/streams/log_plan.h"
#include "cli/streams/port_plan.h"
#include "cli/streams/proxy_rules.h"
#include "cli/streams/wire.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {
namespace {

namespace websocket = http::websocket;

json::Value object_of(const std::string& text) { return json::parse(text).value(); }

TEST_CASE("a WebSocket carries channels in both directions") {
  const auto masks = seeded_random(1);
  Wire wire(Wire::Framing::kChannels, *masks);
  const StreamId input = wire.open("stdin");
  wire.send(input, "ab");
  wire.finish(input);
  std::string seen;
  const std::string from_server("\x02\x02\x01x\x89\x01p\x80\x01y\x82\x01\x03\x82\x02\x02z\x88\x00", 19);
  for (const char byte : from_server) {
    REQUIRE(wire.feed({&byte, 1}, [&](StreamId stream, std::string_view bytes,
                                      bool) { seen += std::to_string(stream).append(bytes); })
                .ok());
  }
  CHECK(seen == "1x1y2z");
  CHECK(wire.server_has_closed());
  std::string sent;
  REQUIRE(websocket::FrameReader()
              .feed(
                  wire.unsent,
                  [&](websocket::Opcode, const std::string& payload) { sent += "pong " + payload; },
                  [&](std::string_view piece, bool) { sent += hex_encode(piece) + " "; })
              .ok());
  CHECK(sent == "006162 ff00 pong p");
  CHECK_FALSE(wire.feed(websocket::masked_frame(websocket::Opcode::kBinary, "\1a", 7), nullptr).ok());
}

TEST_CASE("only a complete status of success is the exit code 0") {
  const auto code = [](const std::string& text) {
    const auto read = read_exit_code(text);
    return !read ? "incomplete" : read->ok() ? std::to_string(**read) : read->error().message;
  };
  const auto with_code = [&](const std::string& number) {
    return code(R"({"status":"Failure","message":"m","details":{"causes":[{"reason":"ExitCode","message":")" +
                number + "\"}]}}");
  };
  CHECK(code(R"({"status":"Success"})") == "0");
  CHECK(code(R"({"status":"Succ)") == "incomplete");
  CHECK(with_code("7") == "7");
  CHECK(with_code("256") == "255");
  CHECK(with_code("0") == "m");
}

TEST_CASE("the detach keys are found across reads, and other keys pass") {
  DetachKeys keys = *DetachKeys::parse("ctrl-p,ctrl-q");
  CHECK(keys.filter("a\x10") == "a");
  CHECK(keys.filter("b\x10\x10") ==
        "\x10"
        "b\x10");
  CHECK_FALSE(keys.were_pressed());
  CHECK(keys.filter("\x11rest") == "");
  CHECK(keys.were_pressed());
  CHECK_FALSE(DetachKeys::parse("ctrl-1").ok());
  CHECK(DetachKeys().filter("\x10\x11") == "\x10\x11");
}

TEST_CASE("a resumed log repeats no line and loses none") {
  LogCursor cursor;
  LogQuery query{.tail = 3, .since_seconds = 60};
  const auto request = [&](const std::vector<std::string>& lines) {
    cursor.resume(query, "run");
    std::string out;
    for (const std::string& line : lines) out += cursor.take("2026-01-01T" + line).value_or("");
    return out;
  };
  CHECK(request({"00:00:01.2Z a", "00:00:01.1Z b", "00:00:01.2Z c"}) == "abc");
  CHECK(query.text("c") == "?timestamps=true&tailLines=3&sinceSeconds=60&container=c");
  CHECK(request({"00:00:01.2Z a", "00:00:01.1Z b", "00:00:01.2Z c", "00:00:01.2Z d",
                 "01:00:01.200000001+01:00 e"}) == "de");
  CHECK(query.text("c") == "?timestamps=true&sinceTime=2026-01-01T00%3A00%3A01Z&container=c");
  CHECK(request({"00:00:01.200000001Z e", "00:00:09Z f"}) == "f");
}

TEST_CASE("a log that lacks the last printed line waits for the next run, but not forever") {
  LogCursor cursor;
  const auto request = [&](const std::string& run, const std::string& line) {
    LogQuery query;
    cursor.resume(query, run);
    return std::string(cursor.take("2026-01-01T00:00:01." + line).value_or(""));
  };
  CHECK(request("a", "1Z first") == "first");
  CHECK(request("a", "2Z restarted") == "");
  CHECK(cursor.doubts());
  CHECK(request("b", "2Z restarted") == "restarted");
  CHECK_FALSE(cursor.doubts());
  for (int i = 0; i < LogCursor::kMostDoubts; ++i) CHECK(request("b", "3Z rotated") == "");
  CHECK(request("b", "3Z rotated") == "rotated");
}

TEST_CASE("a log without line breaks takes bounded memory") {
  LogLines lines;
  std::size_t longest = 0, all = 0;
  const LogLines::OnLine count = [&](std::string_view line) {
    longest = std::max(longest, line.size());
    all += line.size();
  };
  for (int i = 0; i < 40; ++i) lines.feed(std::string(65536, 'x'), count);
  lines.finish(count);
  CHECK(longest == LogLines::kMostBytes);
  CHECK(all == 40 * 65536);
}

TEST_CASE("the latest run of a container that waits for its restart is the one that has ended") {
  CHECK(latest_run(object_of(R"({"containerID":"b","state":{"waiting":{"reason":"CrashLoopBackOff"}},
      "lastState":{"terminated":{"containerID":"a","exitCode":1,"reason":"Error"}}})")) ==
        ContainerRun{"a", false, "exited with code 1 (Error)", "is waiting: CrashLoopBackOff"});
  CHECK(
      latest_run(object_of(R"({"containerID":"b","state":{"running":{}},"lastState":{"terminated":{}}})")) ==
      ContainerRun{"b", true});
  CHECK(latest_run(object_of(R"({"state":{"waiting":{"reason":"ContainerCreating"}}})")) == ContainerRun{});
}

TEST_CASE("ports are numbers or names, of a pod or of a Service") {
  const json::Value pod = object_of(R"({"metadata":{"name":"p"},"spec":{"containers":[{"ports":[
      {"name":"web","containerPort":8080},{"containerPort":53,"protocol":"UDP"},{"containerPort":53},{"containerPort":69,"protocol":"UDP"}]}]}})");
  const json::Value service = object_of(R"({"metadata":{"name":"s"},"spec":{"ports":[
      {"name":"http","port":80,"targetPort":"web"},{"port":81,"targetPort":9000},{"port":82}]}})");
  const std::tuple<const char*, const json::Value*, const char*> rows[] = {
      {"5000", nullptr, "5000>5000"},
      {":web", nullptr, "0>8080"},
      {"web", nullptr, "8080>8080"},
      {"1:53", nullptr, "1>53"},
      {"69", nullptr, "UDP protocol is not supported for 69"},
      {"x", nullptr, "Pod 'p' does not have a named port 'x'"},
      {"0", nullptr, "is no port"},
      {"70000:80", nullptr, "is no port"},
      {"1:2:3", nullptr, "invalid port format"},
      {"80:", nullptr, "invalid port format"},
      {"http", &service, "80>8080"},
      {"1:80", &service, "1>8080"},
      {"81", &service, "81>9000"},
      {"82", &service, "82>82"},
      {"8080", &service, "Service s does not have a service port 8080"}};
  for (const auto& [text, through, expected] : rows) {
    const Result<PortPair> pair = resolve_ports(text, pod, through);
    CHECK_THAT(
        pair.ok() ? std::to_string(pair->local) + ">" + std::to_string(pair->remote) : pair.error().message,
        Catch::Contains(expected));
  }
}

TEST_CASE("port-forward keeps its pod until another one is better") {
  const auto pod = [](const std::string& uid, const std::string& ready, const std::string& more = "") {
    return object_of(R"({"metadata":{"name":")" + uid + R"(","uid":")" + uid + "\"" + more +
                     R"(},"status":{"phase":"Running","conditions":[{"type":"Ready","status":")" + ready +
                     "\"}]}}");
  };
  const auto chosen = [](std::vector<json::Value> pods) {
    const json::Value* best = pod_for_connections(pods, "b");
    return best == nullptr ? "none" : best->get_string_path({"metadata", "uid"});
  };
  CHECK(chosen({pod("a", "True"), pod("b", "True")}) == "b");
  CHECK(chosen({pod("a", "True"), pod("b", "False")}) == "a");
  CHECK(chosen({pod("a", "True"), pod("b", "True", R"(,"deletionTimestamp":"x")")}) == "a");
  CHECK(chosen({pod("b", "False")}) == "b");
  CHECK(chosen({object_of(R"({"status":{"phase":"Pending"}})")}) == "none");
}

TEST_CASE("the proxy refuses other hosts, other pages and commands, however the path is spelled") {
  const ProxyFilter filter = *ProxyFilter::compile({});
  const auto from = [&](const char* host, const char* origin) {
    return filter.accepts_sender({.headers = {{"Host", host}, {"Origin", origin}}});
  };
  CHECK((from("localhost:8001", "") && from("[::1]:8001", "http://127.0.0.1:3000") && from("[::1]", "")));
  CHECK_FALSE((from("evil.example", "") || from("localhost.evil.example:80", "") || from("", "")));
  CHECK_FALSE((from("localhost", "https://evil.example") || from("localhost", "null")));
  const auto from_browser = [&](const char* origin, const char* site) {
    return filter.accepts_sender({.headers = {{"Host", "localhost:8001"},
                                              {"User-Agent", "Mozilla/5.0"},
                                              {"Origin", origin},
                                              {"Sec-Fetch-Site", site}}});
  };
  CHECK((from_browser("", "none") && from_browser("http://localhost:8001", "") &&
         from_browser("http://localhost:3000", "same-origin")));
  CHECK_FALSE((from_browser("", "cross-site") || from_browser("", "same-site") ||
               from_browser("http://localhost:8080", "")));
  CHECK_FALSE(filter.accepts_sender({.headers = {{"Host", "localhost"}, {"Sec-Purpose", "prefetch"}}}));
  CHECK(filter.accepts_call({.method = "GET", .path = "/api/v1/namespaces/a/pods/b/log"}));
  for (const char* path : {"/api/v1/namespaces/a/pods/b/exec", "/api/v1/namespaces/a/pods/b/%65xec",
                           "//api/v1/namespaces/a/pods/b/attach", "/apis/../api/v1/namespaces/a/pods/b/exec",
                           "/api/v1/namespaces/a%0a/pods/b/exec", "/a/%2e%2e/b", "/a#b", "@evil/"}) {
    INFO(path);
    CHECK_FALSE(filter.accepts_call({.method = "GET", .path = path}));
  }
  CHECK(headers_to_pass(
            {{"Connection", "x-a"}, {"X-A", "1"}, {"authorization", "t"}, {"Host", "h"}, {"Accept", "*/*"}},
            false) == http::Headers{{"Accept", "*/*"}});
}

TEST_CASE("a copy for debugging gets no traffic and no probes, and leaves other containers alone") {
  const json::Value pod =
      object_of(R"({"metadata":{"name":"p","uid":"u","labels":{"a":"b"},"annotations":{"c":"d"}},
      "spec":{"nodeName":"n","ephemeralContainers":[{"name":"e"}],"containers":[
        {"name":"app","image":"i","args":["x"],"livenessProbe":{},"securityContext":{"capabilities":{"add":["CHOWN"]}}},
        {"name":"side","image":"i","readinessProbe":{}}]}})");
  const DebugWishes wishes{.command = {"sh"}, .set_images = {"side=k", "*=j"}, .input = true, .copy_to = "q"};
  CHECK(*copy_of_pod(wishes, "app", pod) ==
        object_of(R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"q"},
      "spec":{"shareProcessNamespace":true,"containers":[
        {"name":"app","image":"j","command":["sh"],"stdin":true,"tty":false,"securityContext":{"capabilities":{"add":["CHOWN","SYS_PTRACE"]}}},
        {"name":"side","image":"k"}]}})"));
  CHECK_FALSE(copy_of_pod({.set_images = {"typo=k"}}, "", pod).ok());
  CHECK_FALSE(copy_of_pod(wishes, "new", pod).ok());
  for (const char* hostile : {"[]", R"({"spec":{"containers":[1]}})"})
    CHECK_FALSE(copy_of_pod(wishes, "app", object_of(hostile)).ok());
  CHECK(
      copy_of_pod(
          wishes, "a",
          object_of(
              R"({"spec":{"containers":[{"name":"side"},{"name":"a","securityContext":1}],"initContainers":2}})"))
          .ok());
}

}  // namespace
}  // namespace coxswain::cli::streams
