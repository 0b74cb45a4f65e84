#include "cli/kustomize/resource.h"

#include "libs/api/schema/schema.h"
#include "libs/api/yaml/plain_words.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::kustomize {
namespace {

// A kind that is not built in counts as namespaced.
bool has_namespaces(const Id& id) {
  for (const api::schema::Resource& known : api::schema::tables().resources)
    if (known.kind == id.kind && known.group == id.group) return known.namespaced;
  return true;
}

Result<void> add_objects(Value document, std::vector<Value>& out) {
  Value* items = document.find("items");
  if (items == nullptr || !document.get_string("kind").ends_with("List")) {
    COX_RETURN_IF_ERROR(check_object(document));
    out.push_back(std::move(document));
  } else if (items->is_array()) {
    for (Value& item : items->as_array()) COX_RETURN_IF_ERROR(add_objects(std::move(item), out));
  }
  return {};
}

}  // namespace

Id Id::of(const Value& object) {
  const std::string api_version = object.get_string("apiVersion");
  const std::size_t slash = api_version.find('/');
  Id id{api_version.substr(0, slash == std::string::npos ? 0 : slash), api_version.substr(slash + 1),
        object.get_string("kind"), object.get_string_path({"metadata", "name"}),
        object.get_string_path({"metadata", "namespace"})};
  id.ns = !has_namespaces(id) ? "" : id.ns.empty() ? "default" : id.ns;
  return id;
}

std::string Id::text() const {
  return kind + " \"" + name + "\" (" + (group.empty() ? "" : group + "/") + version +
         (ns.empty() ? "" : ", namespace " + ns) + ")";
}

std::vector<Id> Resource::all_ids() const {
  std::vector<Id> ids = former;
  ids.push_back(id());
  return ids;
}

void Resource::remember_id() {
  if (Id now = id(); former.empty() || former.back() != now) former.push_back(std::move(now));
}

void Resource::rename(const std::string& name) {
  remember_id();
  object["metadata"].set("name", name);
}

Result<void> check_object(const Value& object) {
  // Each renaming keeps a copy of the old ID.
  if (const Id id = Id::of(object); id.text().size() > 1'000)
    return wrong("the kind, name and namespace of an object have more than 1,000 characters: shorten them");
  if (!object.get_string("kind").empty() && !object.get_string_path({"metadata", "name"}).empty()) return {};
  // The object is not shown, because it may be a Secret.
  return wrong("an object has no kind or no metadata.name: add both");
}

Result<std::vector<Value>> parse_objects(std::string_view text) {
  COX_ASSIGN_OR_RETURN(std::vector<Value> documents, yaml::parse_all_with_plain_words(text));
  std::vector<Value> objects;
  for (Value& document : documents)
    if (!(document == Value::object())) COX_RETURN_IF_ERROR(add_objects(std::move(document), objects));
  return objects;
}

Result<Resource*> find_resource(Resources& resources, const Id& id) {
  Resource* found = nullptr;
  for (Resource& resource : resources) {
    const bool was = std::ranges::contains(resource.former, id);
    if (!was && (resource.object.get_string_path({"metadata", "name"}) != id.name || resource.id() != id))
      continue;
    if (found != nullptr)
      return wrong("several objects are or were " + id.text() + ": use the name that one of them has now");
    found = &resource;
  }
  return found;
}

Result<Target> Target::parse(const Value& target) {
  constexpr std::pair<const char*, std::string Id::*> kParts[] = {{"group", &Id::group},
                                                                  {"version", &Id::version},
                                                                  {"kind", &Id::kind},
                                                                  {"name", &Id::name},
                                                                  {"namespace", &Id::ns}};
  Target out;
  for (const auto& [key, part] : kParts) {
    if (target.get_string(key).empty()) continue;
    COX_ASSIGN_OR_RETURN(Regex pattern, Regex::compile_small("^(?:" + target.get_string(key) + ")$"));
    out.patterns_.emplace_back(part, std::move(pattern));
  }
  COX_ASSIGN_OR_RETURN(out.labels_, api::LabelSelector::parse(target.get_string("labelSelector")));
  COX_ASSIGN_OR_RETURN(out.annotations_, api::LabelSelector::parse(target.get_string("annotationSelector")));
  return out;
}

bool Target::names(const Id& id) const {
  for (const auto& [part, pattern] : patterns_)
    if (!pattern.search(id.*part)) return false;
  return true;
}

// Each part may fit another ID: a target can name the original name in the new namespace.
bool Target::names(const Resource& resource) const {
  const Id now = resource.id();
  const Id& original = resource.former.empty() ? now : resource.former[0];
  for (const auto& [part, pattern] : patterns_)
    if (!pattern.search(now.*part) && !pattern.search(original.*part)) return false;
  return true;
}

bool Target::matches_labels(const Resource& resource) const {
  return labels_.matches(resource.object.find_path({"metadata", "labels"})) &&
         annotations_.matches(resource.object.find_path({"metadata", "annotations"}));
}

void visit_creating(Value& value, std::string_view path, const MayCreate& may_create, const Change& change) {
  if (path.starts_with('/')) path.remove_prefix(1);
  if (path.empty()) return change(value);
  if (value.is_array())
    for (Value& item : value.as_array()) visit_creating(item, path, may_create, change);
  if (!value.is_object() && !value.is_null()) return;
  std::string name;
  for (; !path.empty() && path[0] != '/'; path.remove_prefix(1)) {
    if (path.starts_with("\\/")) path.remove_prefix(1);
    name += path[0];
  }
  path.remove_prefix(path.empty() ? 0 : 1);
  name = std::string(trim(name));
  const bool is_list = name.ends_with("[]");
  name.resize(name.size() - (is_list ? 2 : 0));
  const Value* field = value.find(name);
  if ((field != nullptr && !field->is_null()) || (!is_list && may_create(name)))
    visit_creating(value[name], path, may_create, change);
}

void visit(Value& value, std::string_view path, bool create, const Change& change) {
  visit_creating(
      value, path, [create](const std::string&) { return create; }, change);
}

bool names_kind(const Value& spec, const Id& id) {
  const auto fits = [&](const char* key, const std::string& actual) {
    return spec.get_string(key).empty() || spec.get_string(key) == actual;
  };
  return fits("group", id.group) && fits("version", id.version) && fits("kind", id.kind);
}

void visit_specs(Resource& resource, const json::Array& specs, const Change& change) {
  if (specs.empty()) return;
  const Id id = resource.id();
  for (const Value& spec : specs)
    if (names_kind(spec, id)) visit(resource.object, spec.get_string("path"), false, change);
}

void add_pairs(Value& map, const Value* pairs) {
  if (pairs == nullptr || !pairs->is_object()) return;
  if (!map.is_object()) map = Value::object();
  for (const auto& [key, value] : pairs->as_object()) map.set(key, value.is_null() ? "" : value);
}

bool is_one_of(std::string_view word, std::string_view words) {
  for (std::size_t start = 0; start < words.size();) {
    const std::size_t end = std::min(words.find(' ', start), words.size());
    if (words.substr(start, end - start) == word) return true;
    start = end + 1;
  }
  return false;
}

std::string scalar_text(const Value& value) {
  return value.is_string() ? value.as_string() : json::write(value);
}

}  // namespace coxswain::cli::kustomize
