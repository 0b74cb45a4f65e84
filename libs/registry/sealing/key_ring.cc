#include "libs/registry/sealing/key_ring.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/sealing/key_wrapper.h"
#include "libs/registry/system/server_endpoints_plan.h"

namespace coxswain::registry::sealing {

// The size of a data key that the key file has wrapped. With a KMS it is larger.
constexpr std::size_t kFileWrappedBytes = sizeof(pki::CipherKey) + pki::kCipherOverhead;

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

KeyRing scan_key_ring(std::string_view text) {
  constexpr std::string_view kBase64Letters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
  constexpr std::string_view kStart = R"({"master":")";
  const auto is_empty = [](const WrappedKey& key) { return key.wrapped.empty(); };
  if (Result<KeyRing> parsed = parse_key_ring(text);
      parsed.ok() && std::ranges::none_of(parsed->keys, is_empty))
    return *std::move(parsed);
  KeyRing ring;
  if (text.starts_with(kStart))
    ring.master = text.substr(kStart.size(), text.find('"', kStart.size()) - kStart.size());
  KeyNumber number = 0;
  bool needs_date = false;
  for (std::string_view previous; !text.empty();) {
    const std::string_view word = text.substr(0, text.find_first_not_of(kBase64Letters));
    text.remove_prefix(std::max<std::size_t>(word.size(), 1));
    if (word.empty()) continue;
    const std::int64_t value = parse_int64(word).value_or(0);
    if (previous == "number" && value <= INT32_MAX) number = static_cast<KeyNumber>(value);
    if (previous == "created" && std::exchange(needs_date, false)) ring.keys.back().created_unix_ms = value;
    if (std::string bytes = base64_decode(word).value_or(""); bytes.size() >= kFileWrappedBytes) {
      ring.keys.push_back({std::exchange(number, 0), std::move(bytes)});
      needs_date = true;
    }
    previous = word;
  }
  return ring;
}

bool needs_kms(const KeyRing& ring, const WrappedKey& key) {
  return is_kms_master(ring.master) || key.wrapped.size() > kFileWrappedBytes;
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

KeyRing after_rewriting(KeyRing ring, store::Revision revision) {
  for (std::size_t i = 0; i + 1 < ring.keys.size(); ++i)
    if (ring.keys[i].unused_since == 0) ring.keys[i].unused_since = revision;
  return ring;
}

std::string encode_report(store::Revision lease_created, const std::vector<std::string>& masters,
                          const std::string& in_use, bool check_fails, std::uint64_t member) {
  return json::write(json::Value::object({{"lease", lease_created},
                                          {"masters", json::list_of_strings(masters)},
                                          {"inUse", in_use},
                                          {"checkFails", check_fails},
                                          {"knowsPrefixes", true},
                                          {"member", std::to_string(member)}}));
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
      server.knows_prefixes = report->get_bool("knowsPrefixes");
      server.member = parse_uint64(report->get_string("member")).value_or(0);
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
