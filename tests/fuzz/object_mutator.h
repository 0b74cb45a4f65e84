// Changes one field of an API object at random. The schema supplies the names and types, so that most results
// reach validation.
#pragma once

#include <random>

#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

// libFuzzer's built-in mutator, which uses strings that it has seen in comparisons. The programs that only
// replay a corpus do not link it.
extern "C" [[gnu::weak]] std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t max);

namespace coxswain {

class ObjectMutator {
 public:
  explicit ObjectMutator(unsigned seed) : random_(seed) {}

  std::size_t below(std::size_t limit) { return random_() % limit; }
  bool one_in(std::size_t chances) { return below(chances) == 0; }

  void change(const api::schema::Type& type, json::Value& object) {
    if (!object.is_object()) {
      object = json::Value::object();
      for (const Field& field : type.fields) {
        if (field.required && !one_in(8)) change_member(field, object[field.name]);
      }
      if (one_in(3)) return;
    }
    if (type.fields.empty()) return;
    // Prefer the structs that exist, or else changes would rarely get deep into an object.
    const Field* field = &any_of(type.fields);
    for (int tries = one_in(3) ? 0 : 20; tries > 0; --tries) {
      if (field->type != nullptr && field->name != "metadata" && object.find(field->name) != nullptr) break;
      field = &any_of(type.fields);
    }
    if (!one_in(20) || !object.erase(field->name)) change_member(*field, object[field->name]);
  }

 private:
  using Field = api::schema::Field;

  template <typename List>
  auto any_of(List& list) -> decltype(*std::begin(list)) {
    return *(std::begin(list) + below(std::size(list)));
  }

  void change_member(const Field& field, json::Value& value) {
    using api::schema::Container;
    if (field.container == Container::kOne) return change_value(field, value);
    if (field.container == Container::kList) return change_list(field, value);
    if (!value.is_object()) value = json::Value::object();
    json::Object& map = value.as_object();
    json::Value& entry = map.empty() || one_in(2) ? map[text("")] : any_of(map).second;
    field.container == Container::kMap ? change_value(field, entry) : change_list(field, entry);
  }

  void change_list(const Field& field, json::Value& value) {
    if (!value.is_array()) value = json::Value::array();
    json::Array& list = value.as_array();
    if (list.empty() || one_in(10)) return change_value(field, list.emplace_back());
    if (one_in(12)) return list.pop_back();
    if (one_in(10)) list.push_back(json::Value(list.front()));
    change_value(field, any_of(list));
  }

  void change_value(const Field& field, json::Value& value) {
    if (one_in(50))
      value = one_in(2) ? json::Value() : any_json();
    else if (field.type != nullptr)
      change(*field.type, value);
    else
      value = scalar(field, value.is_string() ? value.as_string() : "");
  }

  json::Value scalar(const Field& field, const std::string& old) {
    using api::schema::Kind;
    static constexpr long kNumbers[] = {0, 1, 1, 2, -1, 100, 600, 30001, 65536, INT32_MAX, INT32_MIN};
    static constexpr const char* kTimes[] = {"0000-01-01", "0001-01-01", "2020-02-29", "9999-12-31"};
    static constexpr const char* kQuantities[] = {"0", "1", "-1", "1n", "100m", "2Mi", "8Ei", "9e18", "1e99"};
    if (!field.values.empty() && !one_in(8)) return any_of(field.values);
    if (!old.empty() && one_in(3)) return text(old);
    switch (field.kind) {
      case Kind::kBool:
        return one_in(2);
      case Kind::kInt32:
        return any_of(kNumbers);
      case Kind::kDouble:
      case Kind::kInt64:
        return one_in(3) ? (one_in(3) ? INT64_MIN : INT64_MAX) : any_of(kNumbers);
      case Kind::kTime:
        return any_of(kTimes) + std::string(one_in(2) ? "T00:00:00Z" : "T23:59:59-23:00");
      case Kind::kMicroTime:
        return any_of(kTimes) + std::string("T00:00:00.000000Z");
      case Kind::kQuantity:
        return any_of(kQuantities);
      case Kind::kIntOrString:
        return one_in(2) ? json::Value(any_of(kNumbers)) : text("50%");
      case Kind::kAny:
        return any_json();
      default:
        return text(old);
    }
  }

  json::Value any_json() {
    static const json::Value values =
        json::parse(R"([0, 1e300, "", "a", true, [], [null], {}, {"a":{}}, {"f:spec":{".":{}}},
                        {"$patch":"delete"}, {"$patch":"replace"}])")
            .value();
    return any_of(values.as_array());
  }

  std::string text(std::string old) {
    static constexpr const char* kTexts[] = {
        "",     "a",         "a",           "b",   "cpu", "memory", "storage", "a.b/c",        "/a",
        "YQ==", "10.96.0.9", "10.0.0.0/24", "::1", "*",   "True",   "v1",      "hugepages-2Mi"};
    if (old.empty() || one_in(4)) old = any_of(kTexts);
    if (one_in(2)) return old;
    const std::size_t size = old.size();
    old.resize(size + 64);
    old.resize(LLVMFuzzerMutate(reinterpret_cast<std::uint8_t*>(old.data()), size, old.size()));
    return old;
  }

  std::minstd_rand random_;
};

}  // namespace coxswain
