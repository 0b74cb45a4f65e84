// LimitRanges.
#include <cstdio>

#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/validation/quantities.h"

namespace coxswain::registry {
namespace {

// The most resources in one list. Defaulting copies a list twice, so a longer list gets no defaults, and is
// refused.
constexpr std::size_t kMostResources = 10'000;

std::size_t count_resources(const json::Value& item, const char* member) {
  const json::Value* amounts = object_at(item, member);
  return amounts == nullptr ? 0 : amounts->as_object().size();
}

// --- defaults --------------------------------------------------------------------------------------

void add_missing(const json::Value* from, json::Value& to) {
  if (from == nullptr || !from->is_object() || !to.is_object()) return;
  for (const json::Member& amount : from->as_object()) {
    if (to.find(amount.first) == nullptr) to.set(amount.first, amount.second);
  }
}

// Derives the defaults for containers from the limits.
void default_item(json::Value& item) {
  for (const char* member : {"max", "min", "default"}) {
    if (count_resources(item, member) > kMostResources) return;
  }
  json::Value limits = object_in(item, "default");
  add_missing(item.find("max"), limits);
  json::Value requests = object_in(item, "defaultRequest");
  add_missing(&limits, requests);
  add_missing(item.find("min"), requests);
  item.set("default", std::move(limits));
  item.set("defaultRequest", std::move(requests));
}

void default_object(json::Value& object) {
  json::Value* items = object.find_path({"spec", "limits"});
  if (items == nullptr || !items->is_array()) return;
  // Validation refuses a second item of the type Container, so only the first one gets defaults.
  for (json::Value& item : items->as_array()) {
    if (item.is_object() && item.get_string("type") == "Container") return default_item(item);
  }
}

// --- rules -----------------------------------------------------------------------------------------

// All amounts of one resource in an item.
struct Amounts {
  std::string name;
  std::optional<api::Quantity> min, max, limit, request, ratio;
};

class ItemCheck {
 public:
  ItemCheck(const json::Value& item, const std::string& path, FieldErrors& errors)
      : item_(item), path_(path), errors_(errors) {}

  void run() {
    const std::string type = item_.get_string("type");
    const bool of_pods = type == "Pod";
    check_type(type);
    for (const char* member : {"max", "min"}) check_names(member);
    for (const char* member : {"default", "defaultRequest"}) {
      const json::Value* amounts = object_at(item_, member);
      if (!of_pods) {
        check_names(member);
      } else if (amounts != nullptr && !amounts->as_object().empty()) {
        errors_.forbidden(path_ + "." + member, "may not be specified when `type` is 'Pod'");
      }
    }
    if (type == "PersistentVolumeClaim" && !amount("min", "storage") && !amount("max", "storage")) {
      errors_.required(path_ + ".limits",
                       "either minimum or maximum storage value is required, but neither was provided");
    }
    check_names("maxLimitRequestRatio");
    for (const std::string& name : names_) check_amounts(amounts_of(name, of_pods));
  }

 private:
  std::optional<api::Quantity> amount(const char* member, const std::string& name) const {
    const json::Value* amounts = object_at(item_, member);
    return amounts == nullptr ? std::nullopt : quantity_at(*amounts, name);
  }

  Amounts amounts_of(const std::string& name, bool of_pods) const {
    Amounts all{name, amount("min", name), amount("max", name), {}, {}, amount("maxLimitRequestRatio", name)};
    if (of_pods) return all;
    all.limit = amount("default", name);
    all.request = amount("defaultRequest", name);
    return all;
  }

  void check_type(const std::string& type) {
    const api::NameErrors wrong = api::check_qualified_name(type);
    errors_.invalid_each(path_ + ".type", type, wrong);
    if (wrong.empty() && !type.contains('/') && type != "Pod" && type != "Container" &&
        type != "PersistentVolumeClaim") {
      errors_.invalid(path_ + ".type", type, "must be a standard limit type or fully qualified");
    }
  }

  void check_names(const char* member) {
    const json::Value* amounts = object_at(item_, member);
    if (amounts == nullptr) return;
    if (const std::size_t count = amounts->as_object().size(); count > kMostResources)
      return errors_.too_many(path_ + "." + member, count, kMostResources);
    const std::string type = item_.get_string("type");
    for (const json::Member& amount : amounts->as_object()) {
      const std::string at = keyed(path_ + "." + member, amount.first);
      if (type == "Pod" || type == "Container")
        validate_container_resource_name(amount.first, at, errors_);
      else
        validate_resource_name(amount.first, at, errors_);
      if (seen_.insert(amount.first).second) names_.push_back(amount.first);
    }
  }

  // One amount must not be greater than another one.
  void compare(const std::optional<api::Quantity>& a, const char* name_of_a,
               const std::optional<api::Quantity>& b, const char* name_of_b, const char* member,
               const std::string& resource, const std::optional<api::Quantity>& shown) {
    if (!a || !b || *a <= *b) return;
    errors_.invalid(keyed(path_ + "." + member, resource), shown->to_string(),
                    std::string(name_of_a) + " value " + a->to_string() + " is greater than " + name_of_b +
                        " value " + b->to_string());
  }

  void check_amounts(const Amounts& all) {
    compare(all.min, "min", all.max, "max", "min", all.name, all.min);
    compare(all.min, "min", all.request, "default request", "defaultRequest", all.name, all.request);
    compare(all.request, "default request", all.max, "max", "defaultRequest", all.name, all.request);
    compare(all.request, "default request", all.limit, "default limit", "defaultRequest", all.name,
            all.request);
    compare(all.min, "min", all.limit, "default", "default", all.name, all.min);
    compare(all.limit, "default", all.max, "max", "default", all.name, all.max);
    check_ratio(all);
    if (!is_overcommit_allowed(all.name) && all.limit && all.request && !(*all.limit == *all.request)) {
      errors_.invalid(keyed(path_ + ".defaultRequest", all.name), all.request->to_string(),
                      "default value " + all.limit->to_string() + " must equal to defaultRequest value " +
                          all.request->to_string() + " in " + all.name);
    }
  }

  void check_ratio(const Amounts& all) {
    if (!all.ratio) return;
    const std::string at = keyed(path_ + ".maxLimitRequestRatio", all.name);
    const std::string text = all.ratio->to_string();
    if (*all.ratio < api::Quantity::from_int(1))
      errors_.invalid(at, text, "ratio " + text + " is less than 1");
    if (!all.min || !all.max) return;
    const double most =
        static_cast<double>(all.max->milli_value()) / static_cast<double>(all.min->milli_value());
    if (static_cast<double>(all.ratio->milli_value()) / 1000 <= most) return;
    char shown[64];
    std::snprintf(shown, sizeof shown, "%f", most);
    errors_.invalid(at, text, "ratio " + text + " is greater than max/min = " + shown);
  }

  const json::Value& item_;
  const std::string path_;
  FieldErrors& errors_;
  TextSet seen_;
  std::vector<std::string> names_;  // all resource names, in order of appearance
};

void rules(const json::Value& object, FieldErrors& errors) {
  TextSet types;
  std::size_t index = 0;
  for (const json::Value& item : list_at(spec_of(object), "limits")) {
    const std::string path = indexed("spec.limits", index++);
    const std::string type = item.get_string("type");
    if (!types.insert(type).second) errors.duplicate(path + ".type", type);
    ItemCheck(item, path, errors).run();
  }
}

}  // namespace

Kind core_limit_range() {
  return {
      "",
      "LimitRange",
      {.allow_create_on_update = true, .default_object = default_object, .validate_create = validate<rules>},
      {{"io.k8s.api.core.v1.LimitRangeItem", 2}}};
}

}  // namespace coxswain::registry
