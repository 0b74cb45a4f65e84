#include "libs/registry/transaction/premises.h"

#include <algorithm>
#include <array>

#include "libs/common/base/text_map.h"
#include "libs/common/json/projection.h"
#include "libs/store/health.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostScannedBytes = 64 << 10;  // this may run on an I/O thread

void mix(std::uint64_t& hash, std::string_view text) {
  hash = hash_text(std::to_string(hash) + " " + std::string(text));
}

std::string limits_of(const store::Entry& quota) {
  json::Projection fields;
  fields.add("spec");
  fields.add("status.hard");
  std::string text = std::to_string(quota.create_revision);
  fields.copy(quota.value, text);
  return text;
}

}  // namespace

void Premises::add(std::string name, Read read) {
  constexpr std::size_t kBytesOfPremise = 400;
  const std::lock_guard lock(mutex_);
  // A value may change and come back, such as a permission that is granted and revoked.
  if (const auto known = premises_.find(name); known != premises_.end()) {
    has_changed_ |= known->second.read() != known->second.value;
    return;
  }
  bytes_ += kBytesOfPremise + 2 * name.size();
  const std::uint64_t value = read();
  premises_.emplace(std::move(name), Premise{std::move(read), value});
}

std::pair<std::size_t, const UserInfo*> Premises::remember(const UserInfo& user) {
  const std::lock_guard lock(mutex_);
  const auto known = std::ranges::find_if(
      users_, [&](const UserInfo& other) { return other.name == user.name && other.groups == user.groups; });
  if (known != users_.end()) return {known - users_.begin(), &*known};
  bytes_ += sizeof(UserInfo) + user.name.size();
  for (const std::string& group : user.groups) bytes_ += sizeof group + group.size();
  users_.push_back(user);
  return {users_.size() - 1, &users_.back()};
}

void Premises::add_object(const std::string& key) {
  add("object " + key, [this, key] {
    const Result<store::EntryPtr> entry = store_.get(key);
    return static_cast<std::uint64_t>(entry.ok() ? (*entry)->mod_revision : 0);
  });
}

void Premises::add_list(const std::string& prefix, std::size_t limit) {
  // Every charge changes a quota, so only its limits count here. The quotas that the transaction charges are
  // conditions of its commit.
  const bool is_of_quotas = prefix.starts_with("/registry/core/resourcequotas/");
  add("list " + prefix, [this, prefix, limit, is_of_quotas] {
    std::uint64_t hash = 0;
    std::size_t bytes = 0;
    for (const store::EntryPtr& entry :
         store_.range({.prefix = prefix, .limit = limit}).value_or({}).entries) {
      bytes += entry->value.size();
      mix(hash, is_of_quotas && bytes <= kMostScannedBytes ? limits_of(*entry)
                                                           : std::to_string(entry->mod_revision));
    }
    return hash;
  });
}

void Premises::add_permission(const UserInfo& user, const Access& access) {
  const std::array<std::string, 7> parts = {std::string(access.verb),        std::string(access.path),
                                            std::string(access.group),       std::string(access.resource),
                                            std::string(access.subresource), std::string(access.ns),
                                            std::string(access.name)};
  const auto [number, holder] = remember(user);
  std::string name = "permission " + std::to_string(number);
  for (const std::string& part : parts) name += " " + std::to_string(part.size()) + " " + part;
  add(std::move(name), [this, holder, parts] {
    const auto& [verb, path, group, resource, subresource, ns, object] = parts;
    return std::uint64_t{roles_.allows(*holder, {verb, path, group, resource, subresource, ns, object})};
  });
}

void Premises::add_rules(const UserInfo& user, std::string_view ns) {
  const auto [number, holder] = remember(user);
  add("rules " + std::to_string(number) + " " + std::string(ns), [this, holder, ns = std::string(ns)] {
    std::uint64_t hash = 0;
    for (const PolicyRule& rule : roles_.rules_of(*holder, ns)) mix(hash, json::write(to_json(rule)));
    return hash;
  });
}

void Premises::add_room() {
  const store::StoreHealth health = store::health_of(store_);
  // A full store does not check the shares of namespaces. So the transaction must run again if an
  // administrator frees room meanwhile.
  if (health.data_bytes >= health.max_data_bytes)
    return add("full", [this, most = health.max_data_bytes] {
      return std::uint64_t{store::health_of(store_).data_bytes >= most};
    });
  const std::uint64_t most = health.data_bytes + (health.max_data_bytes - health.data_bytes) / 8;
  add("room", [this, most] { return std::uint64_t{store::health_of(store_).data_bytes <= most}; });
}

void Premises::add_number(std::string name, std::function<std::int64_t(const store::Store&)> read) {
  add(std::move(name), [this, read = std::move(read)] { return static_cast<std::uint64_t>(read(store_)); });
}

bool Premises::still_hold() const {
  const std::lock_guard lock(mutex_);
  return !has_changed_ && std::ranges::all_of(premises_, [](const auto& each) {
    return each.second.read() == each.second.value;
  });
}

std::size_t Premises::bytes() const {
  const std::lock_guard lock(mutex_);
  return bytes_;
}

}  // namespace coxswain::registry
