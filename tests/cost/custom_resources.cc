// Measures the cost of validating and serving a CustomResourceDefinition, and of applying its schema to
// objects.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "libs/api/apply/merge.h"
#include "libs/api/rules/json_path.h"
#include "libs/common/base/check.h"
#include "libs/common/json/members.h"
#include "libs/registry/custom/apply_schema.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/custom/pruning.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/kinds/apiextensions/version_rules.h"
#include "tests/cost/requests.h"

namespace coxswain::cost {
namespace {

using registry::CustomKind;
using registry::Definition;

// The texts here are written with single quotes.
json::Value parsed(std::string text) {
  std::replace(text.begin(), text.end(), '\'', '"');
  Result<json::Value> value = registry::parse_json(text);
  COX_CHECK(value.ok());
  return *std::move(value);
}

// Returns a definition with `versions` versions, whose field `a` has the schema `field`.
std::string definition_text(const std::string& field, std::size_t versions) {
  std::string text = "{'spec':{'group':'a.b','versions':[";
  for (std::size_t i = 0; i < versions; ++i) {
    text += (i == 0 ? "{'storage':true" : ",{'storage':false") + (",'name':'v" + number(i)) +
            "','schema':{'openAPIV3Schema':{'type':'object','properties':{'a':" + field + "}}}}";
  }
  return text + "]}}";
}

Element always(const std::string& text) {
  return [=](std::size_t) { return text; };
}
Element numbered(const std::string& head, const std::string& tail) {
  return [=](std::size_t i) { return head + number(i) + tail; };
}

// A definition is checked, and served if it is accepted. The store refuses definitions larger than
// kMostStored.
Row definition_row(std::string_view name, std::size_t versions, const std::string& head,
                   const Element& element, const std::string& tail) {
  constexpr std::size_t kMostStored = 1'500'000;
  return {name, [=](std::size_t bytes) {
            const std::string text = definition_text(fill(bytes / versions, head, element, tail), versions);
            return Work{text.size(), [text] {
                          const json::Value object = parsed(text);
                          api::StatusCauses causes;
                          registry::check_versions(json::list_at_path(object, {"spec", "versions"}), causes);
                          if (causes.empty() && text.size() < kMostStored)
                            (void)Definition(store::make_entry("d", "", 1, 1, 1), object);
                        }};
          }};
}

// Returns properties whose schemas repeat `link` nearly as deeply as an object may be nested. The innermost
// schemas differ, so no node is shared.
Element chains(const std::string& link, const std::string& of_leaf) {
  constexpr std::size_t kDepth = json::kMaxObjectDepth - 12;
  std::string head;
  for (std::size_t i = 0; i < kDepth; ++i) head += "{" + link;
  return [=](std::size_t i) {
    return "'p" + number(i) + "':" + head + "{" + of_leaf + "'required':['" + number(i) + "']}" +
           std::string(kDepth, '}');
  };
}

void add_definitions(std::vector<Row>& rows) {
  const std::string properties = "{'type':'object','properties':{";
  const auto add = [&](std::string_view name, const std::string& property) {
    rows.push_back(definition_row(name, 1, properties, numbered("'p", "':" + property), "}}"));
  };
  add("definition: properties", "{'type':'string'}");
  add("definition: wrong properties", "{'type':'text'}");
  add("definition: defaults", "{'type':'string','default':'a'}");
  add("definition: patterns", "{'type':'string','pattern':'a{1000}'}");
  const Element different = [](std::size_t i) {
    return "'p" + number(i) + "':{'type':'array','items':{'type':'object','required':['" + number(i) + "']}}";
  };
  rows.push_back(definition_row("definition: properties that all differ", 1, properties, different, "}}"));
  const auto add_chains = [&](std::string_view name, const std::string& link, const std::string& of_leaf) {
    rows.push_back(definition_row(name, 1, properties, chains(link, of_leaf), "}}"));
  };
  const std::string list = "'type':'array','items':", object = "'type':'object',";
  add_chains("definition: chains of items", list, object);
  add_chains("definition: chains of items without types", "'items':", "");
  add_chains("definition: chains of items with defaults", "'default':[]," + list, object);
  add_chains("definition: chains of items that end with a rule", list,
             object + "'x-kubernetes-validations':[{'rule':'true'}],");
  add_chains("definition: chains of negations", "'not':", "");
  rows.push_back(definition_row("definition: alternatives", 1, "{'type':'string','allOf':[",
                                always("{'minLength':1}"), "]}"));
  rows.push_back(definition_row("definition: keys of a list", 1,
                                "{'type':'array','items':{'type':'object'},'x-kubernetes-list-type':'map',"
                                "'x-kubernetes-list-map-keys':[",
                                numbered("'k", "'"), "]}"));
  const std::string rules = "{'type':'integer','x-kubernetes-validations':[";
  rows.push_back(definition_row("definition: rules", 1, rules, numbered("{'rule':'self != 1", "'}"), "]}"));
  rows.push_back(
      definition_row("definition: wrong rules", 1, rules, numbered("{'rule':'self.a", "'}"), "]}"));
  rows.push_back(definition_row("definition: rules of 100 versions", 100, rules,
                                numbered("{'rule':'self != 1", "'}"), "]}"));
}

// An update of an object whose field `a` has the schema `field`, with the steps that depend on the schema.
Row object_row(std::string_view name, const std::string& field, const std::string& head,
               const Element& before, const Element& after, const std::string& tail) {
  return {name, [=](std::size_t bytes) {
            const json::Value given = parsed(definition_text(field, 1));
            const auto definition = std::make_shared<const Definition>(
                store::make_entry("d", json::write(given), 1, 1, 1), given);
            definition->compile();
            const std::string stored = fill(bytes / 2, "{'a':" + head, before, tail + "}");
            const std::string sent = fill(bytes / 2, "{'a':" + head, after, tail + "}");
            return Work{stored.size() + sent.size(), [=] {
                          const CustomKind& kind = definition->storage_version();
                          const json::Value old = parsed(stored);
                          json::Value object = kind.stored_form(parsed(sent));
                          api::StatusCauses causes;
                          std::vector<std::string> warnings;
                          kind.check(&old, object, false, causes, warnings);
                          (void)api::find_json_path("..k", object, 100'000);
                          const auto schema = registry::custom::apply_schema(kind.schema());
                          if (api::apply::check_configuration(schema, old).ok())
                            api::apply::merge(schema, old, object);
                        }};
          }};
}

void add_objects(std::vector<Row>& rows) {
  const auto add_list = [&](std::string_view name, const std::string& settings, const std::string& head,
                            const std::string& tail) {
    const Element reversed = [=](std::size_t i) { return head + number(800'000 - i) + tail; };
    rows.push_back(
        object_row(name, "{'type':'array'," + settings + "}", "[", numbered(head, tail), reversed, "]"));
  };
  const std::string item = "'items':{'type':'object','properties':{'k':{'type':'string'}";
  add_list("custom object: unknown fields", item + "}}", "{'unknown':'", "'}");
  add_list("custom object: defaults",
           item + ",'d':{'type':'string','default':'" + std::string(1000, 'x') + "'}}}", "{'k':'", "'}");
  add_list("custom object: a set", "'x-kubernetes-list-type':'set','items':{'type':'string'}", "'", "'");
  add_list("custom object: a list with keys",
           "'x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k']," + item + "}}", "{'k':'",
           "'}");
  add_list("custom object: wrong values", "'items':{'type':'string','format':'uri','pattern':'^a'}", "'",
           "'");
  add_list("custom object: a rule for each item",
           "'items':{'type':'string','x-kubernetes-validations':[{'rule':'self.size() < 3'}]}", "'", "'");
  add_list("custom object: a rule over all items",
           "'items':{'type':'string'},'x-kubernetes-validations':[{'rule':'self.map(a, a + a).size() > 0'}]",
           "'", "'");
  // The stored item has one long text. The update has many short items with the key of that item.
  rows.push_back(
      object_row("custom object: duplicates of a large item",
                 "{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k']," + item +
                     ",'s':{'type':'array','x-kubernetes-list-type':'set','items':{'type':'string'}}}}}",
                 "[{'k':'a','s':['", always("x"), always("','a','a']},{'k':'a','s':['"), "']}]"));
  rows.push_back(object_row("custom object: a map",
                            "{'type':'object','additionalProperties':{'type':'string'}}", "{",
                            numbered("'k", "':'v'"), numbered("'k", "':'w'"), "}"));
}

}  // namespace

std::vector<Row> custom_resource_rows() {
  std::vector<Row> rows;
  add_definitions(rows);
  add_objects(rows);
  return rows;
}

}  // namespace coxswain::cost
