// The audit log of one api-server (decision 0054). Requests add events to a bounded queue, and a thread
// writes them. So a slow disk or webhook delays no request. Thread-safe.
#pragma once

#include <atomic>

#include "libs/common/base/text_map.h"
#include "libs/common/log/throttle.h"
#include "libs/registry/audit/event_sender.h"
#include "libs/registry/audit/log_file.h"
#include "libs/registry/audit/policy.h"
#include "libs/registry/audit/sealed_kinds.h"
#include "libs/registry/audit/shares.h"
#include "libs/registry/request/media.h"
#include "libs/registry/request/user_places.h"

namespace coxswain::registry {

inline constexpr const char* kAuditTruncated = "audit.k8s.io/truncated";  // the key of an annotation

struct AuditSettings {
  AuditPolicy policy;
  AuditFile file;
  // Separate files for reads and refused requests, so that clients without write permission cannot rotate the
  // events of writes out of `file`. If such a file has no path, its events go to `file`.
  AuditFile reads, refusals;
  // The changes and reads of users who have exceeded their share of `file` or `reads`. So a flood displaces
  // only the events of other floods. Without a path, there are no shares.
  AuditFile bulk_changes, bulk_reads, bulk_insight;
  int max_age_days = 0;  // rotated files are deleted at this age; 0: their age does not matter
  std::shared_ptr<http::Client> webhook;  // may be null
  http::ClientOptions other_servers;      // the certificates with which searches ask the other api-servers

  std::vector<const AuditFile*> files() const {
    return {&file, &reads, &refusals, &bulk_changes, &bulk_reads, &bulk_insight};
  }
};

// The requests to /insight go to `reads`, too. But every user may send them, so they have
// their own share and their own bulk file, and cannot displace the reads of Secrets.
enum class AuditClass : std::uint8_t { kChange, kRead, kInsight, kRefusal };
AuditClass audit_class_of(const Access& access);  // for a request that is not refused

struct AuditEvent {
  struct Body {
    std::string_view field;  // "requestObject" or "responseObject"
    BodyType type;
    std::string bytes;
  };
  std::string text;  // JSON without the bodies and the closing brace
  std::vector<Body> bodies{};
  AuditClass type = AuditClass::kChange;
  bool omits_managed_fields = false;
  bool is_frequent = false;    // see AuditShares::take()
  bool is_bulk = false;        // the Auditor also sets it if the user's share is used up
  std::string payer{};         // the Auditor sets it if there are bodies
  SealedKinds sealed{};        // bodies with these kinds are left out
  bool is_refused = false;     // the status is 4xx, and the request has changed nothing
  bool has_succeeded = false;  // the status is 2xx
};

class Auditor {
 public:
  explicit Auditor(AuditSettings given);  // the destructor writes the waiting events

  bool has_room_for_bodies() const;
  void add(AuditEvent event, const std::string& payer);  // see Call::payer; empty if unauthenticated
  void flush();                                          // blocks until the waiting events are in the files
  std::string metrics_text() const;

  const AuditSettings settings;
  UserPlaces group_searches{4, 2};  // the searches that also ask other api-servers

 private:
  struct Lines {
    const AuditFile* file;
    std::string text{};
  };

  static void add_line(const AuditFile& file, std::string_view line, std::vector<Lines>& to);
  void write(const std::vector<Lines>& all);
  bool charge_refusal(const std::string& payer, std::size_t bytes);
  bool exceeds_share(const AuditEvent& event, const std::string& payer, std::size_t bytes);  // mutex_ held
  void add_bodies(AuditEvent& event);
  const AuditFile& file_of(const AuditEvent& event) const;
  void remove_old_files();
  void lose(std::size_t events, const std::string& why);

  const std::unique_ptr<AuditSender> sender_;  // may be null
  std::atomic<std::int64_t> made_{0}, lost_{0};
  LogThrottle throttle_{60'000};
  Wake wake_;
  std::mutex writing_;
  std::int64_t cleaned_minute_ = 0;  // only thread_ uses it
  mutable std::mutex mutex_;
  std::vector<Lines> ready_;                 // guarded by mutex_; older than `waiting_`
  std::vector<AuditEvent> waiting_;          // guarded by mutex_
  std::size_t waiting_bytes_ = 0;            // guarded by mutex_
  TextMap<std::size_t> refusal_bytes_;       // by payer, in this minute; guarded by mutex_
  std::int64_t minute_ = 0;                  // guarded by mutex_
  AuditShares change_shares_, read_shares_;  // guarded by mutex_
  std::jthread thread_;                      // last, because it uses the other members
};

}  // namespace coxswain::registry
