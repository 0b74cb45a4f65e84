// Which fields a kustomization may have. Each field is given by an example of its type.
#include "cli/kustomize/steps.h"

namespace coxswain::cli::kustomize {
namespace {

// "*" stands for any key, null for any value, and "@name" for the example of this name.
constexpr char kExamples[] = R"({
  "kustomization": {
    "apiVersion": "", "kind": "", "metadata": null,
    "resources": [""], "bases": [""], "components": [""],
    "namespace": "", "namePrefix": "", "nameSuffix": "",
    "commonLabels": {"*": ""}, "commonAnnotations": {"*": ""},
    "labels": [{"pairs": {"*": ""}, "includeSelectors": true, "includeTemplates": true,
                "fields": [{"group": "", "version": "", "kind": "", "path": "", "create": true}]}],
    "images": [{"name": "", "newName": "", "newTag": "", "tagSuffix": "", "digest": ""}],
    "replicas": [{"name": "", "count": 0}],
    "configMapGenerator": ["@generator"], "secretGenerator": ["@generator"], "generatorOptions": "@generatorOptions",
    "patches": ["@patch"], "patchesJson6902": ["@patch"], "patchesStrategicMerge": [""],
    "replacements": ["@replacement"],
    "sortOptions": {"order": ""}},
  "generator": {"name": "", "namespace": "", "behavior": "", "type": "", "literals": [""], "files": [""], "envs": [""],
                "env": "", "options": "@generatorOptions"},
  "generatorOptions": {"labels": {"*": ""}, "annotations": {"*": ""}, "disableNameSuffixHash": true, "immutable": true},
  "patch": {"path": "", "patch": "", "target": "@target", "options": {"allowNameChange": true, "allowKindChange": true}},
  "target": {"group": "", "version": "", "kind": "", "name": "", "namespace": "", "labelSelector": "",
             "annotationSelector": ""},
  "replacement": {
    "path": "", "sourceValue": "",
    "source": {"group": "", "version": "", "kind": "", "name": "", "namespace": "", "fieldPath": "", "options": "@part"},
    "targets": [{"select": "@target", "reject": ["@target"], "fieldPaths": [""], "options": "@part"}]},
  "part": {"delimiter": "", "index": 0, "create": true}
})";

constexpr char kNotBuilt[] =
    "helmCharts helmGlobals helmChartInflationGenerator generators transformers validators configurations "
    "crds "
    "openapi vars buildMetadata imageTags legacySortOptions encoding";

const Value& example_of(std::string_view name) {
  static const Value kAll = *json::parse(kExamples);
  return *kAll.find(name);
}

Result<void> check(const Value& value, const Value& example, const std::string& path) {
  if (value.is_null() || example.is_null()) return {};
  if (example.is_string() && !example.as_string().empty())
    return check(value, example_of(example.as_string().substr(1)), path);
  if (value.type() != example.type()) {
    return wrong((path.empty() ? "the file" : path) + " must be of the type " +
                 json::to_string(example.type()) + (example.is_string() ? ": put the value in quotes" : ""));
  }
  for (std::size_t i = 0; value.is_array() && i < value.as_array().size(); ++i) {
    const std::string item = path + "[" + std::to_string(i) + "]";
    if (value.as_array()[i].is_null()) return wrong(item + " is empty: remove it");
    COX_RETURN_IF_ERROR(check(value.as_array()[i], example.as_array()[0], item));
  }
  if (!value.is_object()) return {};
  for (const auto& [key, member] : value.as_object()) {
    const std::string field = path.empty() ? key : path + "." + key;
    if (const Value* known = example.find(example.find("*") != nullptr ? "*" : key)) {
      COX_RETURN_IF_ERROR(check(member, *known, field));
    } else if (!is_one_of(key, kNotBuilt)) {
      return wrong("unknown field \"" + field + "\": check its spelling and its indentation");
    } else if (!member.is_null() && !(member == Value::array())) {
      return make_error(ErrorCode::kUnimplemented, "coxctl does not support the field \"" + field +
                                                       "\". Use: kustomize build FOLDER | coxctl ... -f -");
    }
  }
  return {};
}

}  // namespace

Result<void> check_fields(const Value& fields) {
  COX_RETURN_IF_ERROR(check(fields, example_of("kustomization"), ""));
  if (fields.is_null()) return wrong("the file is empty: add `resources:`");
  const std::string kind = fields.get_string("kind", "Kustomization");
  if (!is_one_of(kind, "Kustomization Component")) return wrong("kind must be Kustomization or Component");
  const std::string version =
      kind == "Component" ? "kustomize.config.k8s.io/v1alpha1" : "kustomize.config.k8s.io/v1beta1";
  if (fields.get_string("apiVersion", version) != version)
    return wrong("the apiVersion of a " + kind + " must be " + version);
  if (json::object_at(fields, "sortOptions") != nullptr &&
      !is_one_of(fields.get_string_path({"sortOptions", "order"}), "legacy fifo"))
    return wrong("sortOptions.order must be legacy or fifo");
  return {};
}

Result<void> check_replacement(const Value& replacement) {
  return check(replacement, example_of("replacement"), "replacement");
}

}  // namespace coxswain::cli::kustomize
