// The cost of a request grows no faster than its size. These tests count operations and allocated bytes
// (counters.h) and measure no time.
#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/common/regex/regex.h"
#include "libs/registry/authentication/bootstrap_tokens.h"
#include "libs/registry/authorization/role_bindings.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/kinds/kinds.h"
#include "libs/scheduling/model.h"
#include "services/dns/names.h"
#include "tests/cost/counters.h"
#include "tests/cost/requests.h"

using namespace coxswain::cost;

namespace {

constexpr std::size_t kLargestBody = 3 * 1024 * 1024;
constexpr std::size_t kFirst = 48 * 1024;
// Twice the input may cost a little more than twice as much, because of sorting and growing vectors.
constexpr double kMaxGrowth = 2.6;
constexpr std::size_t kMaxBytesPerByte = 20;
// A small body may take this much more, because its defaults and compiled rules have fixed limits (decision
// 0067).
constexpr std::size_t kFreeBytes = 8 * 1024 * 1024;

void check_memory(const Row& row, const Usage& usage, std::size_t body) {
  INFO(row.name << ": " << usage.peak_bytes << " bytes of memory for a body of " << body);
  CHECK(usage.peak_bytes < kMaxBytesPerByte * body + (body < kLargestBody / 2 ? kFreeBytes : 0));
}

Usage measure_row(const Row& row, std::size_t bytes) {
  const Work work = row.prepare(bytes);
  const Usage usage = measure(work.run);
  check_memory(row, usage, work.body_bytes);
  return usage;
}

bool is_linear(const Usage& once, const Usage& twice) {
  return static_cast<double>(twice.operations) < kMaxGrowth * static_cast<double>(once.operations);
}

// The counters also include the occasional background work of a server. That only adds operations, so a
// number that looks too large is measured again.
Usage measure_after(const Usage& before, const Row& row, std::size_t bytes) {
  const Usage first = measure_row(row, bytes);
  return is_linear(before, first) ? first : measure_row(row, bytes);
}

void check_growth(const std::vector<Row>& all) {
  for (const Row& row : all) {
    const Usage once = measure_row(row, kFirst);
    const Usage twice = measure_after(once, row, 2 * kFirst);
    const Usage four_times = measure_after(twice, row, 4 * kFirst);
    INFO(row.name << ": " << once.operations << ", " << twice.operations << ", " << four_times.operations
                  << " operations");
    const bool linear = is_linear(once, twice) && is_linear(twice, four_times);
    CHECK(linear);
    if (!linear) continue;  // the largest body could take hours
    // The largest body is often refused early, so the most expensive one can have a medium size.
    if (four_times.peak_bytes > kMaxBytesPerByte * 3 / 4 * (4 * kFirst)) {
      for (const std::size_t factor : {6, 8, 12, 16, 24, 32}) measure_row(row, factor * kFirst);
    }
    const Usage largest = measure_row(row, kLargestBody);
    CHECK(static_cast<double>(largest.operations) <
          static_cast<double>(four_times.operations) * 16 * 1.5);  // the input is 16 times as large
  }
}

}  // namespace

TEST_CASE("the counters see quadratic work") {
  const auto quadratic = [](int n) {
    return measure([n] {
      std::vector<std::string> texts;
      for (int i = 0; i < n; ++i) {
        std::string text = "0123456789" + std::to_string(10'000 + i);
        if (!std::ranges::contains(texts, text)) texts.push_back(text);
      }
    });
  };
  CHECK(quadratic(2000).operations > 3 * quadratic(1000).operations);
  CHECK(measure([] { (void)std::string(1'000'000, 'x').size(); }).peak_bytes > 900'000);
}

TEST_CASE("work and memory grow with the body, and no faster") { check_growth(rows()); }
TEST_CASE("the cost of custom resources grows linearly") { check_growth(custom_resource_rows()); }
TEST_CASE("the cost of binary protocols grows linearly") { check_growth(frame_rows()); }
TEST_CASE("the cost of the answers of other servers grows linearly") { check_growth(answer_rows()); }

TEST_CASE("a patch holds at most two parsed copies of a dense object") {
  for (const Row& row : dense_object_rows()) measure_row(row, kLargestBody);
}

TEST_CASE("searches do not make a small pattern large") {
  std::string text;
  for (std::uint64_t state = 1; text.size() < 20'000;) {
    state = state * 6364136223846793005u + 1;
    text += state >> 63 ? 'a' : 'b';
  }
  CHECK(measure([&] { (void)coxswain::Regex::compile("a[ab]{20}c")->search(text); }).peak_bytes < 32 * 1024);
}

TEST_CASE("a repeated class takes little memory, whatever the length of the text") {
  const std::string text(20'000, 'a');
  for (const char* pattern :
       {R"(^arn:[\pL\pN]{1,1000}$)", R"([\pL\pM\pS\pN\pP]{1,128}é)", R"((\pL{0,30}){30}é)"}) {
    INFO(pattern);
    CHECK(measure([&] { (void)coxswain::Regex::compile(pattern)->search(text); }).peak_bytes < 512 * 1024);
  }
  const std::string too_large = "(\\pL" + std::string(60'000, 'a') + "){1000}";
  CHECK(measure([&] { (void)coxswain::Regex::compile(too_large); }).peak_bytes < kFreeBytes);
}

// Each event of a watch is compared with its selector on a thread that serves all clients.
TEST_CASE("the cost of matching an object does not grow with the selector's terms and values") {
  const auto* pods = coxswain::api::schema::find_resource("", "v1", "pods");
  const auto pod = coxswain::store::make_entry("/registry/core/pods/d/999999",
                                               R"({"metadata":{"labels":{"a":"999999"}}})", 1, 1, 1);
  const auto selectable =
      coxswain::registry::selectable_of(*pods, coxswain::registry::find_strategy("", "Pod"), *pod);
  const std::pair<const char*, const char*> rows[] = {{"!k", ""}, {"a!=", ""}, {"a notin (100000,", ")"},
                                                      {"a>", ""}, {"k=", ""},  {"a in (999999,", ")"}};
  const auto terms = [](const std::pair<const char*, const char*>& row) {
    return fill(
        7000, "", [&](std::size_t i) { return row.first + number(i) + row.second; }, "");
  };
  for (const auto& row : rows) {
    INFO(row.first);
    const auto selection = coxswain::registry::Selection::parse(*pods, terms(row), "");
    REQUIRE(selection.ok());
    CHECK(measure([&] { (void)selection->matches(*pod, *selectable); }).operations < 50);
  }
  for (const char* row : {"metadata.name!=", "metadata.name="}) {
    INFO(row);
    const auto selection = coxswain::registry::Selection::parse(*pods, "", terms({row, ""}));
    REQUIRE(selection.ok());
    CHECK(measure([&] { (void)selection->matches(*pod, *selectable); }).operations < 50);
  }
}

// Watches do this on a thread that serves all clients.
TEST_CASE("a field selector parses only the selectable fields of a custom object") {
  using namespace coxswain;
  const std::string text = R"({"spec":{"group":"a.b","names":{},"versions":[{"name":"v1","storage":true,
      "selectableFields":[{"jsonPath":".spec.size"},{"jsonPath":".spec.a\"b"},{"jsonPath":".spec.color"}],
      "schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object",
      "x-kubernetes-preserve-unknown-fields":true,"properties":{"color":{"type":"string","default":"red"}}}}}}}]}})";
  const registry::Definition definition(store::make_entry("d", text, 1, 1, 1), *json::parse(text));
  definition.compile();
  const std::string stored = fill(
      500'000, R"({"kind":"A","apiVersion":"a.b/v1","metadata":{},"spec":{)",
      [](std::size_t i) { return '"' + number(i) + R"(":{"size":"S"})"; }, R"(,"a\"b":1,"size":"L"}})");
  // The object is older than the schema, so it gets the default.
  const store::EntryPtr entry = store::make_entry("/registry/a.b/as/a", stored, 1, 1, 1);
  const registry::CustomKind& kind = definition.storage_version();
  const auto selection = registry::Selection::parse(kind, "", R"(spec.size=L,spec.a"b=1,spec.color=red)");
  REQUIRE(selection.ok());
  bool is_selected = false;
  CHECK(measure([&] { is_selected = selection->selects(kind, {}, *entry); }).peak_bytes < 10'000);
  CHECK(is_selected);
}

// Each small pod that leaves its node is compared with the pods that wait for a host port.
TEST_CASE("the check for host port conflicts iterates over the pod with fewer ports") {
  using coxswain::scheduler::HostPorts;
  std::vector<coxswain::api::HostPort> many;
  for (int port = 1; port <= 10'000; ++port) many.push_back({"0.0.0.0", "TCP", port});
  const HostPorts large(many), small({{"0.0.0.0", "UDP", 1}});
  CHECK(measure([&] { CHECK_FALSE(large.conflict_with(small)); }).operations < 200);
  CHECK(measure([&] { CHECK_FALSE(small.conflict_with(large)); }).operations < 200);
}

// The sender of a SubjectAccessReview chooses both the namespace and the groups.
TEST_CASE("a long namespace is not read again for each group of a user") {
  const coxswain::registry::RoleBindings roles;
  const coxswain::registry::UserInfo user{"jane", std::vector<std::string>(1'000, "a")};
  const auto operations = [&](const std::string& ns) {
    return measure([&] { (void)roles.allows(user, {.verb = "get", .resource = "pods", .ns = ns}); })
        .operations;
  };
  CHECK(operations(std::string(100'000, 'x')) <= operations(std::string(63, 'x')));
}

// One thread answers the queries of all pods of a node.
TEST_CASE("the name server looks for a port once, and not for each pod") {
  using namespace coxswain::dns;
  const auto operations = [](std::size_t pods) {
    Service service;
    service.metadata.namespace_ = "shop";
    service.metadata.name = "db";
    const auto slice = std::make_shared<EndpointSlice>();
    slice->metadata.namespace_ = "shop";
    slice->metadata.labels["kubernetes.io/service-name"] = "db";
    slice->endpoints.resize(pods);
    for (auto& endpoint : slice->endpoints) endpoint.addresses = {"10.244.0.5"};
    for (std::size_t i = 0; i < 5'000; ++i) {
      auto& port = slice->ports.emplace_back();
      port.name = number(i);
      port.port = 80;
    }
    Names names("cluster.local");
    names.set_service(std::make_shared<const Service>(service), false);
    names.set_slice(slice, false);
    const Question question{"_" + number(7) + "._tcp.db.shop.svc.cluster.local", kSrv};
    return measure([&] { CHECK(names.look_up(question).records.size() == pods); }).operations;
  };
  CHECK(operations(100) < operations(1) + 100 * 200);
}

TEST_CASE("the JSON parser reserves no memory for values beyond its limit") {
  std::string text = "[0";
  while (text.size() < 1'000'000) text += ",0";
  text += "]";
  coxswain::json::ParseOptions options;
  options.max_values = 1000;
  CHECK(measure([&] { CHECK_FALSE(coxswain::json::parse(text, options).ok()); }).peak_bytes < 100'000);
}

TEST_CASE("the Secret of a bootstrap token is not parsed for a client that knows only its id") {
  using coxswain::base64_encode;
  const std::string guess = "0000000000000000", right = "0123456789abcdef";
  const std::string stored = fill(
      15'000,
      R"({"type":"bootstrap.kubernetes.io/token","metadata":{"labels":{"token-secret":"x"}},"data":{)",
      [](std::size_t i) { return '"' + number(i) + R"(":"")"; },
      R"(,"token-id":")" + base64_encode("abcdef") + R"(","token-secret":")" + base64_encode(right) +
          R"(","usage-bootstrap-authentication":")" + base64_encode("true") + R"("}})");
  const auto is_valid = [&](const std::string& secret) {
    return coxswain::registry::bootstrap_user("abcdef." + secret, stored, 0).has_value();
  };
  CHECK(is_valid(right));
  CHECK_FALSE(is_valid(guess));
  CHECK(measure([&] { is_valid(guess); }).peak_bytes < 1000);
}

// Each watch of metadata does this for each event, on a thread that serves all clients.
TEST_CASE("kubectl's annotation is removed from the metadata of a Secret without parsing the Secret") {
  const std::string applied = R"("kubectl.kubernetes.io/last-applied-configuration":"{\"a\":\"hunter\"}\n")";
  const std::pair<std::string, std::string> rows[] = {
      {applied, ""},
      {applied + R"(,"z":"")", R"("z":"")"},
      {R"("a":"",)" + applied, R"("a":"")"},
      {R"("a":"",)" + applied + R"(,"z":"")", R"("a":"","z":"")"},
      {R"("a":"")", R"("a":"")"}};
  for (const auto& [before, after] : rows) {
    const std::string stored = fill(
        500'000,
        R"({"kind":"Secret","apiVersion":"v1","metadata":{"annotations":{)" + before + R"(}},"data":{)",
        [](std::size_t i) { return '"' + number(i) + R"(":"")"; }, "}}");
    std::string text;
    CHECK(measure([&] { text = coxswain::registry::partial_metadata_text(stored); }).peak_bytes < 10'000);
    CHECK(text.ends_with(R"("metadata":{"annotations":{)" + after + "}}}"));
  }
}
