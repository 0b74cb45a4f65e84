// The objects that a kustomization works on, and the ways to name them and their fields.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/rules/selector.h"
#include "libs/common/base/result.h"
#include "libs/common/json/json.h"
#include "libs/common/json/members.h"
#include "libs/common/regex/regex.h"

namespace coxswain::cli::kustomize {

using json::Value;

inline Error wrong(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

struct Id {
  std::string group;
  std::string version;
  std::string kind;
  std::string name;
  std::string ns;  // "" if the kind has no namespaces; "default" if the object names none

  static Id of(const Value& object);
  std::string text() const;  // `Deployment "web" (apps/v1, namespace default)`
  bool operator==(const Id&) const = default;
};

struct Resource {
  Value object;
  // Patches and references may use any name that the object has had. The first one is that in its file.
  std::vector<Id> former;
  std::vector<std::string> prefixes;  // that its name has got, from the innermost kustomization outwards
  std::vector<std::string> suffixes;
  bool needs_hash = false;
  bool is_from_helm = false;           // then Helm has chosen its namespace
  std::vector<std::string> variables;  // the names of the `vars` that take their value from this object

  Id id() const { return Id::of(object); }
  std::vector<Id> all_ids() const;
  void remember_id();
  void rename(const std::string& name);
};
using Resources = std::vector<Resource>;

// The objects of a file; a List stands for its items.
Result<std::vector<Value>> parse_objects(std::string_view text);
Result<void> check_object(const Value& object);

// The resource that has, or has had, this ID; null if there is none.
Result<Resource*> find_resource(Resources& resources, const Id& id);

// The `target` of a patch, or `select` and `reject` of a replacement. Names are regular expressions.
class Target {
 public:
  static Result<Target> parse(const Value& target);
  bool names(const Id& id) const;
  bool names(const Resource& resource) const;
  bool matches_labels(const Resource& resource) const;  // and annotations
  bool has_names() const { return !patterns_.empty(); }
  bool has_labels() const { return !labels_.everything() || !annotations_.everything(); }

 private:
  std::vector<std::pair<std::string Id::*, Regex>> patterns_;
  api::LabelSelector labels_;
  api::LabelSelector annotations_;
};

using Change = std::function<void(Value& field)>;
using MayCreate = std::function<bool(const std::string& name)>;

// Calls `change` for each field at a path such as "spec/containers/image". A list stands for its elements,
// except at the end, and "\/" is a slash in a name. With `create`, missing fields are added as null, unless
// the name is marked as a list: "volumes[]".
void visit(Value& value, std::string_view path, bool create, const Change& change);
void visit_creating(Value& value, std::string_view path, const MayCreate& may_create, const Change& change);

// Whether the `group`, `version` and `kind` of `spec` fit the ID. Those that are missing fit any ID.
bool names_kind(const Value& spec, const Id& id);

// Like visit(), for each field spec, such as `{kind: Pod, path: spec/nodeName}`, that names the object's
// kind. It creates no field.
void visit_specs(Resource& resource, const json::Array& specs, const Change& change);

// Adds the members of `pairs`, which may be null, to a map, which may be missing.
void add_pairs(Value& map, const Value* pairs);

bool is_one_of(std::string_view word, std::string_view words);  // "Job CronJob"
inline bool is_scalar(const Value& value) { return !value.is_array() && !value.is_object(); }
std::string scalar_text(const Value& value);

}  // namespace coxswain::cli::kustomize
