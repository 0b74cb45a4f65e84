#include "cli/explain/explain.h"

#include <algorithm>

#include "cli/explain/field_list.h"
#include "cli/terminal.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kWidth = 76;      // the width of a description, without its indentation
constexpr std::size_t kMostValues = 4;  // the most enum values shown in a list of fields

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
                   FieldList& out) const {
    if (std::ranges::contains(above, &schema)) return;
    above.push_back(&schema);
    const std::string indent(2 * above.size(), ' ');
    for (const auto& [name, property, is_required] : out.fields_of(schema, above.size())) {
      std::string lines =
          indent + name + "\t<" + type_of(*property) + ">" + (is_required ? " -required-" : "") + "\n";
      if (const std::vector<std::string> values = enum_of(*property, kMostValues); !values.empty())
        lines += indent + "enum: " + join(values, ", ") + "\n";
      if (!out.add(recursive ? lines : lines + describe(*property) + "\n")) return;
      if (recursive) list_fields(api_.element(*property), true, above, out);
    }
  }

  static std::vector<std::string> enum_of(const json::Value& schema, std::size_t most = SIZE_MAX) {
    std::vector<std::string> out;
    for (const json::Value& value : json::list_at(schema, "enum")) {
      if (out.size() == most) {
        out.emplace_back("....");
        break;
      }
      out.push_back(value.is_string() && !value.as_string().empty() ? value.as_string() : json::write(value));
    }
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
  FieldList list;
  explainer.list_fields(inner, recursive, {}, list);
  COX_ASSIGN_OR_RETURN(const std::string fields, list.text());
  return out + (fields.empty() ? "" : "FIELDS:\n" + fields) + "\n";
}

}  // namespace coxswain::cli
