// Nodes.
#include <set>

#include "libs/api/meta/names.h"
#include "libs/api/rules/addresses.h"
#include "libs/common/base/strings.h"
#include "libs/registry/documents/entry_limit.h"
#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {
namespace {

std::string address(const json::Value& object, const char* type) {
  for (const json::Value& item : list_at_path(object, {"status", "addresses"})) {
    if (item.get_string("type") == type) return item.get_string("address");
  }
  return "<none>";
}

std::string status_text(const json::Value& object) {
  std::string text = "Unknown";
  for (const json::Value& condition : list_at_path(object, {"status", "conditions"})) {
    if (condition.get_string("type") != "Ready") continue;
    text = condition.get_string("status") == "True" ? "Ready" : "NotReady";
    break;  // a node can repeat the condition, but patches change the first one
  }
  const json::Value* spec = object.find("spec");
  if (spec != nullptr && spec->get_bool("unschedulable")) text += ",SchedulingDisabled";
  return text;
}

std::string roles(const json::Value& object) {
  constexpr std::string_view kPrefix = "node-role.kubernetes.io/";
  std::set<std::string> roles;
  const json::Value* labels = object.find_path({"metadata", "labels"});
  if (labels != nullptr && labels->is_object()) {
    for (const json::Member& label : labels->as_object()) {
      if (label.first.rfind(kPrefix, 0) == 0 && label.first.size() > kPrefix.size())
        roles.insert(label.first.substr(kPrefix.size()));
      if (label.first == "kubernetes.io/role" && label.second.is_string() &&
          !label.second.as_string().empty())
        roles.insert(label.second.as_string());
    }
  }
  std::string text;
  for (const std::string& role : roles) text += (text.empty() ? "" : ",") + role;
  return text.empty() ? "<none>" : text;
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const auto info = [&](const char* key) -> std::string {
    const std::string value = object.get_string_path({"status", "nodeInfo", key});
    return value.empty() ? "<unknown>" : value;
  };
  if (column == "Status") return status_text(object);
  if (column == "Roles") return roles(object);
  if (column == "Internal-IP") return address(object, "InternalIP");
  if (column == "External-IP") return address(object, "ExternalIP");
  if (column == "OS-Image") return info("osImage");
  if (column == "Kernel-Version") {
    const std::string architecture = object.get_string_path({"status", "nodeInfo", "architecture"});
    return info("kernelVersion") + (architecture.empty() ? "" : " (" + architecture + ")");
  }
  if (column == "Container-Runtime") return info("containerRuntimeVersion");
  return nullptr;
}

void selectable_fields(const json::Value& object, FieldValues& out) {
  const json::Value* spec = object.find("spec");
  out.emplace_back("spec.unschedulable",
                   spec != nullptr && spec->get_bool("unschedulable") ? "true" : "false");
}

// podCIDR and podCIDRs[0] are two names for one value. If they differ, podCIDR wins, as in Kubernetes. Only
// podCIDRs is validated, so they must never differ afterwards.
void default_pod_cidrs(json::Value& object) {
  json::Value* spec = object.find("spec");
  if (spec == nullptr || !spec->is_object()) return;
  const std::string cidr = spec->get_string("podCIDR");
  const json::Array& list = list_at(*spec, "podCIDRs");
  const std::string first(!list.empty() && list[0].is_string() ? list[0].as_string() : "");
  if (cidr == first) return;
  if (cidr.empty())
    spec->set("podCIDR", first);
  else
    spec->set("podCIDRs", json::Value::array({cidr}));
}

void default_object(json::Value& object) {
  default_pod_cidrs(object);
  // Kubernetes has removed the dynamic configuration of kubelets.
  if (json::Value* spec = object.find("spec")) spec->erase("configSource");
  if (json::Value* status = object.find("status")) status->erase("config");
  const json::Value* capacity = object.find_path({"status", "capacity"});
  if (capacity == nullptr || !capacity->is_object() || capacity->as_object().size() > kMostEntries) return;
  if (object.find_path({"status", "allocatable"}) == nullptr)
    object["status"].set("allocatable", json::Value(*capacity));
}

// Errors have a field path under metadata, as in Kubernetes.
void validate_taints(const json::Value& node, FieldErrors& errors) {
  const json::Value* spec = object_at(node, "spec");
  if (spec == nullptr) return;
  std::set<std::string> seen;
  std::size_t index = 0;
  for (const json::Value& taint : list_at(*spec, "taints")) {
    const std::string at = indexed("metadata.taints", index++);
    const std::string key = taint.get_string("key");
    const std::string value = taint.get_string("value");
    const std::string effect = taint.get_string("effect");
    errors.invalid_each(at + ".key", key, api::check_qualified_name(key));
    if (const api::NameErrors wrong = api::check_label_value(value); !wrong.empty())
      errors.invalid(at + ".value", value, join(wrong, ";"));
    validate_taint_effect(effect, false, at + ".effect", errors);
    if (!seen.insert(effect + "/" + key).second)
      errors.duplicate(at, taint, "taints must be unique by key and effect pair");
  }
}

void validate_amounts(const json::Value& node, FieldErrors& errors) {
  const json::Value* status = object_at(node, "status");
  if (status == nullptr) return;
  for (const char* part : {"capacity", "allocatable"}) {
    const json::Value* amounts = object_at(*status, part);
    if (amounts == nullptr) continue;
    for (const json::Member& amount : amounts->as_object()) {
      validate_quantity(amount.first, amount.second, std::string("status.") + part + "." + amount.first,
                        errors);
    }
  }
}

const json::Array& addresses_of(const json::Value& node) {
  return list_at_path(node, {"status", "addresses"});
}

// Other components connect to the kubelet at these addresses, with their own privileges. Addresses that were
// stored before this rule may stay. `old` is null for a new Node.
void validate_addresses(const json::Value* old, const json::Value& node, FieldErrors& errors) {
  std::set<std::string> known;
  if (old != nullptr) {
    for (const json::Value& address : addresses_of(*old)) known.insert(address.get_string("address"));
  }
  const json::Array& addresses = addresses_of(node);
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    const std::string address = addresses[i].get_string("address");
    if (known.count(address) == 0)
      errors.invalid_each(indexed("status.addresses", i) + ".address", address, api::check_host(address));
  }
  const json::Value* endpoint = node.find_path({"status", "daemonEndpoints", "kubeletEndpoint"});
  const std::int64_t port = endpoint == nullptr ? 0 : endpoint->get_int("Port");
  if (port != 0) errors.port("status.daemonEndpoints.kubeletEndpoint.port", port);
}

// As in Kubernetes, a new Node may have an address twice. An update that keeps the addresses is accepted,
// too. Otherwise such a node could be neither tainted nor cordoned.
void validate_unique_addresses(const json::Value& node, FieldErrors& errors) {
  const json::Array& addresses = addresses_of(node);
  std::set<std::string> seen;
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    if (!seen.insert(addresses[i].get_string("type") + "/" + addresses[i].get_string("address")).second)
      errors.duplicate(indexed("status.addresses", i), addresses[i]);
  }
}

const json::Array& pod_cidrs(const json::Value& node) { return list_at_path(node, {"spec", "podCIDRs"}); }

void validate_pod_cidrs(const json::Value& object, FieldErrors& errors) {
  const json::Array& cidrs = pod_cidrs(object);
  for (std::size_t i = 0; i < cidrs.size(); ++i) {
    if (cidrs[i].is_string()) validate_cidr(cidrs[i].as_string(), indexed("spec.podCIDRs", i), errors);
  }
  const auto v6 = [](const json::Value& cidr) { return cidr.is_string() && cidr.as_string().contains(':'); };
  if (cidrs.size() > 2 || (cidrs.size() == 2 && v6(cidrs[0]) == v6(cidrs[1])))
    errors.invalid("spec.podCIDRs", json::Value(cidrs),
                   "may specify no more than one CIDR for each IP family");
}

const json::Array& declared_features(const json::Value& node) {
  return list_at_path(node, {"status", "declaredFeatures"});
}

// "MyFeature" or "MyFeature/mySubFeature".
bool is_feature_name(std::string_view name) {
  constexpr std::size_t kMostBytes = 253;
  const auto is_letter = [](char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z'); };
  if (name.empty() || name.size() > kMostBytes || name.front() < 'A' || name.front() > 'Z' ||
      name.back() == '/')
    return false;
  for (std::size_t i = 1; i < name.size(); ++i) {
    if (!is_letter(name[i]) && (name[i - 1] == '/' || (name[i] != '/' && (name[i] < '0' || name[i] > '9'))))
      return false;
  }
  return true;
}

void validate_declared_features(const json::Value& node, FieldErrors& errors) {
  std::string_view previous;
  std::size_t index = 0;
  for (const json::Value& feature : declared_features(node)) {
    const std::string at = indexed("status.declaredFeatures", index++);
    const std::string_view name = feature.is_string() ? std::string_view(feature.as_string()) : "";
    if (!is_feature_name(name))
      errors.invalid(at, feature,
                     "invalid feature name: must look like MyFeature or MyFeature/mySubFeature, with at most "
                     "253 characters");
    if (index > 1 && name == previous) errors.duplicate(at, feature);
    if (name < previous) errors.invalid(at, feature, "list must be sorted alphabetically");
    previous = name;
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  validate_taints(object, errors);
  validate_amounts(object, errors);
  validate_addresses(nullptr, object, errors);
  validate_pod_cidrs(object, errors);
  validate_declared_features(object, errors);
  if (const json::Value* swap = object.find_path({"status", "nodeInfo", "swap"});
      swap != nullptr && swap->get_int("capacity", 1) <= 0)
    errors.invalid("metadata.nodeSwapStatus.capacity", swap->get_int("capacity"),
                   "must be greater than zero");
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_amounts(object, errors);
  validate_addresses(&old, object, errors);
  if (!(addresses_of(old) == addresses_of(object))) validate_unique_addresses(object, errors);
  const json::Array& before = pod_cidrs(old);
  if (before.empty())
    validate_pod_cidrs(object, errors);
  else if (!(pod_cidrs(object) == before))
    errors.forbidden("spec.podCIDRs", "node updates may not change podCIDR except from \"\" to valid");
  if (old.get_string_path({"spec", "externalID"}) != object.get_string_path({"spec", "externalID"}))
    errors.forbidden("spec.externalID", "may not be updated");
  if (declared_features(old) != declared_features(object)) validate_declared_features(object, errors);
  const std::string provider = old.get_string_path({"spec", "providerID"});
  if (!provider.empty() && provider != object.get_string_path({"spec", "providerID"}))
    errors.forbidden("spec.providerID", "node updates may not change providerID except from \"\" to valid");
  validate_taints(object, errors);
}

constexpr std::string_view kAddressFields[] = {"spec.podCIDRs[]"};

void warn(const json::Value*, const json::Value& object, Warnings& out) {
  if (!object.get_string_path({"spec", "externalID"}).empty())
    out.emplace_back("spec.externalID: this field is deprecated, and is unused by Kubernetes");
}

}  // namespace

Kind core_node() {
  return {"",
          "Node",
          {.default_object = default_object,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .validate_status_update = validate_update,
           .selectable_fields = selectable_fields,
           .table_cell = table_cell,
           .address_fields = kAddressFields,
           .warn = warn}};
}

}  // namespace coxswain::registry
