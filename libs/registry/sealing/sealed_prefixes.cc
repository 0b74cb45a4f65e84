#include "libs/registry/sealing/sealed_prefixes.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/registry/authentication/signing_keys.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/sealing/sealed_value.h"

namespace coxswain::registry::sealing {
namespace {

// An api-server needs these to start, or to decide who may do what. If they were sealed, a lost master key
// would lock the operator out, or a reset would delete the rules that protect the cluster.
constexpr std::string_view kPlainGroups[] = {
    "admissionregistration.k8s.io", "apiextensions.k8s.io", "apiregistration.k8s.io",
    "coordination.k8s.io",          "discovery.k8s.io",     "flowcontrol.apiserver.k8s.io",
    "rbac.authorization.k8s.io",    "scheduling.k8s.io"};
constexpr std::string_view kPlainResources[] = {"endpoints",
                                                "ipaddresses.networking.k8s.io",
                                                "limitranges",
                                                "namespaces",
                                                "networkpolicies.networking.k8s.io",
                                                "nodes",
                                                "pods",
                                                "resourcequotas",
                                                "serviceaccounts",
                                                "servicecidrs.networking.k8s.io",
                                                "services"};

Result<std::string> prefix_of_resource(const std::string& name) {
  const auto refuse = [&name](const char* why) {
    return make_error(ErrorCode::kInvalidArgument, "--encrypt-resources: \"" + name + "\" " + why);
  };
  const std::size_t dot = name.find('.');
  const std::string plural = name.substr(0, dot), group = dot == name.npos ? "" : name.substr(dot + 1);
  if (plural.empty() || name.ends_with('.') ||
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") != name.npos)
    return refuse("must look like configmaps or widgets.example.com");
  if (std::ranges::count(kPlainGroups, group) > 0 || std::ranges::count(kPlainResources, name) > 0)
    return refuse("cannot be encrypted, because the cluster needs it while the master key is missing");
  const Catalogue& catalogue = *Catalogue::built_in();
  if (const CatalogueEntry* kind = catalogue.find(group, plural)) return key_prefix(*kind->resource, "");
  const auto has_group = [&](const CatalogueEntry& kind) { return kind.resource->group == group; };
  if (!group.contains('.') || std::ranges::any_of(catalogue.entries(), has_group))
    return refuse("is not a resource: use a name from `kubectl api-resources -o name`");
  return std::string(kObjectsPrefix) + group + "/" + plural + "/";
}

}  // namespace

bool is_sealed_entry(const store::Entry& entry) {
  return is_sealed(entry.value) && (entry.key.starts_with(kObjectsPrefix) || entry.key == kSigningKeyRow);
}

bool SealedPrefixes::covers(std::string_view key) const {
  if (key.starts_with(kSecretsPrefix)) return true;
  for (std::string_view rest = row == nullptr ? "" : row->value; !rest.empty();) {
    const std::string_view prefix = rest.substr(0, rest.find('\n'));
    if (!prefix.empty() && key.starts_with(prefix)) return true;
    rest.remove_prefix(std::min(prefix.size() + 1, rest.size()));
  }
  return false;
}

std::vector<std::string> SealedPrefixes::resources() const {
  std::vector<std::string> names = {"secrets"};
  if (row == nullptr) return names;
  for (const std::string& prefix : split(row->value, '\n')) {
    if (!prefix.starts_with(kObjectsPrefix)) continue;
    const std::vector<std::string> parts = split(prefix.substr(kObjectsPrefix.size()), '/');
    if (parts.size() >= 2) names.push_back(parts[0] == "core" ? parts[1] : parts[1] + "." + parts[0]);
  }
  return names;
}

store::Txn SealedPrefixes::add(const std::vector<std::string>& wanted) const {
  std::string lines;
  for (const std::string& prefix : wanted)
    if (!covers(prefix) && !lines.contains(prefix + "\n")) lines += prefix + "\n";
  if (lines.empty()) return {};
  if (row != nullptr) lines.insert(0, row->value);
  const std::string key(kSealedPrefixesKey);
  return {{{key, revision()}}, {{store::Op::Type::kPut, key, std::move(lines)}}};
}

store::Txn SealedPrefixes::restore(const std::vector<store::EntryPtr>& entries, const DataKeys& keys) const {
  std::vector<std::string> lost;
  for (const store::EntryPtr& entry : entries) {
    // Only a value that can be decrypted proves that it was sealed under this name.
    if (covers(entry->key) || !entry->key.starts_with(kObjectsPrefix) || !keys.open(*entry).ok()) continue;
    const std::vector<std::string> parts = split(entry->key.substr(kObjectsPrefix.size()), '/');
    if (parts.size() > 2) lost.push_back(std::string(kObjectsPrefix) + parts[0] + "/" + parts[1] + "/");
  }
  return add(lost);
}

bool SealedPrefixes::are_unknown_to(const LiveServer& server) const {
  return row != nullptr && server.masters && !server.knows_prefixes;
}

Result<void> SealedPrefixes::check_known_to(const std::vector<LiveServer>& servers) const {
  for (const LiveServer& server : servers)
    if (are_unknown_to(server))
      return make_error(ErrorCode::kConflict,
                        "the api-server " + server.address +
                            " runs an earlier release, which cannot decrypt the key that signs tokens: "
                            "upgrade or stop it, and do not rotate or reset keys through it");
  return {};
}

Result<std::vector<std::string>> prefixes_of_resources(std::string_view list) {
  std::vector<std::string> prefixes;
  if (list.empty()) return prefixes;
  for (const std::string& name : split(list, ',')) {
    COX_ASSIGN_OR_RETURN(prefixes.emplace_back(), prefix_of_resource(name));
  }
  return prefixes;
}

}  // namespace coxswain::registry::sealing
