// configMapGenerator and secretGenerator.
#include <ranges>

#include "cli/json_text.h"
#include "cli/kustomize/steps.h"
#include "libs/common/base/strings.h"
#include "libs/store/backup/sha256.h"

namespace coxswain::cli::kustomize {
namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

Result<void> add_variables(const Kustomization& k, std::string_view text, Pairs& pairs) {
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
  for (const auto part : std::views::split(text, '\n')) {
    std::string_view line(part);
    if (line.ends_with('\r')) line.remove_suffix(1);
    line.remove_prefix(std::min(line.find_first_not_of(" \t\v\f\r"), line.size()));
    if (line.empty() || line[0] == '#') continue;
    COX_RETURN_IF_ERROR(k.pay_for(Value::object({{line, nullptr}})));
    const std::size_t equals = line.find('=');
    pairs.emplace_back(line.substr(0, equals), equals == line.npos ? "" : line.substr(equals + 1));
  }
  return {};
}

Result<Pairs> pairs_of(const Kustomization& k, const Value& generator) {
  Pairs pairs;
  json::Array environments = json::list_at(generator, "envs");
  if (!generator.get_string("env").empty()) environments.push_back(generator.get_string("env"));
  for (const Value& path : environments) {
    COX_ASSIGN_OR_RETURN(const std::string text, k.read(path.as_string()));
    COX_RETURN_IF_ERROR(add_variables(k, text, pairs));
  }
  for (const Value& literal : json::list_at(generator, "literals")) {
    const std::size_t equals = literal.as_string().find('=');
    if (equals == std::string::npos) return wrong("a literal must be written as KEY=VALUE");
    std::string value = literal.as_string().substr(equals + 1);
    if (value.size() > 1 && value[0] == value.back() && (value[0] == '"' || value[0] == '\''))
      value = value.substr(1, value.size() - 2);
    pairs.emplace_back(literal.as_string().substr(0, equals), std::move(value));
  }
  for (const Value& file : json::list_at(generator, "files")) {
    const std::vector<std::string> parts = split(file.as_string(), '=');
    if (parts.empty() || parts.size() > 2) return wrong("a file must be written as PATH or KEY=PATH");
    COX_ASSIGN_OR_RETURN(std::string text, k.read(parts.back()));
    pairs.emplace_back(parts.size() == 2 ? parts[0] : parts[0].substr(parts[0].rfind('/') + 1),
                       std::move(text));
  }
  return pairs;
}

// The line breaks are part of what the hash covers, so they must be those of kustomize.
std::string base64_lines(std::string_view bytes) {
  constexpr std::size_t kWidth = 70;
  const std::string text = base64_encode(bytes);
  if (text.size() < kWidth) return text;
  std::string out;
  for (std::size_t i = 0; i < text.size(); i += kWidth) out += text.substr(i, kWidth) + "\n";
  return out;
}

Result<Resource> generated(const Kustomization& k, const Value& generator, const std::string& kind) {
  Resource made{.object = Value::object({{"apiVersion", "v1"}, {"kind", kind}}), .needs_hash = true};
  Value metadata = Value::object({{"name", generator.get_string("name")}});
  if (const std::string ns = generator.get_string("namespace"); !ns.empty()) metadata.set("namespace", ns);
  for (const Value* options :
       {json::object_at(k.fields, "generatorOptions"), json::object_at(generator, "options")}) {
    if (options == nullptr) continue;
    COX_RETURN_IF_ERROR(k.pay_for(*options));
    for (const char* key : {"labels", "annotations"})
      if (const Value* pairs = json::object_at(*options, key);
          pairs != nullptr && !pairs->as_object().empty())
        add_pairs(metadata[key], pairs);
    if (options->get_bool("immutable")) made.object.set("immutable", true);
    if (options->get_bool("disableNameSuffixHash")) made.needs_hash = false;
  }
  made.object.set("metadata", std::move(metadata));
  COX_RETURN_IF_ERROR(check_object(made.object));
  const std::string type = generator.get_string("type");
  if (kind == "Secret") {
    made.object.set("type", type.empty() ? "Opaque" : type);
    made.object.set("data", Value::object());
  } else if (!type.empty()) {
    return wrong("only a Secret has a type: remove it");
  }
  COX_ASSIGN_OR_RETURN(const Pairs pairs, pairs_of(k, generator));
  for (const auto& [key, value] : pairs) {
    if (key.empty()) return wrong("a value has no key: write KEY=VALUE");
    if (made.object.find_path({"data", key}) != nullptr ||
        made.object.find_path({"binaryData", key}) != nullptr)
      return wrong("the key \"" + key + "\" is given twice: remove one");
    const bool is_text = kind == "ConfigMap" && json::is_utf8(value);
    made.object[is_text || kind == "Secret" ? "data" : "binaryData"].set(
        key, is_text ? value : base64_lines(value));
  }
  return made;
}

// The new object gets the name, labels and annotations of the old one, and with `merge` its data, too.
void take_over(Resource& old, Resource made, bool merge) {
  const auto inherit = [](Value& heir, const Value& from, const char* key) {
    Value all;
    add_pairs(all, from.find(key));
    add_pairs(all, heir.find(key));
    heir.erase(key);
    if (all.is_object() && !all.as_object().empty()) heir.set(key, std::move(all));
  };
  Value& metadata = made.object["metadata"];
  for (const char* key : {"labels", "annotations"}) inherit(metadata, old.object["metadata"], key);
  for (const char* key : {"name", "namespace"}) {
    metadata.erase(key);
    if (const Value* value = old.object["metadata"].find(key)) metadata.set(key, *value);
  }
  if (merge)
    for (const char* key : {"data", "binaryData"}) inherit(made.object, old.object, key);
  old.object = std::move(made.object);
  old.needs_hash = old.needs_hash && made.needs_hash;
}

Result<void> add_generated(const Kustomization& k, const Value& generator, const std::string& kind,
                           Resources& resources) {
  COX_ASSIGN_OR_RETURN(Resource made, generated(k, generator, kind));
  COX_ASSIGN_OR_RETURN(Resource* const old, find_resource(resources, made.id()));
  const std::string behavior = generator.get_string("behavior");
  if (behavior.empty() || behavior == "create") {
    if (old != nullptr) return wrong("it exists already: set `behavior` to merge or replace");
    resources.push_back(std::move(made));
  } else if (!is_one_of(behavior, "merge replace")) {
    return wrong("`behavior` must be create, merge or replace");
  } else if (old == nullptr) {
    return wrong("there is no " + made.id().text() + " to " + behavior +
                 ": check the name and the namespace");
  } else {
    take_over(*old, std::move(made), behavior == "merge");
  }
  return {};
}

std::string hash_of(const Value& object) {
  Value covered = Value::object({{"kind", object.get_string("kind")}, {"name", ""}, {"data", ""}});
  const bool is_secret = object.get_string("kind") == "Secret";
  if (is_secret) covered.set("type", object.get_string("type"));
  for (const char* key : {"data", is_secret ? "stringData" : "binaryData"})
    if (const Value* data = json::object_at(object, key)) covered.set(key, *data);
  store::Sha256 sha;
  sha.add(compact_json(covered));
  std::string hash = hex_encode(sha.finish()).substr(0, 10);
  for (char& c : hash)  // without vowels, and digits that look like them, a hash spells no word
    if (const std::size_t at = std::string_view("013ae").find(c); at != std::string_view::npos)
      c = "ghkmt"[at];
  return hash;
}

}  // namespace

Result<void> generate(const Kustomization& k, Resources& resources) {
  for (const auto& [field, kind] :
       {std::pair{"configMapGenerator", "ConfigMap"}, {"secretGenerator", "Secret"}}) {
    for (const Value& generator : json::list_at(k.fields, field)) {
      if (const auto added = add_generated(k, generator, kind, resources); !added.ok())
        return wrong(std::string(field) + " \"" + generator.get_string("name") +
                     "\": " + added.error().message);
    }
  }
  return {};
}

void add_hashes(Resources& resources) {
  for (Resource& resource : resources)
    if (resource.needs_hash) resource.rename(resource.id().name + "-" + hash_of(resource.object));
}

}  // namespace coxswain::cli::kustomize
