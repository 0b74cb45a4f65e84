#include "libs/registry/audit/auditor.h"

#include <algorithm>

#include "libs/api/protobuf/protobuf.h"
#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/common/metrics/metrics.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/insight/serve.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {
namespace {

// Bodies, reads, floods and refused requests may fill only a part of the queue, so that they cannot displace
// the events of writes.
constexpr std::size_t kAuditQueueBytes = 32 << 20, kAuditExtrasBytes = 4 << 20;
constexpr std::size_t kAuditWriteBytes = 128 << 10, kMostAuditWrites = 8;
constexpr std::int64_t kAuditBatchMs = 20;

void drop_managed_fields(json::Value& object) {
  if (json::Value* metadata = object.find("metadata"); metadata != nullptr && metadata->is_object())
    metadata->erase("managedFields");
  if (json::Value* items = object.find("items"); items != nullptr && items->is_array())
    std::ranges::for_each(items->as_array(), drop_managed_fields);
}

api::ApiResult<json::Value> decode_body(const AuditEvent::Body& body) {
  if (body.type != BodyType::kProtobuf || body.field != "responseObject")
    return decode_any(body.bytes, body.type);
  Result<api::protobuf::DecodedObject> decoded = api::protobuf::decode_answer(body.bytes);
  if (!decoded.ok()) return api::internal_error(decoded.error().message);
  return std::move(decoded->value);
}

// `text` is an event without its bodies. No value can imitate a key, because its quotes are escaped.
void mark_truncated(std::string& text) {
  constexpr std::string_view kAnnotations = R"(,"annotations":{)";
  const std::string note = '"' + std::string(kAuditTruncated) + R"(":"true")";
  const std::size_t at = text.rfind(kAnnotations);
  if (at == text.npos)
    text.append(kAnnotations).append(note).push_back('}');
  else if (text.find(note, at) == text.npos)
    text.insert(at + kAnnotations.size(), note + ",");
}

// The write path ignores unknown members, so a client could add an encrypted kind to hide what it has
// changed. So lists are searched only if nothing has changed.
bool must_hide(const AuditEvent& event, const AuditEvent::Body& body, const json::Value& object) {
  if (event.is_refused) return event.sealed.is_in(object);
  return !(event.has_succeeded && body.field == "requestObject") && event.sealed.is_one(object);
}

// Bodies are parsed and serialized again, so that a client cannot inject a line into the log. An unreadable
// body is left out.
void complete_text(AuditEvent& event) {
  constexpr std::size_t kMostBytes = 512 << 10;  // YAML aliases can make a body much larger
  bool is_request_sealed = false;
  std::string bodies;
  for (const AuditEvent::Body& body : event.bodies) {
    api::ApiResult<json::Value> object = decode_body(body);
    if (!object.ok()) continue;
    if (must_hide(event, body, *object)) {
      is_request_sealed = true;  // the request comes first
      continue;
    }
    if (is_request_sealed && object->get_string("kind") == "Status") continue;  // errors can quote values
    if (event.omits_managed_fields) drop_managed_fields(*object);
    const std::string text = json::write_start(*object, kMostBytes + 16);
    if (text.size() <= kMostBytes)
      bodies.append(",\"").append(body.field).append("\":").append(text);
    else
      mark_truncated(event.text);
  }
  event.text.append(bodies).push_back('}');
}

std::size_t room_in_queue(const AuditEvent& event) {
  if (event.type == AuditClass::kInsight) return kAuditExtrasBytes;
  if (event.type != AuditClass::kChange) return 2 * kAuditExtrasBytes;
  return event.is_bulk ? kAuditQueueBytes - 2 * kAuditExtrasBytes : kAuditQueueBytes;
}

}  // namespace

// A connection to a pod, such as exec, counts as a change even if it begins with a GET.
AuditClass audit_class_of(const Access& access) {
  if (is_insight_path(access.path)) return AuditClass::kInsight;
  const bool reads = access.verb == "get" || access.verb == "list" || access.verb == "watch";
  return reads && !is_connection_name(access.subresource) ? AuditClass::kRead : AuditClass::kChange;
}

Auditor::Auditor(AuditSettings given)
    : settings(std::move(given)),
      sender_(settings.webhook == nullptr ? nullptr : std::make_unique<AuditSender>(settings.webhook)),
      change_shares_(settings.file.total_bytes()),
      read_shares_(settings.reads.total_bytes()),
      thread_([this](const std::stop_token& stop) {
        for (bool goes_on = true; goes_on;) {
          remove_old_files();
          wake_.wait_ms(3'600'000, stop);
          goes_on = sleep_for_ms(kAuditBatchMs, stop);
          contain("audit log", [this] { flush(); });
        }
      }) {}

bool Auditor::has_room_for_bodies() const {
  const std::lock_guard lock(mutex_);
  return waiting_bytes_ < kAuditExtrasBytes;
}

// Limits the audit bytes of each client's refused requests. Such requests cost almost nothing to send, so one
// client could otherwise rotate the refusals of other clients out of the log, and keep the disk busy.
bool Auditor::charge_refusal(const std::string& payer, std::size_t bytes) {
  constexpr std::size_t kBytesPerMinute = 64 << 10;
  const std::int64_t minute = system_clock().now_ms() / 60'000;
  const std::lock_guard lock(mutex_);
  if (std::exchange(minute_, minute) != minute) refusal_bytes_.clear();
  return (refusal_bytes_[payer] += bytes) <= kBytesPerMinute;
}

bool Auditor::exceeds_share(const AuditEvent& event, const std::string& payer, std::size_t bytes) {
  const bool is_change = event.type == AuditClass::kChange;
  if (event.type == AuditClass::kRefusal ||
      (is_change ? settings.bulk_changes : settings.bulk_reads).path.empty())
    return false;
  return event.is_bulk || !(is_change ? change_shares_ : read_shares_)
                               .take(payer, bytes, system_clock().now_ms(),
                                     event.is_frequent || event.type == AuditClass::kInsight);
}

// Bodies are charged with the size that they have in the file.
void Auditor::add_bodies(AuditEvent& event) {
  const std::size_t charged = event.text.size();
  complete_text(event);
  if (event.bodies.empty() || event.is_bulk) return;
  const std::lock_guard lock(mutex_);
  event.is_bulk = exceeds_share(event, event.payer, event.text.size() - charged);
}

const AuditFile& Auditor::file_of(const AuditEvent& event) const {
  if (event.type == AuditClass::kChange) return event.is_bulk ? settings.bulk_changes : settings.file;
  if (event.is_bulk) return event.type == AuditClass::kRead ? settings.bulk_reads : settings.bulk_insight;
  const AuditFile& own = event.type == AuditClass::kRefusal ? settings.refusals : settings.reads;
  return own.path.empty() ? settings.file : own;
}

void Auditor::add(AuditEvent event, const std::string& payer) {
  ++made_;
  if (event.type == AuditClass::kRefusal && !charge_refusal(payer, event.text.size()))
    return lose(1, "one client has sent too many refused requests in this minute");
  if (!event.bodies.empty()) event.payer = payer;
  std::unique_lock lock(mutex_);
  event.is_bulk = exceeds_share(event, payer, event.text.size());
  if (waiting_bytes_ > room_in_queue(event)) {
    lock.unlock();
    return lose(1, "audit events arrive faster than they can be written");
  }
  if (ready_.empty() && waiting_.empty()) wake_.wake();
  waiting_bytes_ += event.text.capacity();
  // Most events are complete. Copying them here is cheaper than freeing each one on another thread.
  if (event.bodies.empty() && sender_ == nullptr && waiting_.empty()) {
    complete_text(event);
    return add_line(file_of(event), event.text, ready_);
  }
  for (const AuditEvent::Body& body : event.bodies) waiting_bytes_ += body.bytes.size();
  waiting_.push_back(std::move(event));
}

void Auditor::add_line(const AuditFile& file, std::string_view line, std::vector<Lines>& to) {
  auto last = std::ranges::find(to.rbegin(), to.rend(), &file, &Lines::file);
  if (last == to.rend() || last->text.size() + line.size() >= kAuditWriteBytes) {
    to.push_back({&file});
    last = to.rbegin();
    last->text.reserve(kAuditWriteBytes);
  }
  last->text.append(line).push_back('\n');
}

void Auditor::write(const std::vector<Lines>& all) {
  for (const Lines& lines : all) {
    if (const Result<void> written = lines.file->append(lines.text); !written.ok())
      lose(static_cast<std::size_t>(std::ranges::count(lines.text, '\n')), written.error().message);
  }
}

void Auditor::flush() {
  const std::lock_guard writing(writing_);
  std::unique_lock lock(mutex_);
  std::vector<Lines> lines = std::exchange(ready_, {});
  std::vector<AuditEvent> events = std::exchange(waiting_, {});
  waiting_bytes_ = 0;
  lock.unlock();
  for (AuditEvent& each : events) {
    AuditEvent event = std::move(each);
    add_bodies(event);
    add_line(file_of(event), event.text, lines);
    if (lines.size() > kMostAuditWrites) write(std::exchange(lines, {}));  // bodies can be large
    if (sender_ != nullptr && !sender_->add(std::move(event.text), room_in_queue(event)))
      lose(1, "too many events are queued for the audit webhook");
  }
  write(lines);
}

void Auditor::remove_old_files() {
  const std::int64_t now_s = system_clock().unix_ms() / 1000;
  if (settings.max_age_days == 0 || std::exchange(cleaned_minute_, now_s / 60) == now_s / 60) return;
  const std::lock_guard writing(writing_);  // a rotation renames the files
  for (const AuditFile* file : settings.files())
    file->remove_backups_before(now_s - std::int64_t{86'400} * settings.max_age_days);
}

void Auditor::lose(std::size_t events, const std::string& why) {
  lost_ += static_cast<std::int64_t>(events);
  if (throttle_.due(why)) log_warning("audit events are lost", {{"reason", why}});
}

std::string Auditor::metrics_text() const {
  std::string out;
  metrics::family(out, "apiserver_audit_event_total", "counter", "Audit events that were generated.");
  metrics::sample(out, "apiserver_audit_event_total", "", made_);
  metrics::family(out, "apiserver_audit_error_total", "counter",
                  "Audit events that could not be queued or written.");
  metrics::sample(out, "apiserver_audit_error_total", "",
                  lost_ + (sender_ == nullptr ? 0 : sender_->rejected()));
  return out;
}

}  // namespace coxswain::registry
