#include "cli/explain.h"

#include <algorithm>

#include "cli/terminal.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kWidth = 76;      // the width of a description, without its indentation
constexpr std::size_t kMostValues = 4;  // the most enum values shown in a list of fields
// A recursive list goes no deeper after these limits. That of a Pod has 9 levels and 50 KB.
constexpr std::size_t kMostLevels = 100, kMostBytes = 16 << 20;

class Explainer {
 public:
  explicit Explainer(const OpenApi& api) : api_(api) {}

  std::string type_of(const json::Value& schema) const {
    if (const std::string ref = OpenApi::reference(schema); !ref.empty()) {
      const std::string type = api_.resolve(schema).get_string("type");  // a Time is a string
      return type.empty() || type == "object" ? ref.substr(ref.rfind('.') + 1) : type;
    }
    if (const json::Value* items = schema.find("items"); items != nullptr) return "[]" + type_of(*items);
    if (const json::Value* values = schema.find("additionalProperties");
        values != nullptr && values->is_object())
      return "map[string]" + type_of(*values);
    const std::string type = schema.get_string("type");
    return type.empty() || type == "object" ? "Object" : type;
  }

  // `above` has the schemas that enclose this one. Some schemas contain themselves several times, and their
  // fields are shown only once.
  void list_fields(const json::Value& schema, bool recursive, std::vector<const json::Value*> above,
                   std::string& out) const {
    if (std::ranges::contains(above, &schema)) return;
    above.push_back(&schema);
    const std::string indent(2 * above.size(), ' ');
    for (const auto& [name, property] : sorted_fields(schema)) {
      out += indent + name + "\t<" + type_of(*property) + ">" +
             (is_required(schema, name) ? " -required-" : "") + "\n";
      std::vector<std::string> values = enum_of(*property);
      if (values.size() > kMostValues) {
        values.resize(kMostValues);
        values.emplace_back("....");
      }
      if (!values.empty()) out += indent + "enum: " + join(values, ", ") + "\n";
      if (!recursive)
        out += describe(*property) + "\n";
      else if (may_list_below(above.size(), out))
        list_fields(api_.element(*property), true, above, out);
    }
  }

  static std::vector<std::string> enum_of(const json::Value& schema) {
    std::vector<std::string> out;
    for (const json::Value& value : json::list_at(schema, "enum"))
      out.push_back(value.is_string() && !value.as_string().empty() ? value.as_string() : json::write(value));
    return out;
  }

  static std::string describe(const json::Value& schema) {
    const std::string text = schema.get_string("description");
    return wrap(text.empty() ? "<no description>" : text);
  }

  // As in kubectl, empty lines are indented, too, and spaces stay unless a line is broken at them.
  static std::string wrap(const std::string& text) {
    std::string out;
    for (const std::string& paragraph : split(text, '\n')) {
      out += "    ";
      std::size_t used = 0;
      for (std::string_view rest = paragraph; !rest.empty();) {
        const std::size_t spaces = std::min(rest.find_first_not_of(" \t"), rest.size());
        const std::size_t end = std::min(rest.find_first_of(" \t", spaces), rest.size());
        const std::string_view word = rest.substr(spaces, end - spaces);
        const bool breaks = used + spaces + std::min(display_width(word), kWidth - 1) > kWidth;
        if (breaks && !word.empty()) out += "\n    ";
        out += breaks ? word : rest.substr(0, end);
        used = (breaks ? 0 : used + spaces) + display_width(word);
        rest.remove_prefix(end);
      }
      out += "\n";
    }
    return out;
  }

 private:
  const OpenApi& api_;
};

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

std::vector<std::pair<std::string, const json::Value*>> sorted_fields(const json::Value& schema) {
  const json::Value* properties = schema.find("properties");
  if (properties == nullptr || !properties->is_object()) return {};
  std::vector<std::pair<std::string, const json::Value*>> sorted;
  for (const auto& [name, property] : properties->as_object()) sorted.emplace_back(name, &property);
  std::ranges::sort(sorted);
  return sorted;
}

bool is_required(const json::Value& schema, const std::string& name) {
  return std::ranges::contains(json::list_at(schema, "required"), json::Value(name));
}

bool may_list_below(std::size_t depth, const std::string& text_so_far) {
  return depth < kMostLevels && text_so_far.size() < kMostBytes;
}

Result<std::string> explain(const json::Value& document, const ServedKind& kind,
                            const std::vector<std::string>& path, bool recursive) {
  const OpenApi api(document);
  const Explainer explainer(api);
  COX_ASSIGN_OR_RETURN(const json::Value* const field, find_field(api, kind, path));
  std::string out = kind.group.empty() ? "" : "GROUP:      " + kind.group + "\n";
  out += "KIND:       " + kind.kind + "\nVERSION:    " + kind.version + "\n\n";
  if (!path.empty()) {
    out += "FIELD: " + path.back() + " <" + explainer.type_of(*field) + ">\n";
    const std::vector<std::string> values = Explainer::enum_of(*field);
    out += (values.empty() ? "" : "ENUM:\n    " + join(values, "\n    ")) + "\n\n";
  }
  const json::Value& inner = api.element(*field);
  std::string description;
  for (const json::Value* part : {field, &inner == field ? nullptr : &inner})
    if (part != nullptr && !part->get_string("description").empty())
      description += part->get_string("description") + "\n";
  out += "DESCRIPTION:\n" + Explainer::wrap(description.empty() ? "<empty>" : description);
  std::string fields;
  explainer.list_fields(inner, recursive, {}, fields);
  return out + (fields.empty() ? "" : "FIELDS:\n" + fields) + "\n";
}

}  // namespace coxswain::cli
