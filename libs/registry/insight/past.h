// The history as the caller of an endpoint may see it (decision 0092).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libs/api/rules/changed_fields.h"
#include "libs/registry/history/history.h"
#include "libs/registry/insight/endpoint.h"

namespace coxswain::registry::insight {

// The parameters `kind`, `namespace` and `name`, followed by `more`.
std::vector<Parameter> parameters_of_object(std::vector<Parameter> more);

// An object that exists or has existed, and whose history the caller may read.
struct PastObject {
  const Kind* kind = nullptr;
  std::string ns, name;
  archive::Query query;  // selects the changes that the caller may see
};

class Past {
 public:
  // Fails if this api-server has no history.
  static api::ApiResult<Past> open(const Request& request);

  // Returns the revision after which the caller may see the changes of an object, or nullopt for none. An
  // empty name stands for all objects of the kind in the namespace.
  std::optional<store::Revision> visible_after(const Kind& kind, std::string_view ns, std::string_view name);
  // Returns the object that parameters_of_object() name. Fails with 403 whether or not it has existed.
  api::ApiResult<PastObject> object();
  // Parses a revision, an age such as 2h or 3d, or a time in RFC 3339.
  api::ApiResult<store::Revision> revision_named(const std::string& text);

  // These do not filter: use the query of a PastObject, or visible_after(). Values include those of Secrets.
  // They end when the request is out of time. The gaps that they pass are remembered for add_coverage().
  api::ApiResult<archive::Coverage> unfiltered_changes(archive::Query query, const archive::Visit& visit);
  api::ApiResult<Entries> unfiltered_state(archive::Query keys, store::Revision revision,
                                           std::size_t max_bytes);
  // Returns the creation of the key at this revision, without values, if the history has it.
  std::optional<archive::Change> unfiltered_creation(std::string_view key, store::Revision revision);
  api::ApiResult<store::EntryPtr> unfiltered_current(const PastObject& object) const;  // null: it is absent

  // Adds the members `since`, `gaps` and `problem`.
  void add_coverage(json::Value& answer) const;
  bool has_gaps() const { return !coverage_.gaps.empty(); }

 private:
  Past(const Request& request, History& history, store::Revision revision, archive::Coverage coverage)
      : request_(request), history_(history), revision_(revision), coverage_(std::move(coverage)) {}

  const Request& request_;
  History& history_;
  const store::Revision revision_;  // of the store, when the request began
  archive::Coverage coverage_;
};

// Parses an age or a time, and returns the time.
std::optional<std::int64_t> parse_past_time(const std::string& text, std::int64_t now_unix_ms);

// Returns the time that the parameter `since` names. The default is one day ago.
api::ApiResult<std::int64_t> since_unix_ms(const Request& request);

// Returns {revision, time, type, author}.
json::Value describe_change(const archive::Change& change);

// One version, parsed for comparisons. A null entry has no fields.
class Version {
 public:
  explicit Version(const store::EntryPtr& entry);
  Version(const Version&) = delete;
  const api::Fields& fields() const { return fields_; }  // with the values of Secrets
  bool is_hidden(const std::string& path) const;         // whether the field has a value of a Secret
  // Sets `member` to the start of the field's value as JSON text, or sets `hidden`.
  void show(const std::string& path, std::string_view member, json::Value& out) const;

 private:
  json::Value object_, shown_object_;
  api::Fields fields_, shown_fields_;
};

}  // namespace coxswain::registry::insight
