#include "libs/registry/audit/record.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/log/contain.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/audit/notable.h"
#include "libs/registry/authentication/user_document.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/serve.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/sealing/sealed_prefixes.h"
#include "libs/registry/transaction/serve.h"

namespace coxswain::registry {
namespace {

// Clients control these strings, so audit events truncate them.
constexpr std::size_t kAuditNameBytes = 256, kAuditUriBytes = 4096;
constexpr std::size_t kAuditObjectNameBytes = 1024;  // the longest valid name, which a search must find
constexpr std::size_t kAuditAnnotations = 32;
constexpr std::size_t kAuditBodyBytes = 100 << 10;

// `label` is the JSON before the value. An empty value is left out.
void add_text(std::string& out, std::string_view label, std::string_view value,
              std::size_t most = kAuditNameBytes) {
  if (value.empty()) return;
  out += label;
  value = value.substr(0, most);
  if (json::is_utf8(value)) return json::write_string(value, out);
  json::write_string(utf8_repaired(value), out);
}

// A busy thread writes the same millisecond many times. The result is valid until the next call.
std::string_view timestamp_of(std::int64_t unix_ms) {
  thread_local std::optional<std::int64_t> last_ms;
  thread_local char text[sizeof "2027-01-01T00:00:00.000000Z" - 1];
  if (last_ms != unix_ms) format_rfc3339_micro(unix_ms).copy(text, sizeof text);
  last_ms = unix_ms;
  return {text, sizeof text};
}

void add_user(std::string& out, std::string_view label, const UserInfo& user) {
  out += label;
  if (user.details != nullptr || user.name.empty()) return json::write_to(user_document(user), out);
  add_text(out, R"({"username":)", user.name, kAuditUriBytes);
  out += R"(,"groups":[)";
  for (const std::string& group : user.groups) add_text(out, out.back() == '[' ? "" : ",", group);
  out += "]}";
}

bool runs_command(const Access& access) {
  return access.subresource == "exec" || (access.subresource == "proxy" && access.resource == "nodes");
}

// Users often pass a whole command line, or a variable, as the first word by mistake.
std::string_view program_in(std::string_view word) { return word.substr(0, word.find_first_of(" \t\r\n=")); }

// The query of a proxied request belongs to another server, and may contain its credentials. Commands and
// selectors come first, so that other parameters cannot push them beyond the length limit.
std::string audited_uri(const http::Request& head, const Access& access, bool shows_arguments) {
  const std::size_t start = std::min(head.path.find_first_not_of('/'), head.path.size());
  std::string uri = "/" + head.path.substr(start, kAuditUriBytes / 2);
  const char* separator = "?";
  const auto add = [&](std::string_view key, std::string_view value) {
    if (uri.size() <= kAuditUriBytes)
      uri.append(std::exchange(separator, "&")).append(url_encode(key)).append("=").append(url_encode(value));
  };
  for (const auto& [key, value] : head.query) {
    if (key != "command" || !runs_command(access)) continue;
    add(key, shows_arguments ? std::string_view(value) : program_in(value));
    if (!shows_arguments) break;
  }
  if (access.subresource == "proxy") return uri;
  for (const char* key : {"labelSelector", "fieldSelector"}) {
    if (!head.query_value(key).empty()) add(key, head.query_value(key));  // only the first one has an effect
  }
  for (const auto& [key, value] : head.query) {
    if (key == "command" || key == "labelSelector" || key == "fieldSelector") continue;
    // The API has no such parameter, but clients of OAuth may send their token as `access_token`.
    add(key, !to_lower(key).contains("token") ? std::string_view(value) : "");
  }
  return uri;
}

// X-Forwarded-For is ignored, because every client can set it.
std::string_view source_ip(std::string_view address) {
  address = address.substr(0, address.rfind(':'));
  return address.starts_with('[') ? address.substr(1, address.size() - 2) : address;
}

const UserInfo& sender_of(const Call& call) {
  return call.impersonator != nullptr ? *call.impersonator : call.user;
}

// The garbage collector asks for every Secret that an object names as its owner. So any writer could fill the
// log of reads under the name of the controller-manager. Only the answer 404 is left out, because it reveals
// no value.
bool is_lookup_of_missing_secret(std::string_view payer, const http::Request& request, int code) {
  constexpr std::string_view kPrefix = "/api/v1/namespaces/";
  if (code != 404 || payer != pki::kControllerManagerUser || !request.path.starts_with(kPrefix)) return false;
  const std::size_t end = request.path.find('/', kPrefix.size());
  return end != std::string::npos && std::string_view(request.path).substr(end).starts_with("/secrets/") &&
         http::find_header(request.headers, "Impersonate-User").empty();
}

// A WebSocket through a proxy begins with a GET, but can change as much as a POST.
AuditDecision decide_audit(const AuditPolicy& policy, const UserInfo& sender, Access access,
                           const http::Request& head) {
  const AuditDecision decision = policy.decide(sender, access);
  if (decision.level != AuditLevel::kNone || access.subresource != "proxy" ||
      http::find_header(head.headers, "Upgrade").empty())
    return decision;
  access.verb = "create";
  return policy.decide(sender, access);
}

// Returns nullopt if the store cannot tell what is sealed.
std::optional<sealing::SealedPrefixes> sealed_prefixes_of(const Call& call) {
  const Result<store::EntryPtr> row = call.core.store.get(sealing::kSealedPrefixesKey);
  if (!row.ok() && row.error().code != ErrorCode::kNotFound) return std::nullopt;
  return sealing::SealedPrefixes{row.ok() ? *row : nullptr};
}

// The objects of --encrypt-resources must not reach the disk in plain text.
bool is_sealed(const Call& call, const Access& access, const sealing::SealedPrefixes& sealed) {
  const CatalogueEntry* kind = call.catalogue->find(access.group, access.resource);
  // The request may be faster than this api-server's knowledge of its definition.
  const std::string prefix = kind != nullptr ? key_prefix(*kind->resource, "")
                                             : std::string(sealing::kObjectsPrefix)
                                                   .append(access.group)
                                                   .append("/")
                                                   .append(access.resource)
                                                   .append("/");
  return sealed.covers(prefix);
}

// A request that may get the values of Secrets follows the rule for lists of Secrets, if that records it.
Access access_for_policy(const AuditPolicy& policy, const UserInfo& sender, const Access& access,
                         const http::Request& head) {
  if (!is_insight_path(head.path) || !head.has_query("secretValues")) return access;
  const Access secrets{.verb = "list", .resource = "secrets"};
  return policy.decide(sender, secrets).level == AuditLevel::kNone ? access : secrets;
}

}  // namespace

std::shared_ptr<AuditRecord> AuditRecord::begin(const Call& call, const http::Request& head, bool is_refusal,
                                                const std::optional<AccessDecision>& authorization) {
  const Auditor* auditor = call.core.options.auditor.get();
  if (auditor == nullptr || call.from_inside) return nullptr;
  const RequestInfo& info = call.info;
  const bool has_resource = !info.resource.empty();  // routing clears is_resource for APIServices
  const std::string verb = has_resource ? "" : to_lower(head.method), name = selected_name(info, head);
  const Access access = has_resource ? access_to(info, name) : Access{.verb = verb, .path = head.path};
  const AuditPolicy& policy = auditor->settings.policy;
  AuditDecision decision =
      decide_audit(policy, sender_of(call), access_for_policy(policy, sender_of(call), access, head), head);
  if (decision.level == AuditLevel::kNone) return nullptr;
  // The body may have Secrets. Each of its requests has its own event.
  if (head.path == kTransactionPath) decision.level = AuditLevel::kMetadata;
  const auto sealed = decision.level > AuditLevel::kMetadata ? sealed_prefixes_of(call) : std::nullopt;
  if (!sealed || is_sealed(call, access, *sealed)) decision.level = AuditLevel::kMetadata;
  auto record = std::make_shared<AuditRecord>(call, head, access, decision, is_refusal);
  if (record->records_request()) record->sealed_ = SealedKinds::of(*call.catalogue, sealed->resources());
  if (!authorization) return record;
  Access decisive = access;
  if (has_resource && reaches_into_pod(info, head)) decisive.verb = "create";
  record->authorization_ = with_reason(call, call.user, decisive, *authorization);
  return record;
}

AuditRecord::AuditRecord(const Call& call, const http::Request& head, const Access& access,
                         AuditDecision decision, bool is_refusal)
    : id(make_uuid(system_random())),
      auditor_(call.core.options.auditor),
      clock_(call.core.clock),
      decision_(decision),
      has_object_(!access.resource.empty()),
      is_frequent_(decision.is_routine || (access.group == "coordination.k8s.io" &&
                                           (access.verb == "update" || access.verb == "patch"))),
      writes_event_(decision.is_routine && access.resource == "events" && !access.verb.starts_with("delete")),
      payer_(call.payer),
      class_(is_refusal ? AuditClass::kRefusal : audit_class_of(access)),
      name_(access.name.substr(0, kAuditObjectNameBytes)),
      is_wanted_(!decision.is_routine || access.verb.starts_with("delete")) {
  head_.reserve(1000);
  head_.append(R"({"kind":"Event","apiVersion":"audit.k8s.io/v1","level":")").append(name_of(decision.level));
  head_.append(R"(","auditID":")").append(id);
  head_.append(R"(","requestReceivedTimestamp":")").append(timestamp_of(call.now_unix_ms)).push_back('"');
  const std::string uri = audited_uri(head, access, decision.shows_arguments);
  if (runs_command(access) && !decision.shows_arguments && head.has_query("command")) {
    const auto words =
        std::ranges::count_if(head.query, [](const auto& one) { return one.first == "command"; });
    annotations_["coxswain.io/command-arguments"] = std::to_string(words - 1);
    if (program_in(head.query_value("command")) != head.query_value("command"))
      annotations_[kAuditTruncated] = "true";
  }
  if (uri.size() > kAuditUriBytes) annotations_[kAuditTruncated] = "true";
  add_text(head_, R"(,"requestURI":)", uri, kAuditUriBytes);
  add_text(head_, R"(,"verb":)", access.verb);
  add_user(head_, R"(,"user":)", sender_of(call));
  if (call.impersonator != nullptr) add_user(head_, R"(,"impersonatedUser":)", call.user);
  if (!call.impersonation_mode.empty()) {
    head_.append(R"(,"authenticationMetadata":{"impersonationConstraint":"impersonate:)");
    head_.append(call.impersonation_mode).append("\"}");
  }
  head_.append(R"(,"sourceIPs":[")").append(source_ip(head.remote_address)).append("\"]");
  add_text(head_, R"(,"userAgent":)", http::find_header(head.headers, "User-Agent"));
  if (has_object_) {
    add_text(head_, R"(,"objectRef":{"resource":)", access.resource);
    add_text(head_, R"(,"namespace":)", access.ns);
    add_text(head_, R"(,"apiGroup":)", access.group);
    add_text(head_, R"(,"apiVersion":)", call.info.version);
    add_text(head_, R"(,"subresource":)", access.subresource);
  }
  emit(AuditStage::kRequestReceived);
}

AuditRecord::~AuditRecord() {
  contain("audit event", [this] { emit(AuditStage::kResponseComplete); });
}

void AuditRecord::set_name(std::string_view name) {
  const std::lock_guard lock(mutex_);
  name_ = name.substr(0, kAuditObjectNameBytes);
}

void AuditRecord::annotate(std::string_view key, std::string_view value, Source source) {
  if (key.starts_with("authorization.k8s.io/"))
    return;  // a webhook with this name must not forge the decision
  const std::lock_guard lock(mutex_);
  if (value.empty()) return;
  std::size_t& notes = new_keys_[static_cast<std::size_t>(source)];
  const std::string name(key.substr(0, 2 * kAuditNameBytes));
  if (annotations_.contains(name) || ++notes <= kAuditAnnotations)
    annotations_[name] = value.substr(0, kAnnotationBytes);
  else
    annotations_[kAuditTruncated] = "true";
}

void AuditRecord::mark_allowed() {
  const std::lock_guard lock(mutex_);
  authorization_ = AccessDecision{true, ""};
}

void AuditRecord::mark_refused(std::string reason) {
  if (has_changed_) return;
  const std::lock_guard lock(mutex_);
  authorization_ = {false, std::move(reason)};
  class_ = AuditClass::kRefusal;
  is_wanted_ = true;
}

void AuditRecord::inspect(const Operation& operation) {
  if (!decision_.is_routine || operation.action == Action::kDelete) return;
  std::string changes = notable_changes(operation);
  if (changes.empty()) return;
  const std::lock_guard lock(mutex_);
  annotations_["coxswain.io/changes"] = std::move(changes);
  is_wanted_ = true;
}

void AuditRecord::mark_secret_read(std::string_view ns) {
  const std::lock_guard lock(mutex_);
  class_ = AuditClass::kRead;
  secrets_ns_ = secrets_ns_.value_or(std::string(ns)) == ns ? ns : "";
}

void AuditRecord::stream_started(int code) {
  const std::lock_guard lock(mutex_);
  code_ = code;
  emit(AuditStage::kResponseStarted);
}

void AuditRecord::answered(const http::Request* request, const http::Response& response) {
  const std::lock_guard lock(mutex_);
  code_ = response.status;
  if (!is_wanted_ && (code_ == 401 || code_ == 403)) {
    is_wanted_ = true;
    // A user can make admission refuse the Events of daemons, for example by deleting a namespace. That must
    // not use up their shares.
    is_bulk_ = writes_event_;
  }
  // The endpoints of /insight check the permissions themselves.
  if (class_ == AuditClass::kInsight && code_ == 403) class_ = AuditClass::kRefusal;
  if (class_ == AuditClass::kRead && request != nullptr &&
      is_lookup_of_missing_secret(payer_, *request, code_)) {
    is_complete_ = true;
    return;
  }
  emit(AuditStage::kResponseComplete, bodies_of(request, response));
}

std::vector<AuditEvent::Body> AuditRecord::bodies_of(const http::Request* request,
                                                     const http::Response& response) {
  std::vector<AuditEvent::Body> bodies;
  const auto add = [&](std::string_view field, const http::Headers& headers,
                       const std::vector<http::Chunk>& chunks) {
    const std::string_view type = http::find_header(headers, "Content-Type");
    AuditEvent::Body body{
        field,
        body_type(type).value_or(patch_type(type) == PatchType::kApply ? BodyType::kYaml : BodyType::kJson),
        {}};
    const std::size_t most = auditor_->has_room_for_bodies() ? kAuditBodyBytes : 0;
    for (const http::Chunk& chunk : chunks) {
      if (body.bytes.size() + chunk.bytes.size() > most) {
        annotations_[kAuditTruncated] = "true";
        return;
      }
      body.bytes += chunk.bytes;
    }
    if (!body.bytes.empty()) bodies.push_back(std::move(body));
  };
  if (class_ == AuditClass::kRefusal) return bodies;
  if (decision_.level >= AuditLevel::kRequest && request != nullptr)
    add("requestObject", request->headers, {{nullptr, request->body}});
  if (decision_.level == AuditLevel::kRequestResponse) add("responseObject", response.headers, response.body);
  return bodies;
}

// responseStatus has no message, because errors can quote the values of a Secret.
void AuditRecord::emit(AuditStage stage, std::vector<AuditEvent::Body> bodies) {
  if (is_complete_ || !is_wanted_ || decision_.omits(stage)) return;
  is_complete_ = stage == AuditStage::kResponseComplete;
  std::string text = is_complete_ ? std::move(head_) : std::string(head_);
  if (has_object_) {
    add_text(text, R"(,"name":)", name_, kAuditObjectNameBytes);
    text += '}';
  } else if (secrets_ns_) {
    text += R"(,"objectRef":{"resource":"secrets")";
    add_text(text, R"(,"namespace":)", *secrets_ns_);
    text += '}';
  }
  text.append(R"(,"stage":")").append(name_of(stage));
  text.append(R"(","stageTimestamp":")").append(timestamp_of(clock_.unix_ms())).push_back('"');
  if (code_ != 0)
    text.append(R"(,"responseStatus":{"metadata":{},"code":)").append(std::to_string(code_)).push_back('}');
  const char* label = R"(,"annotations":{)";
  if (authorization_) {
    text.append(std::exchange(label, ",")).append(R"("authorization.k8s.io/decision":)");
    text.append(authorization_->allowed ? R"("allow")" : R"("forbid")");
    constexpr std::string_view kReason = R"(,"authorization.k8s.io/reason":)";
    if (authorization_->reason.empty()) text.append(kReason).append(R"("")");
    add_text(text, kReason, authorization_->reason, 4 * kAuditNameBytes);
  }
  for (const auto& [key, value] : annotations_) {
    add_text(text, std::exchange(label, ","), key, key.size());
    add_text(text, ":", value, value.size());
  }
  if (authorization_ || !annotations_.empty()) text += '}';
  AuditEvent event{std::move(text), std::move(bodies), class_, decision_.omits_managed_fields,
                   is_frequent_,    is_bulk_};
  if (!event.bodies.empty()) event.sealed = std::move(sealed_);
  event.is_refused = code_ / 100 == 4 && !has_changed_;
  event.has_succeeded = code_ / 100 == 2;
  auditor_->add(std::move(event), payer_);
}

}  // namespace coxswain::registry
