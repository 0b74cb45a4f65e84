// Prevents a Service from using the address and port of an api-server.
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "libs/api/rules/addresses.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/kinds/chosen_addresses.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

// An external address and port of a Service that an api-server also uses.
struct Clash {
  ChosenAddress address;
  std::int64_t port = 0;
};

// `servers`: the Endpoints of the Service `kubernetes`, which say where the api-servers are.
std::vector<Clash> clashes_with(const json::Value& servers, const json::Value& service) {
  std::map<std::string, std::set<std::int64_t>> taken;  // ports of the api-servers by address
  for (const json::Value& subset : list_at(servers, "subsets")) {
    for (const json::Value& server : list_at(subset, "addresses")) {
      std::set<std::int64_t>& ports = taken[api::canonical_ip(server.get_string("ip"))];
      for (const json::Value& port : list_at(subset, "ports")) ports.insert(port.get_int("port"));
    }
  }
  std::set<std::int64_t> ports;
  if (const json::Value* spec = service.find("spec"))
    for (const json::Value& port : list_at(*spec, "ports")) ports.insert(port.get_int("port"));
  std::vector<Clash> out;
  for (const ChosenAddress& address : chosen_addresses(service)) {
    const auto server = taken.find(api::canonical_ip(address.ip));
    if (server == taken.end()) continue;
    for (const std::int64_t port : server->second)
      if (ports.count(port) != 0) out.push_back({address, port});
  }
  return out;
}

// Refuses a Service with the address and port of an api-server, which would cut the cluster off from the API.
// This applies whether the address or the port is new. Existing conflicts may stay, so that the Service can
// be repaired step by step.
std::string validate(AdmissionView& view, const Operation& operation) {
  const json::Value* old = operation.old;
  const bool service = operation.resource == "services" && operation.group.empty();
  if (!service || operation.action == Action::kDelete) return {};
  const json::Value& object = operation.object;
  if (chosen_addresses(object).empty()) return {};
  const json::Value* servers = view.find("", "endpoints", "default", "kubernetes");
  if (servers == nullptr) return {};
  const std::vector<Clash> clashes = clashes_with(*servers, object);
  if (clashes.empty()) return {};
  std::set<std::pair<std::string, std::int64_t>> known;
  if (old != nullptr) {
    for (const Clash& clash : clashes_with(*servers, *old))
      known.emplace(api::canonical_ip(clash.address.ip), clash.port);
  }
  for (const Clash& clash : clashes) {
    if (known.count({api::canonical_ip(clash.address.ip), clash.port}) != 0) continue;
    return clash.address.path + ": " + clash.address.ip + " with port " + std::to_string(clash.port) +
           " is the address of an api-server";
  }
  return {};
}

}  // namespace

AdmissionPlugin server_addresses() { return {.name = "", .order = 110, .validate = validate}; }

}  // namespace coxswain::registry
