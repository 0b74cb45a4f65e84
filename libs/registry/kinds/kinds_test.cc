// Tests properties that several kinds share. The cases of each kind are in its .rules file.
#include <catch2/catch.hpp>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <functional>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "libs/registry/admission/test_admission.h"
#include "libs/registry/kinds/kinds.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

// Adding a member to a json::Object moves its other members. The documents here are bare, so every step of a
// strategy adds members, and AddressSanitizer finds any dangling reference.
TEST_CASE("strategies complete bare documents by themselves") {
  const char* const documents[] = {
      "{}",
      R"({"spec":{}})",
      R"({"spec":{"containers":[{}],"schedulingGates":[{"name":"g"}]}})",
      R"({"spec":{"containers":[{"resources":{"limits":{"cpu":"1","memory":"1Gi"}},"ports":[{}]}],"hostNetwork":true}})",
      R"({"spec":{"template":{"spec":{"containers":[{}],"volumes":[{"name":"v"}]}},"strategy":{}}})",
      R"({"spec":{"type":"LoadBalancer","sessionAffinity":"ClientIP","externalTrafficPolicy":"Local","ports":[{}]}})",
      R"({"spec":{"podCIDR":"10.0.0.0/24"},"metadata":{"name":"n"}})",
      R"({"stringData":{"a":"b"},"subsets":[{"ports":[{}]}],"ports":[{}],"status":{"loadBalancer":{"ingress":[{"ip":"1.1.1.1"}]}}})",
  };
  const ClusterSettings settings;
  Context context;
  context.settings = &settings;
  for (const api::schema::Resource& kind : api::schema::tables().resources) {
    if (!kind.served) continue;
    const Strategy& strategy = find_strategy(kind.group, kind.kind, kind.version);
    for (const char* document : documents) {
      INFO(kind.kind << " " << document);
      json::Value object = parsed(document);
      Causes causes;
      if (strategy.default_object != nullptr) {
        strategy.default_object(object);
        const json::Value once = object;
        strategy.default_object(object);
        CHECK(object == once);
      }
      if (strategy.prepare_create != nullptr) strategy.prepare_create(context, object);
      if (strategy.allocate != nullptr)
        strategy.allocate(
            context, nullptr, object, [](const std::string&) { return false; }, causes);
      if (strategy.validate_create != nullptr) strategy.validate_create(context, object, causes);
      const json::Value old = object;
      json::Value bare = parsed(document);
      if (strategy.prepare_update != nullptr) strategy.prepare_update(context, old, bare);
      if (strategy.prepare_status_update != nullptr) strategy.prepare_status_update(context, old, bare);
      if (strategy.validate_update != nullptr) strategy.validate_update(context, old, bare, causes);
      if (strategy.validate_status_update != nullptr)
        strategy.validate_status_update(context, old, bare, causes);
      if (strategy.on_terminating != nullptr) strategy.on_terminating(context, bare);
    }
  }
}

namespace {

// holding_one() wraps a struct in the list or map that `field` requires, and held() unwraps it.
json::Value holding_one(const api::schema::Field& field, json::Value element) {
  if (field.container == api::schema::Container::kList) return json::Value::array({std::move(element)});
  if (field.container == api::schema::Container::kMap)
    return json::Value::object({{"k", std::move(element)}});
  return element;
}

const json::Value* held(const api::schema::Field& field, const json::Value* value) {
  if (value == nullptr || field.container == api::schema::Container::kOne) return value;
  return field.container == api::schema::Container::kList ? &value->as_array().at(0) : value->find("k");
}

using Fields = std::vector<const api::schema::Field*>;

std::size_t members_at(const json::Value& object, const Fields& path) {
  const json::Value* at = &object;
  for (const api::schema::Field* field : path) {
    if (at != nullptr) at = held(*field, at->find(field->name));
  }
  return at == nullptr ? 0 : at->as_object().size();
}

// Calls `check` with the path of each repeated struct below `type`.
void for_each_repeated(const api::schema::Type& type, Fields& path, bool repeated,
                       const std::function<void(const Fields&)>& check) {
  for (const api::schema::Field& field : type.fields) {
    const bool seen =
        std::any_of(path.begin(), path.end(), [&](const auto* f) { return f->type == field.type; });
    if (field.kind != api::schema::Kind::kStruct || field.type == nullptr || seen ||
        field.container == api::schema::Container::kMapOfList)
      continue;
    const bool many = repeated || field.container != api::schema::Container::kOne;
    path.push_back(&field);
    if (many) check(path);
    for_each_repeated(*field.type, path, many, check);
    path.pop_back();
  }
}

// Calls `check` with the path of each string below `type` that is a pointer in Go.
void for_each_string_pointer(const api::schema::Type& type, Fields& path,
                             const std::function<void(const Fields&)>& check) {
  for (const api::schema::Field& field : type.fields) {
    const bool seen = std::ranges::any_of(path, [&](const auto* f) { return f->type == field.type; });
    path.push_back(&field);
    if (field.kind == api::schema::Kind::kString && field.nullable &&
        field.container == api::schema::Container::kOne)
      check(path);
    if (field.kind == api::schema::Kind::kStruct && field.type != nullptr && !seen)
      for_each_string_pointer(*field.type, path, check);
    path.pop_back();
  }
}

}  // namespace

TEST_CASE("an empty string gets no default where Kubernetes has a pointer") {
  for (const api::schema::Resource& kind : api::schema::tables().resources) {
    const Strategy& strategy = find_strategy(kind.group, kind.kind, kind.version);
    if (!kind.served || strategy.default_object == nullptr) continue;
    Fields path;
    for_each_string_pointer(*kind.type, path, [&](const Fields& at) {
      json::Value object = "";
      for (auto field = at.rbegin(); field != at.rend(); ++field)
        object = json::Value::object({{(*field)->name, holding_one(**field, std::move(object))}});
      INFO(kind.kind << " " << json::write(object));
      strategy.default_object(object);
      const json::Value* value = &object;
      for (const api::schema::Field* field : at)
        if (value != nullptr) value = held(*field, value->find(field->name));
      CHECK((value == nullptr || *value == json::Value("")));
    });
  }
}

TEST_CASE("kinds declare how many members their defaults add to repeated structs") {
  for (const api::schema::Resource& kind : api::schema::tables().resources) {
    const Strategy& strategy = find_strategy(kind.group, kind.kind, kind.version);
    if (!kind.served || strategy.default_object == nullptr) continue;
    Fields path;
    for_each_repeated(*kind.type, path, false, [&](const Fields& at) {
      json::Value object = json::Value::object();
      for (auto field = at.rbegin(); field != at.rend(); ++field)
        object = json::Value::object({{(*field)->name, holding_one(**field, std::move(object))}});
      strategy.default_object(object);
      const std::string_view type = at.back()->type->name;
      const std::size_t added = members_at(object, at);
      INFO(kind.kind << ": add {\"" << type << "\", " << added << "} to the default_members of the kind");
      CHECK(added <= static_cast<std::size_t>(default_members(type)));
    });
  }
}

TEST_CASE("the size limit for data applies to the decoded size") {
  struct Case {
    const char* kind;
    const char* member;
    std::size_t bytes;  // the encoded size of one value
    std::size_t causes;
  };
  constexpr std::size_t kMiB = 1024 * 1024;
  const Case cases[] = {
      {"ConfigMap", "data", kMiB, 0},
      {"ConfigMap", "data", kMiB + 1, 1},
      {"ConfigMap", "binaryData", kMiB / 3 * 4, 0},
      {"ConfigMap", "binaryData", kMiB / 3 * 4 + 8, 1},
      {"Secret", "data", kMiB / 3 * 4, 0},
      {"Secret", "data", kMiB / 3 * 4 + 8, 1},
  };
  for (const Case& c : cases) {
    json::Value object = json::Value::object({{"type", "Opaque"}});
    object[c.member].set("k", std::string(c.bytes, 'A'));
    Causes causes;
    find_strategy("", c.kind).validate_create(Context{}, object, causes);
    INFO(c.kind << " " << c.member << " " << c.bytes);
    REQUIRE(causes.size() == c.causes);
    if (c.causes == 1) CHECK(causes[0].message == "Too long: may not be more than 1048576 bytes");
  }
}

TEST_CASE("docs/compatibility.md lists the kinds that are served") {
  std::stringstream document;
  document << std::ifstream("docs/compatibility.md").rdbuf();
  const std::string text = document.str();
  const std::size_t begin = text.find("Namespace, Node,");
  const std::size_t end = text.find("All other kinds answer 404", begin);
  REQUIRE(begin != std::string::npos);
  REQUIRE(end != std::string::npos);
  std::set<std::string> listed;
  std::string word;
  int depth = 0;  // text in parentheses is only an explanation
  for (const char c : text.substr(begin, end - begin)) {
    depth += c == '(' ? 1 : c == ')' ? -1 : 0;
    if (depth == 0 && std::isalnum(static_cast<unsigned char>(c)) != 0) {
      word += c;
    } else if (!word.empty()) {
      listed.insert(std::exchange(word, {}));
    }
  }
  std::set<std::string> served;
  for (const api::schema::Resource& resource : api::schema::tables().resources) {
    if (resource.served) served.emplace(resource.kind);
  }
  CHECK(listed == served);
}
