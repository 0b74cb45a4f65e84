#include "cli/explain/explain_v2.h"

#include <algorithm>

#include "cli/explain/field_list.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kIndent = 5;      // of descriptions
constexpr std::size_t kTextWidth = 75;  // without the indentation

std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> words;
  constexpr std::string_view kSpaces = " \t\r";
  for (std::size_t at = text.find_first_not_of(kSpaces); at != text.npos;) {
    const std::size_t end = text.find_first_of(kSpaces, at);
    words.push_back(text.substr(at, end - at));
    at = text.find_first_not_of(kSpaces, end);
  }
  return words;
}

// Whether a line begins like "- text", "* text" or "1. text".
bool is_list_item(const std::vector<std::string_view>& words) {
  if (words.size() < 2) return false;
  std::string_view mark = words[0];
  if (mark == "-" || mark == "*") return true;
  if (mark.ends_with('.')) mark.remove_suffix(1);
  return !mark.empty() && mark.find_first_not_of("0123456789") == mark.npos;
}

// Joins the lines of a description, and breaks them again. Indented lines and the items of lists stay apart.
std::string refill(const std::string& description) {
  std::string out, line;
  const auto add = [&](const std::string& text) {
    out += (text.empty() ? "" : std::string(kIndent, ' ') + text) + "\n";
  };
  const auto end_line = [&] {
    if (!line.empty()) add(std::exchange(line, ""));
  };
  for (const std::string& source : split(description, '\n')) {
    const std::vector<std::string_view> words = words_of(source);
    const bool is_kept = source.starts_with("    "), is_gap = words.empty() && !out.empty();
    if (is_kept || words.empty() || line.ends_with(':') || is_list_item(words)) end_line();
    if (is_kept || is_gap) {
      add(is_kept ? source : "");
      continue;
    }
    for (const std::string_view word : words) {
      if (line.size() + 1 + word.size() > kTextWidth) end_line();
      line.append(line.empty() ? "" : " ").append(word);
    }
  }
  end_line();
  return out;
}

bool has_fields(const json::Value& schema) { return schema.find("properties") != nullptr; }

// A map without a schema for its values counts as a map, too.
bool is_map(const json::Value& schema) {
  return schema.get_string("type") == "object" && !has_fields(schema);
}

class ExplainerV2 {
 public:
  explicit ExplainerV2(const OpenApi& api) : api_(api) {}

  std::string type_of(const json::Value& field) const {
    std::string type;
    for (const json::Value* schema : api_.layers(field)) {
      if (has_fields(*schema)) return type + "Object";
      const std::string own = schema->get_string("type");
      type += own == "array" ? "[]" : own == "object" ? "map[string]" : own;
    }
    return type;
  }

  // The descriptions of a field, of its items and of their type.
  std::string describe(const json::Value& field) const {
    std::vector<const json::Value*> layers = api_.layers(field);
    if (is_map(*layers.back())) layers.push_back(layers.back());  // kubectl prints this one twice
    std::string out;
    for (std::size_t i = 0; i < layers.size(); ++i)
      if (const std::string text = layers[i]->get_string("description"); !text.empty())
        out += (i == 0 ? "" : "\n") + refill(text);
    return "DESCRIPTION:\n" + (out.empty() ? refill("<empty>") : out);
  }

  void list_fields(const json::Value& schema, FieldList& out) const {
    for (const auto& [name, field, is_required] : out.fields_of(schema, 1)) {
      if (!out.add("   " + name + "\t<" + type_of(*field) + ">" + (is_required ? " -required-" : "") + "\n" +
                   refill(field->get_string("description")) + "\n"))
        return;
    }
  }

  // `open` has the schemas of the enclosing fields. A schema that contains itself ends there.
  void list_all_fields(const json::Value& schema, std::vector<const json::Value*> open,
                       FieldList& out) const {
    const std::size_t depth = open.size() + 1;
    for (const FieldList::Field& field : out.fields_of(schema, depth)) {
      if (!out.add(std::string(3 * depth, ' ') + field.name + "\t<" + type_of(*field.schema) + ">\n")) return;
      const json::Value& inner = api_.element(*field.schema);
      if (std::ranges::contains(open, &inner)) continue;
      open.push_back(&inner);
      list_all_fields(inner, open, out);
      open.pop_back();
    }
  }

 private:
  const OpenApi& api_;
};

}  // namespace

Result<std::string> explain_v2(const json::Value& document, const ServedKind& kind,
                               const std::vector<std::string>& path, bool recursive) {
  const OpenApi api(document);
  const ExplainerV2 explainer(api);
  COX_ASSIGN_OR_RETURN(const json::Value* const field, find_field(api, kind, path));
  const json::Value& inner = api.element(*field);
  std::string out = "KIND:     " + kind.kind + "\nVERSION:  " + kind.info().api_version() + "\n\n";
  const bool has_type = has_fields(inner) || (!inner.get_string("type").empty() && !is_map(inner));
  if (!path.empty() && has_type)
    out += (has_fields(inner) ? "RESOURCE: " : "FIELD:    ") + path.back() + " <" +
           explainer.type_of(*field) + ">\n\n";
  out += explainer.describe(*field);
  if (!has_fields(inner)) return out;
  FieldList list;
  if (recursive)
    explainer.list_all_fields(inner, {}, list);
  else
    explainer.list_fields(inner, list);
  COX_ASSIGN_OR_RETURN(const std::string fields, list.text());
  return out + "\nFIELDS:\n" + fields;
}

}  // namespace coxswain::cli
