// replacements: copies a field of one object to fields of others.
#include <span>

#include "cli/kustomize/steps.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::kustomize {
namespace {

// The parts of `spec.containers.[name=web].image`, `annotations.[example.com/a]` or
// `annotations.example\.com/a`.
Result<std::vector<std::string>> parts_of(std::string path) {
  if (path.empty()) path = "metadata.name";
  if (path.size() > 1'000) return wrong("a field path has more than 1,000 characters: shorten it");
  std::vector<std::string> parts(1);
  for (std::size_t i = path.starts_with('.') ? 1 : 0; i < path.size(); ++i) {
    std::string& part = parts.back();
    if (path.compare(i, 2, "\\.") == 0)
      part += path[++i];
    else if (path[i] == '.' && (!part.starts_with('[') || part.ends_with(']')))
      parts.emplace_back();
    else
      part += path[i];
  }
  if (parts.size() > json::kMaxObjectDepth) return wrong("a field path has too many parts");
  for (std::string& part : parts)
    if (part.starts_with('[') && part.ends_with(']') && !part.contains('='))
      part = part.substr(1, part.size() - 2);
  return parts;
}

struct Search {
  bool create = false;
  bool by_pattern = false;  // in targets, the value of [key=value] is a regular expression
  std::vector<Value*> found;
  const Kustomization* payer = nullptr;  // needed with `create`
};

// The elements of a list that one part of a path names.
Result<std::vector<Value*>> elements_of(json::Array& items, const std::string& part, const Search& search) {
  std::vector<Value*> chosen;
  if (const auto position = parse_uint64(part)) {
    if (search.create && *position == items.size()) items.emplace_back();
    if (*position < items.size()) chosen.push_back(&items[*position]);
  } else if (part == "*") {
    for (Value& item : items) chosen.push_back(&item);
  } else if (part.starts_with('[') && part.ends_with(']')) {
    const std::string key = part.substr(1, part.find('=') - 1);
    const std::string wanted = part.substr(key.size() + 2, part.size() - key.size() - 3);
    COX_ASSIGN_OR_RETURN(const Regex pattern, Regex::compile_small(search.by_pattern ? wanted : ""));
    for (Value& item : items) {
      const Value* value = key.empty() ? &item : item.find(key);
      if (value != nullptr &&
          (search.by_pattern ? pattern.search(scalar_text(*value)) : scalar_text(*value) == wanted))
        chosen.push_back(&item);
    }
    if (chosen.empty() && search.create)
      chosen.push_back(&items.emplace_back(key.empty() ? wanted : Value::object({{key, wanted}})));
  }
  return chosen;
}

Result<void> find_fields(Value& value, std::span<const std::string> parts, Search& search) {
  if (parts.empty()) {
    search.found.push_back(&value);
    return {};
  }
  const std::string& part = parts[0];
  if (search.create) COX_RETURN_IF_ERROR(search.payer->pay_for(Value::object({{part, nullptr}})));
  if (value.is_null() && search.create)
    value = part.starts_with('[') || parse_uint64(part) ? Value::array() : Value::object();
  std::vector<Value*> next;
  if (value.is_array()) {
    COX_ASSIGN_OR_RETURN(next, elements_of(value.as_array(), part, search));
  } else if (value.is_object() && (search.create || value.find(part) != nullptr)) {
    next.push_back(&value[part]);
  }
  for (Value* field : next) COX_RETURN_IF_ERROR(find_fields(*field, parts.subspan(1), search));
  return {};
}

// `options.delimiter` makes a list of a text, and `options.index` names one of its parts.
struct Cut {
  explicit Cut(const Value& holder) : delimiter(holder.get_string_path({"options", "delimiter"})) {
    if (const Value* options = holder.find("options")) index = options->get_int("index");
  }
  Result<std::vector<std::string>> parts(const Value& value) const {
    if (!is_scalar(value)) return wrong("a delimiter works only with a text or a number");
    const std::string text = value.is_null() ? "" : scalar_text(value);
    std::vector<std::string> out;
    for (std::size_t start = 0; start <= text.size(); start += out.back().size() + delimiter.size()) {
      if (out.size() == 100'000)
        return wrong("the delimiter cuts a text into more than 100,000 parts: use another one");
      out.push_back(text.substr(start, text.find(delimiter, start) - start));
    }
    return out;
  }
  std::string delimiter;
  std::int64_t index = 0;
};

Result<Value> source_value(const Value& source, Resources& resources) {
  const auto fits = [&](const char* key, const std::string& actual) {
    return source.get_string(key).empty() || source.get_string(key) == actual;
  };
  std::vector<Resource*> named;
  for (Resource& resource : resources) {
    const std::vector<Id> ids = resource.all_ids();
    if (std::any_of(ids.begin(), ids.end(), [&](const Id& id) {
          return names_kind(source, id) && fits("name", id.name) && fits("namespace", id.ns);
        }))
      named.push_back(&resource);
  }
  if (named.size() != 1)
    return wrong("the source must name one object, but " + std::to_string(named.size()) + " match " +
                 json::write(source));
  COX_ASSIGN_OR_RETURN(const Value value, field_at(named[0]->object, source.get_string("fieldPath")));
  const Cut cut(source);
  if (cut.delimiter.empty()) return value;
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> parts, cut.parts(value));
  if (static_cast<std::uint64_t>(cut.index) >= parts.size())
    return wrong("options.index of the source must be from 0 to " + std::to_string(parts.size() - 1));
  return Value(parts[cut.index]);
}

// A field keeps its type: a number that replaces a text becomes a text. A new field gets the type that its
// text has in YAML.
Result<void> set_field(Value& field, const Value& value, const Cut& cut) {
  if (cut.delimiter.empty() && (!is_scalar(field) || !is_scalar(value))) {
    if (is_scalar(field) && !field.is_null())
      return wrong("a list or a map cannot replace a text or a number");
    field = value;
    return {};
  }
  std::string text = scalar_text(value);
  if (!cut.delimiter.empty()) {
    COX_ASSIGN_OR_RETURN(std::vector<std::string> parts, cut.parts(field));
    const auto size = static_cast<std::int64_t>(parts.size());
    if (cut.index >= 0 && cut.index < size)
      parts[cut.index] = text;
    else
      parts.insert(cut.index < 0 ? parts.begin() : parts.end(), text);
    text = join(parts, cut.delimiter);
  }
  Value typed = yaml::resolve_scalar(text);
  if (field.is_string() || (typed.is_bool() && text.size() < 4)) typed = text;  // not yes, no, on, off
  if (!field.is_null() && field.type() != typed.type() && !(field.is_number() && typed.is_number()))
    return wrong(std::string("the value is not of the type ") + json::to_string(field.type()) +
                 ", which the field has");
  field = std::move(typed);
  return {};
}

Result<void> copy_into(const Kustomization& k, Resource& resource, const Value& value, const Value& target) {
  json::Array paths = json::list_at(target, "fieldPaths");
  if (paths.empty()) paths.push_back("metadata.name");
  for (const Value& path : paths) {
    COX_ASSIGN_OR_RETURN(const std::vector<std::string> parts, parts_of(path.as_string()));
    const Value* options = target.find("options");
    Search search{
        .create = options != nullptr && options->get_bool("create"), .by_pattern = true, .payer = &k};
    COX_RETURN_IF_ERROR(find_fields(resource.object, parts, search));
    if (search.found.empty())
      return wrong(resource.id().text() + " has no field " + path.as_string() +
                   ": check the path, or set options.create");
    for (Value* field : search.found) {
      COX_RETURN_IF_ERROR(k.pay_for(value));
      if (const auto set = set_field(*field, value, Cut(target)); !set.ok())
        return wrong(path.as_string() + ": " + set.error().message);
    }
  }
  if (json::depth(resource.object) > json::kMaxObjectDepth) return wrong("the object is nested too deeply");
  return check_object(resource.object);
}

Result<void> copy_to_target(const Kustomization& k, const Value& value, const Value& target,
                            Resources& resources) {
  if (json::object_at(target, "select") == nullptr) return wrong("each target needs `select`");
  COX_ASSIGN_OR_RETURN(const Target selected, Target::parse(*target.find("select")));
  std::vector<Target> rejected;
  for (const Value& entry : json::list_at(target, "reject")) {
    COX_ASSIGN_OR_RETURN(rejected.emplace_back(), Target::parse(entry));
  }
  for (Resource& resource : resources) {
    const std::vector<Id> ids = resource.all_ids();
    const auto named_by = [&](const Target& t) {
      return std::any_of(ids.begin(), ids.end(), [&](const Id& id) { return t.names(id); });
    };
    const auto rejects = [&](const Target& t) {
      return (t.has_names() && named_by(t)) || (t.has_labels() && t.matches_labels(resource));
    };
    if (named_by(selected) && selected.matches_labels(resource) &&
        std::none_of(rejected.begin(), rejected.end(), rejects))
      COX_RETURN_IF_ERROR(copy_into(k, resource, value, target));
  }
  return {};
}

Result<void> replace(const Kustomization& k, const Value& replacement, Resources& resources) {
  const Value* source = json::object_at(replacement, "source");
  const Value* literal = replacement.find("sourceValue");
  if ((source == nullptr) == (literal == nullptr) || replacement.find("targets") == nullptr ||
      replacement.find("path") != nullptr)
    return wrong("give either `path`, or `source` and `targets`");
  COX_ASSIGN_OR_RETURN(const Value value, source != nullptr ? source_value(*source, resources) : *literal);
  for (const Value& target : json::list_at(replacement, "targets"))
    COX_RETURN_IF_ERROR(copy_to_target(k, value, target, resources));
  return {};
}

Result<void> replace_all(const Kustomization& k, const Value& entry, Resources& resources) {
  if (entry.find("path") == nullptr || entry.as_object().size() > 1) return replace(k, entry, resources);
  COX_ASSIGN_OR_RETURN(const std::string text, k.read(entry.get_string("path")));
  COX_ASSIGN_OR_RETURN(Value all, yaml::parse(text));
  if (!all.is_array()) all = Value::array({all});
  for (Value& replacement : all.as_array()) {
    COX_RETURN_IF_ERROR(check_form(replacement, "replacement"));
    COX_RETURN_IF_ERROR(replace(k, replacement, resources));
  }
  return {};
}

}  // namespace

Result<Value> field_at(Value& object, const std::string& path) {
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> parts, parts_of(path));
  Search search;
  COX_RETURN_IF_ERROR(find_fields(object, parts, search));
  if (!search.found.empty() && !search.found[0]->is_null()) return *search.found[0];
  return wrong("the source " + Id::of(object).text() + " has no field " + join(parts, ".") +
               ": check its fieldPath");
}

Result<void> apply_replacements(const Kustomization& k, Resources& resources) {
  const json::Array& entries = json::list_at(k.fields, "replacements");
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (const auto done = replace_all(k, entries[i], resources); !done.ok())
      return wrong("replacements[" + std::to_string(i) + "]: " + done.error().message);
  }
  return {};
}

}  // namespace coxswain::cli::kustomize
