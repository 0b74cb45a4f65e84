// The audit events of one request. The request chain begins a record, and request/exit.h completes it.
#pragma once

#include <array>
#include <atomic>
#include <map>
#include <optional>

#include "libs/registry/audit/auditor.h"
#include "libs/registry/request/call.h"
#include "libs/registry/write/operation.h"

namespace coxswain::registry {

// Thread-safe, because a deadline can answer a request while a worker still handles it.
class AuditRecord {
 public:
  // Returns null if the policy does not record the request.
  static std::shared_ptr<AuditRecord> begin(const Call& call, const http::Request& head, bool is_refusal,
                                            const std::optional<AccessDecision>& authorization = {});
  AuditRecord(const Call& call, const http::Request& head, const Access& access, AuditDecision decision,
              bool is_refusal);
  // Completes the record of a stream, or of a request whose client has disconnected. Such a write may have
  // succeeded.
  ~AuditRecord();

  // Records the object's name, which is not in the URL of a creation or a binding.
  void set_name(std::string_view name);
  static constexpr std::size_t kAnnotationBytes = 4096;  // longer values are cut off
  // Each source has room for its own annotations, so that none can displace those of another.
  enum class Source : std::uint8_t { kServer, kWebhookCall, kWebhook, kPolicy };
  void annotate(std::string_view key, std::string_view value, Source source = Source::kServer);
  // Whether the log may have parts of the request's object. This is never true for a Secret.
  bool records_request() const { return decision_.level >= AuditLevel::kRequest; }

  // For a request that is authorized after its body has arrived.
  void mark_allowed();
  // Does nothing after mark_changed(), because refusals can be left out of the log.
  void mark_refused(std::string reason);
  // Records that the request has changed an object. It may still lose its permission for further objects.
  void mark_changed() { has_changed_ = true; }
  // Call it before a write is committed. A routine write is recorded only if it is notable (notable.h).
  void inspect(const Operation& operation);
  // Records that an answer of /insight has values of Secrets, so that it is kept and found like a read of
  // them.
  void mark_secret_read(std::string_view ns);

  void stream_started(int code);
  // `request` is null if its body was not read.
  void answered(const http::Request* request, const http::Response& response);

  const std::string id;

 private:
  void emit(AuditStage stage, std::vector<AuditEvent::Body> bodies = {});
  std::vector<AuditEvent::Body> bodies_of(const http::Request* request, const http::Response& response);

  const std::shared_ptr<Auditor> auditor_;
  const Clock& clock_;
  const AuditDecision decision_;
  const bool has_object_;
  const bool is_frequent_;
  const bool writes_event_;
  const std::string payer_;
  std::atomic<bool> has_changed_{false};
  std::mutex mutex_;
  // mutex_ guards all fields below.
  std::string head_;  // the JSON that all stages share; it ends inside of objectRef, if there is one
  AuditClass class_;
  SealedKinds sealed_;  // set if the level records bodies
  std::string name_;
  std::optional<std::string> secrets_ns_;  // of mark_secret_read(); empty if there were several namespaces
  std::map<std::string, std::string> annotations_;
  std::array<std::size_t, 4> new_keys_{};  // how many keys each Source has tried to add
  std::optional<AccessDecision> authorization_;
  int code_ = 0;  // 0: there was no answer
  bool is_complete_ = false;
  bool is_wanted_;  // false while a routine write is not known to be notable
  bool is_bulk_ = false;
};

}  // namespace coxswain::registry
