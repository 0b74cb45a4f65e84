// The rows of the store that sealing needs, and the decisions based on them. Pure.
//
//   /coxswain/sealing/keys             the key ring: the data keys, wrapped by one master key
//   /coxswain/sealing/servers/IP:PORT  the master keys that this api-server has, when several share the store
//   /coxswain/sealing/damaged/NAME     a damaged ring or copy that was replaced; a rotation deletes it
//   /sealing-keys-copy                 a copy of the key ring; it sorts far away, to get into another block
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/sealing/sealed_value.h"

namespace coxswain::registry::sealing {

inline constexpr std::string_view kKeyRingKey = "/coxswain/sealing/keys";
inline constexpr std::string_view kKeyRingCopyKey = "/sealing-keys-copy";
inline constexpr std::string_view kDamagedRingPrefix = "/coxswain/sealing/damaged/";
inline constexpr std::string_view kReportPrefix = "/coxswain/sealing/servers/";

struct WrappedKey {
  KeyNumber number = 0;
  std::string wrapped;
  std::int64_t created_unix_ms = 0;
  // From this revision on, only old versions of objects need the key. It is 0 while current objects may need
  // it.
  store::Revision unused_since = 0;
  bool operator==(const WrappedKey&) const = default;
};

struct KeyRing {
  std::string master;            // the id of the master key
  std::vector<WrappedKey> keys;  // never empty, sorted by number; the last key encrypts new values
  bool operator==(const KeyRing&) const = default;
};
std::string encode_key_ring(const KeyRing& ring);
Result<KeyRing> parse_key_ring(std::string_view text);  // fails with kCorruption
// Returns everything that looks like a key in a row that may be damaged. The keys may be unsorted, or absent.
// A number or date that cannot be read is 0.
KeyRing scan_key_ring(std::string_view text);
// Returns true if a KMS has wrapped this key of `ring`, even if the id of the master key is damaged.
bool needs_kms(const KeyRing& ring, const WrappedKey& key);

// The keys that objects, or their versions after the revision `compacted`, may still need. `uses` counts the
// current objects of each key, because an operator may have put back an object with a key that was unused.
std::vector<WrappedKey> keys_to_keep(const KeyRing& ring, store::Revision compacted,
                                     const std::map<KeyNumber, std::int64_t>& uses);
// Returns the updated ring, given that all objects use its newest key at `revision`.
KeyRing after_rewriting(KeyRing ring, store::Revision revision);

// An api-server's report of its master keys belongs to one lease of its server
// (system/server_endpoints_plan.h). So it does not count for an earlier release that is started at the same
// address later. `in_use`, `check_fails` and `member` are as in LiveServer.
std::string encode_report(store::Revision lease_created, const std::vector<std::string>& masters,
                          const std::string& in_use = "", bool check_fails = false, std::uint64_t member = 0);

struct LiveServer {
  std::string address;
  // nullopt: the server runs a release that cannot read sealed values, or has only just started.
  std::optional<std::vector<std::string>> masters;
  // The ring's master key if the server has it in memory, even if the file has lost it. Otherwise empty.
  std::string in_use;
  bool check_fails = false;     // its KeyWrapper::last_check() fails
  std::uint64_t member = 0;     // its id in the built-in store; 0: unknown
  bool knows_prefixes = false;  // its release can seal more than Secrets (sealed_prefixes.h)
  bool has(const std::string& master) const;
};
// Returns one server for each lease, in the order of the leases.
std::vector<LiveServer> live_servers(const std::vector<store::EntryPtr>& leases,
                                     const std::vector<store::EntryPtr>& reports);

// Checks that all `servers` could read a ring with this master key. Fails with kUnimplemented if a server
// runs an earlier release, and with kConflict if a server lacks the key.
Result<void> check_all_can_read(const std::vector<LiveServer>& servers, const std::string& master);

}  // namespace coxswain::registry::sealing
