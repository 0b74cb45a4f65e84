// metav1.Status as an error value: the response of every failed API call.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::api {

struct StatusCause {
  std::string reason;  // FieldValueRequired, FieldValueInvalid, FieldValueForbidden, ...
  std::string message;
  std::string field;  // "spec.containers[0].name"
};

// The validation errors of an object. Every element of a large object may be invalid, so only kMax causes are
// kept, with texts of a bounded length. Further causes are only counted.
class StatusCauses {
 public:
  static constexpr std::size_t kMax = 100;
  static constexpr std::size_t kMaxTextBytes = 4096;  // the limit for a cause's message or field

  StatusCauses() = default;
  StatusCauses(std::vector<StatusCause> causes);
  StatusCauses(std::initializer_list<StatusCause> causes) : StatusCauses(std::vector<StatusCause>(causes)) {}

  void push_back(StatusCause cause);
  // If true, further causes are only counted, so the caller need not format their texts.
  bool full() const { return kept_.size() >= kMax; }
  void count_one() { ++total_; }
  std::size_t total() const { return total_; }

  bool empty() const { return total_ == 0; }
  std::size_t size() const { return kept_.size(); }
  const StatusCause& front() const { return kept_.front(); }
  const StatusCause& operator[](std::size_t i) const { return kept_[i]; }
  std::vector<StatusCause>::const_iterator begin() const { return kept_.begin(); }
  std::vector<StatusCause>::const_iterator end() const { return kept_.end(); }
  std::vector<StatusCause> take() { return std::move(kept_); }

 private:
  std::vector<StatusCause> kept_;
  std::size_t total_ = 0;
};

struct Status {
  // Defined in status.cc, so that the many files which copy a Status do not compile these functions again.
  Status();
  Status(int code, std::string reason, std::string message);
  ~Status();
  Status(const Status&);
  Status(Status&&) noexcept;
  Status& operator=(const Status&);
  Status& operator=(Status&&) noexcept;

  int code = 500;
  std::string reason = "InternalError";
  std::string message;
  // The fields of Status.details.
  std::string group;
  std::string kind;  // the plural resource for NotFound and friends, the kind for Invalid
  std::string name;
  std::string uid;
  std::vector<StatusCause> causes;
  std::int32_t retry_after_seconds = 0;
  std::string continue_token;  // metadata.continue: the token that resumes an expired list

  json::Value to_json() const;                        // the Failure object that clients see
  static Status from_json(const json::Value& value);  // tolerates missing fields
};

template <typename T>
using ApiResult = Result<T, Status>;

struct GroupResource {
  std::string group;
  std::string resource;
  std::string qualified() const { return group.empty() ? resource : resource + "." + group; }
};
struct GroupKind {
  std::string group;
  std::string kind;
  std::string qualified() const { return group.empty() ? kind : kind + "." + group; }
};

// Constructors with Kubernetes' codes, reasons and message forms.
Status bad_request(std::string message);   // 400 BadRequest
Status unauthorized(std::string message);  // 401
Status forbidden(const GroupResource& resource, const std::string& name, const std::string& why);  // 403
Status not_found(const GroupResource& resource, const std::string& name);  // 404, `pods "x" not found`
Status not_built(const std::string& what);  // 404, an unimplemented part of the API
Status page_not_found();                    // 404, unknown path
Status method_not_allowed(const GroupResource& resource, const std::string& verb);  // 405
Status not_acceptable(const std::string& accepted);                                 // 406
Status already_exists(const GroupResource& resource, const std::string& name);      // 409 AlreadyExists
Status conflict(const GroupResource& resource, const std::string& name, const std::string& why);  // 409
Status expired(std::string message);                                                  // 410 Expired
Status request_too_large(std::string message);                                        // 413
Status unsupported_media_type(const std::string& supported);                          // 415
Status invalid(const GroupKind& kind, const std::string& name, StatusCauses causes);  // 422
Status too_many_requests(std::string message, int retry_after_seconds);               // 429
Status internal_error(std::string message);                                           // 500
// retry_after_seconds > 0 means that the request had no effect, so clients retry it, even a write.
Status service_unavailable(std::string message, int retry_after_seconds = 0);  // 503
Status timeout(std::string message, int retry_after_seconds = 0);              // 504
// 504: the server timed out while waiting to reach the requested revision.
Status resource_version_too_large(std::int64_t wanted, std::int64_t current);
Status insufficient_storage(std::string message);  // 507

}  // namespace coxswain::api
