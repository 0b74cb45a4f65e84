#include "cli/explain/field_list.h"

#include <algorithm>
#include <set>

#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostDepth = 100;
constexpr std::size_t kMostBytes = 32 << 20;
constexpr std::size_t kBytesOfVisit = 256;  // so a list has at most about 130,000 fields

}  // namespace

Result<const json::Value*> find_field(const OpenApi& api, const ServedKind& kind,
                                      const std::vector<std::string>& path) {
  const json::Value* field = api.find(kind);
  if (field == nullptr)
    return make_error(ErrorCode::kNotFound, "the server does not describe the kind " + kind.kind);
  std::string walked = kind.plural;
  for (const std::string& name : path) {
    field = api.element(*field).find_path({"properties", name});
    if (field == nullptr) {
      return make_error(ErrorCode::kNotFound, "field \"" + name + "\" does not exist; `coxctl explain " +
                                                  walked + "` lists the fields there");
    }
    walked += "." + name;
  }
  return field;
}

bool FieldList::spend(std::size_t bytes) {
  spent_ += bytes;
  return spent_ <= kMostBytes;
}

std::vector<FieldList::Field> FieldList::fields_of(const json::Value& schema, std::size_t depth) {
  const json::Value* properties = json::object_at(schema, "properties");
  if (properties == nullptr) return {};
  if (depth > kMostDepth) spend(kMostBytes);  // a list that is too deep fails like one that is too long
  std::set<std::string_view> required;
  for (const json::Value& name : json::list_at(schema, "required")) {
    const std::string_view text = name.is_string() ? std::string_view(name.as_string()) : "";
    if (!spend(kBytesOfVisit + text.size())) return {};
    required.insert(text);
  }
  std::vector<Field> fields;
  for (const auto& [name, property] : properties->as_object()) {
    if (!spend(kBytesOfVisit + name.size())) return {};
    fields.push_back({name, &property, required.contains(name)});
  }
  std::ranges::sort(fields, {}, &Field::name);
  return fields;
}

bool FieldList::add(std::string_view lines) {
  if (!spend(lines.size())) return false;
  text_ += lines;
  return true;
}

Result<std::string> FieldList::text() const {
  if (spent_ <= kMostBytes) return text_;
  return make_error(
      ErrorCode::kResourceExhausted,
      "the server describes too many fields to print; name one field, or leave out --recursive");
}

}  // namespace coxswain::cli
