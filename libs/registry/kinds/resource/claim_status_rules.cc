#include "libs/registry/kinds/resource/claim_status_rules.h"

#include <algorithm>

#include "libs/api/rules/addresses.h"
#include "libs/api/rules/cidr.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostUsers = 256;
constexpr std::size_t kMostConditions = 8;
constexpr std::size_t kMostAddresses = 16;
constexpr std::size_t kMostInterfaceBytes = 256;
constexpr std::size_t kMostHardwareBytes = 128;

// The id that is unique to each device of a claim.
std::string device_id(const json::Value& device) {
  std::string id =
      device.get_string("driver") + "/" + device.get_string("pool") + "/" + device.get_string("device");
  const std::string share = device.get_string("shareID");
  return share.empty() ? id : id + "/" + share;
}

const json::Array& allocated_devices(const json::Value& status) {
  static const json::Array none;
  const json::Value* devices = status.find_path({"allocation", "devices"});
  return devices == nullptr || !devices->is_object() ? none : list_at(*devices, "results");
}

TextSet ids_of(const json::Array& devices) {
  TextSet ids;
  for (const json::Value& device : devices) ids.insert(device_id(device));
  return ids;
}

void validate_share(const json::Value& device, const std::string& path, FieldErrors& errors) {
  const json::Value* share = device.find("shareID");
  if (share == nullptr || !share->is_string()) return;
  const std::string& text = share->as_string();
  constexpr std::string_view kForm = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  bool fits = text.size() == kForm.size();
  for (std::size_t i = 0; fits && i < text.size(); ++i) {
    const char c = text[i];
    fits = kForm[i] == '-' ? c == '-' : (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  }
  if (fits) return;
  errors.invalid(path + ".shareID", *share,
                 "uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with "
                 "lowercase hexadecimal characters");
}

void validate_device_id(const json::Value& device, const std::string& path, FieldErrors& errors) {
  validate_csi_driver_name(device.get_string("driver"), path + ".driver", errors);
  validate_pool_name(device.get_string("pool"), path + ".pool", errors);
  validate_device_label(device, "device", path, errors);
  validate_share(device, path, errors);
}

void validate_interface_address(const json::Value& text, const std::string& path, FieldErrors& errors) {
  const std::string& address = text.as_string();
  if (!api::parse_cidr(address)) {
    return errors.invalid(path, text,
                          "must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)");
  }
  const std::size_t slash = address.find('/');
  const std::string canonical = api::canonical_ip(address.substr(0, slash)) + address.substr(slash);
  if (canonical != address) errors.invalid(path, text, "must be in canonical form (\"" + canonical + "\")");
}

void validate_network(const json::Value& network, const std::string& path, FieldErrors& errors) {
  if (network.get_string("interfaceName").size() > kMostInterfaceBytes)
    errors.too_long(path + ".interfaceName", kMostInterfaceBytes);
  if (network.get_string("hardwareAddress").size() > kMostHardwareBytes)
    errors.too_long(path + ".hardwareAddress", kMostHardwareBytes);
  const json::Array& addresses = bounded_list(network, "ips", kMostAddresses, path + ".ips", errors);
  for (std::size_t i = 0; i < addresses.size(); ++i)
    validate_interface_address(addresses[i], indexed(path + ".ips", i), errors);
  validate_unique(addresses, "", path + ".ips", errors);
}

void validate_device(const json::Value& device, const TextSet& allocated, const std::string& path,
                     FieldErrors& errors) {
  validate_device_id(device, path, errors);
  const std::string id = device_id(device);
  if (allocated.count(id) == 0) errors.invalid(path, id, "must be an allocated device in the claim");
  const std::size_t conditions = list_at(device, "conditions").size();
  if (conditions > kMostConditions) errors.too_many(path + ".conditions", conditions, kMostConditions);
  validate_conditions(device, path + ".conditions", errors);
  const json::Value* data = device.find("data");
  if (data != nullptr && !data->is_null()) validate_driver_data(data, path + ".data", errors);
  if (const json::Value* network = object_at(device, "networkData"))
    validate_network(*network, path + ".networkData", errors);
}

void validate_allocation(const json::Value& allocation, const RequestNames& names, FieldErrors& errors) {
  const std::string path = "status.allocation";
  if (const json::Value* devices = object_at(allocation, "devices")) {
    std::string at = path + ".devices.results";
    const json::Array& results = bounded_list(*devices, "results", kMostDeviceParts, at, errors);
    for (std::size_t i = 0; i < results.size(); ++i) {
      names.validate(results[i].get_string("request"), indexed(at, i) + ".request", errors);
      validate_device_id(results[i], indexed(at, i), errors);
      validate_binding_conditions(results[i], indexed(at, i), errors);
    }
    at = path + ".devices.config";
    const json::Array& configs = bounded_list(*devices, "config", 2 * kMostDeviceParts, at, errors);
    for (std::size_t i = 0; i < configs.size(); ++i) {
      errors.one_of(indexed(at, i) + ".source", configs[i].get_string("source"), {"FromClaim", "FromClass"});
      names.validate_list(configs[i], indexed(at, i), errors);
      validate_opaque_config(configs[i], indexed(at, i), errors);
    }
  }
  if (const json::Value* selector = object_at(allocation, "nodeSelector"))
    validate_node_selector(*selector, path + ".nodeSelector", errors);
}

void validate_users(const json::Value& old, const json::Value& object, FieldErrors& errors) {
  const std::string path = "status.reservedFor";
  const json::Value& status = status_of(object);
  const json::Array& users = bounded_list(status, "reservedFor", kMostUsers, path, errors);
  for (std::size_t i = 0; i < users.size(); ++i) {
    for (const char* member : {"resource", "name", "uid"}) {
      if (users[i].get_string(member).empty()) errors.required(indexed(path, i) + "." + member);
    }
  }
  validate_unique(users, "uid", path, errors);
  if (users.empty()) return;
  if (object_at(status, "allocation") == nullptr)
    return errors.forbidden(path, "may not be specified when `allocated` is not set");
  if (object.find_path({"metadata", "deletionTimestamp"}) == nullptr) return;
  const json::Array& before = list_at(status_of(old), "reservedFor");
  for (const json::Value& user : users) {
    if (std::ranges::contains(before, user)) continue;
    return errors.forbidden(
        path, "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set");
  }
}

}  // namespace

// Drops the status of devices that the claim no longer has.
void prepare_claim_status(const Context&, const json::Value& old, json::Value& object) {
  json::Value* devices = object.find_path({"status", "devices"});
  if (devices == nullptr || !devices->is_array()) return;
  TextSet gone = ids_of(allocated_devices(status_of(old)));
  for (const json::Value& device : allocated_devices(status_of(object))) gone.erase(device_id(device));
  json::Array& list = devices->as_array();
  list.erase(std::remove_if(list.begin(), list.end(),
                            [&](const json::Value& device) { return gone.count(device_id(device)) != 0; }),
             list.end());
  if (list.empty()) object["status"].erase("devices");
}

void validate_claim_status(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Value& status = status_of(object);
  validate_users(old, object, errors);
  const TextSet allocated = ids_of(allocated_devices(status));
  const json::Array& devices = list_at(status, "devices");
  TextSet seen;
  for (std::size_t i = 0; i < devices.size(); ++i) {
    const std::string at = indexed("status.devices", i);
    validate_device(devices[i], allocated, at, errors);
    const std::string id = device_id(devices[i]);
    if (!seen.insert(id).second) errors.duplicate(at, id);
  }
  const json::Value* allocation = object_at(status, "allocation");
  const json::Value* before = object_at(status_of(old), "allocation");
  if (allocation == nullptr) return;
  if (before != nullptr) return errors.immutable("status.allocation", before, allocation);
  validate_allocation(*allocation, RequestNames(spec_of(object)), errors);
}

}  // namespace coxswain::registry
