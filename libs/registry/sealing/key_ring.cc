#include "libs/registry/sealing/key_ring.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/sealing/key_wrapper.h"
#include "libs/registry/system/server_endpoints_plan.h"

namespace coxswain::registry::sealing {

std::string encode_key_ring(const KeyRing& ring) {
  json::Value keys = json::Value::array();
  for (const WrappedKey& key : ring.keys) {
    keys.push_back(json::Value::object({{"number", key.number},
                                        {"wrapped", base64_encode(key.wrapped)},
                                        {"created", key.created_unix_ms},
                                        {"unusedSince", key.unused_since}}));
  }
  return json::write(json::Value::object({{"master", ring.master}, {"keys", std::move(keys)}}));
}

Result<KeyRing> parse_key_ring(std::string_view text) {
  const Error damaged =
      make_error(ErrorCode::kCorruption, "the key ring in the store is damaged: restore a snapshot");
  const Result<json::Value> value = json::parse(text);
  if (!value.ok()) return damaged;
  KeyRing ring{value->get_string("master"), {}};
  std::int64_t last = 0;
  for (const json::Value& key : json::list_at(*value, "keys")) {
    const std::int64_t number = key.get_int("number");
    std::optional<std::string> wrapped = base64_decode(key.get_string("wrapped"));
    if (number <= last || number == INT64_MAX || !wrapped) return damaged;
    last = number;
    ring.keys.push_back({static_cast<KeyNumber>(number), *std::move(wrapped), key.get_int("created"),
                         key.get_int("unusedSince")});
  }
  if (ring.master.empty() || ring.keys.empty()) return damaged;
  return ring;
}

std::vector<WrappedKey> keys_to_keep(const KeyRing& ring, store::Revision compacted,
                                     const std::map<KeyNumber, std::int64_t>& uses) {
  std::vector<WrappedKey> keys = ring.keys;
  for (WrappedKey& key : keys)
    if (uses.contains(key.number)) key.unused_since = 0;
  std::erase_if(
      keys, [&](const WrappedKey& key) { return key.unused_since != 0 && key.unused_since <= compacted; });
  return keys;
}

KeyRing repaired_ring(KeyRing ring, bool ring_unwraps, const KeyRing& copy, bool copy_unwraps) {
  const KeyNumber newest = ring.keys.empty() ? 0 : ring.keys.back().number,
                  newest_in_copy = copy.keys.back().number;
  if (newest_in_copy >= newest && copy_unwraps && !ring_unwraps) return copy;
  // A rotation to another master key wraps all keys again. So the same wrapped key means that an id is
  // damaged.
  const bool shares_key = std::ranges::find_first_of(ring.keys, copy.keys, {}, &WrappedKey::wrapped,
                                                     &WrappedKey::wrapped) != ring.keys.end();
  if (copy.master != ring.master) return newest_in_copy > newest && !shares_key ? copy : ring;
  // The keys of both are kept, because a key number may be damaged, and clients may be writing with it.
  for (const WrappedKey& key : copy.keys) {
    const auto place = std::ranges::lower_bound(ring.keys, key.number, {}, &WrappedKey::number);
    if (place == ring.keys.end() || (place->number != key.number && copy_unwraps))
      ring.keys.insert(place, key);
  }
  return ring;
}

KeyRing after_rewriting(KeyRing ring, store::Revision revision) {
  for (std::size_t i = 0; i + 1 < ring.keys.size(); ++i)
    if (ring.keys[i].unused_since == 0) ring.keys[i].unused_since = revision;
  return ring;
}

std::string encode_report(store::Revision lease_created, const std::vector<std::string>& masters,
                          const std::string& in_use, bool check_fails) {
  return json::write(json::Value::object({{"lease", lease_created},
                                          {"masters", json::list_of_strings(masters)},
                                          {"inUse", in_use},
                                          {"checkFails", check_fails}}));
}

bool LiveServer::has(const std::string& master) const {
  return masters && std::find(masters->begin(), masters->end(), master) != masters->end();
}

std::vector<LiveServer> live_servers(const std::vector<store::EntryPtr>& leases,
                                     const std::vector<store::EntryPtr>& reports) {
  std::vector<LiveServer> servers;
  for (const store::EntryPtr& lease : leases) {
    LiveServer& server = servers.emplace_back();
    server.address = lease->key.substr(kServerLeasePrefix.size());
    for (const store::EntryPtr& row : reports) {
      if (row->key.substr(kReportPrefix.size()) != server.address) continue;
      const Result<json::Value> report = json::parse(row->value);
      if (!report.ok() || report->get_int("lease") != lease->create_revision) continue;
      server.masters = json::strings_in(json::list_at(*report, "masters"));
      server.in_use = report->get_string("inUse");
      server.check_fails = report->get_bool("checkFails");
    }
  }
  return servers;
}

Result<void> check_all_can_read(const std::vector<LiveServer>& servers, const std::string& master) {
  for (const LiveServer& server : servers) {
    if (server.masters) continue;
    return make_error(ErrorCode::kUnimplemented,
                      "the api-server " + server.address +
                          " has just started, or runs an earlier release: upgrade it to this release");
  }
  for (const LiveServer& server : servers) {
    if (server.has(master)) continue;
    return make_error(
        ErrorCode::kConflict,
        "the api-server " + server.address + " does not have the master key " + master +
            (is_kms_master(master) ? ": try again in 20 s, and check its KMS plugin if this lasts"
                                   : ": give all api-servers the same key file, and wait 10 s"));
  }
  return {};
}

}  // namespace coxswain::registry::sealing
