// Explains what is wrong with an object, and what to do about it (docs/insight.md). Pure: the rules read
// objects through a Source, so they know only what the caller may read.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/common/pki/server_certificate.h"

namespace coxswain::why {

// A resource is named PLURAL or PLURAL.GROUP, as in "deployments.apps". The namespace is "" for a resource
// without namespaces, and for a list of all namespaces. Objects are compact JSON, and stay valid as long as
// the Source.
class Source {
 public:
  virtual ~Source() = default;
  // These return nullopt if the caller may not read it. get() returns "" if the object does not exist.
  virtual std::optional<std::string_view> get(const std::string& resource, const std::string& ns,
                                              const std::string& name) = 0;
  virtual std::optional<std::vector<std::string_view>> list(const std::string& resource,
                                                            const std::string& ns) = 0;
  // The resources that have namespaces.
  virtual std::vector<std::string> namespaced_resources() = 0;
  struct ServedKind {
    std::string resource;
    bool is_namespaced = false;
  };
  // Returns nullopt if the kind is not served in this version.
  virtual std::optional<ServedKind> find_kind(const std::string& api_version, const std::string& kind) = 0;
  struct PastWrite {
    std::int64_t unix_ms = 0;
    std::string user;  // may be unknown
  };
  // The recent deletion of a missing object, if the caller may see it in the history.
  virtual std::optional<PastWrite> find_deletion(const std::string& resource, const std::string& ns,
                                                 const std::string& name) = 0;
  // The recent write that gave a field, such as "spec.template", the value that it has in `object`, if the
  // caller may see that write in the history.
  virtual std::optional<PastWrite> find_change(const std::string& resource, const json::Value& object,
                                               std::string_view field) = 0;
  // The certificate in `tls.crt` of a Secret that the caller may read; get() hides the values of Secrets.
  virtual std::optional<pki::ServerCertificate> read_certificate(const std::string& ns,
                                                                 const std::string& secret) = 0;
  // If this becomes true, the rules stop, and the answer says that it is incomplete.
  virtual bool is_out_of_time() = 0;
};

// These return the members of the answer: status, summary, findings and notes.
json::Value explain(const json::Value& object, Source& source, std::int64_t now_unix_ms);
json::Value explain_namespace(const std::string& ns, Source& source, std::int64_t now_unix_ms);
json::Value explain_cluster(Source& source, std::int64_t now_unix_ms);

}  // namespace coxswain::why
