// Which fields a kustomization may have. Each field is given by an example of its type.
#include "cli/kustomize/steps.h"
#include "libs/common/base/strings.h"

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
                "fields": ["@fieldSpec"]}],
    "images": ["@image"],
    "replicas": [{"name": "", "count": 0}],
    "configMapGenerator": ["@generator"], "secretGenerator": ["@generator"], "generatorOptions": "@generatorOptions",
    "patches": ["@patch"], "patchesJson6902": ["@patch"], "patchesStrategicMerge": [""],
    "replacements": ["@replacement"],
    "configurations": [""], "transformers": [""], "vars": ["@variable"],
    "helmCharts": ["@chart"], "helmGlobals": {"chartHome": "", "configHome": ""},
    "sortOptions": {"order": ""}},
  "chart": {"name": "", "version": "", "repo": "", "releaseName": "", "namespace": "", "nameTemplate": "",
            "valuesFile": "", "additionalValuesFiles": [""], "valuesInline": {"*": null}, "valuesMerge": "",
            "apiVersions": [""], "kubeVersion": "", "includeCRDs": true, "skipHooks": true, "skipTests": true,
            "debug": true, "devel": true},
  "image": {"name": "", "newName": "", "newTag": "", "tagSuffix": "", "digest": ""},
  "fieldSpec": {"apiVersion": "", "group": "", "version": "", "kind": "", "path": "", "create": true},
  "configuration": {
    "namePrefix": ["@fieldSpec"], "nameSuffix": ["@fieldSpec"], "namespace": ["@fieldSpec"], "commonLabels": ["@fieldSpec"],
    "labels": ["@fieldSpec"], "templateLabels": ["@fieldSpec"], "commonAnnotations": ["@fieldSpec"],
    "varReference": ["@fieldSpec"], "images": ["@fieldSpec"], "replicas": ["@fieldSpec"],
    "nameReference": [{"group": "", "version": "", "kind": "", "fieldSpecs": ["@fieldSpec"]}]},
  "variable": {"name": "", "fieldref": {"fieldPath": ""},
               "objref": {"apiVersion": "", "group": "", "version": "", "kind": "", "name": "", "namespace": ""}},
  "LabelTransformer": {"labels": {"*": ""}, "fieldSpecs": ["@fieldSpec"]},
  "AnnotationsTransformer": {"annotations": {"*": ""}, "fieldSpecs": ["@fieldSpec"]},
  "ImageTagTransformer": {"imageTag": "@image", "fieldSpecs": ["@fieldSpec"]},
  "PatchTransformer": "@patch",
  "PatchJson6902Transformer": {"path": "", "jsonOp": "", "target": "@target"},
  "PatchStrategicMergeTransformer": {"paths": [""], "patches": ""},
  "ReplacementTransformer": {"replacements": ["@replacement"]},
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
    "helmChartInflationGenerator generators validators crds openapi buildMetadata "
    "imageTags legacySortOptions encoding";

const Value& example_of(std::string_view name) {
  static const Value kAll = *json::parse(kExamples);
  return *kAll.find(name);
}

// kustomize ignores the case of field names, and `objRef` and `fieldpath` are common. This corrects them.
void correct_case(Value& value, const Value& example) {
  if (example.is_string() && !example.as_string().empty())
    return correct_case(value, example_of(example.as_string().substr(1)));
  if (value.is_array() && example.is_array())
    for (Value& item : value.as_array()) correct_case(item, example.as_array()[0]);
  if (!value.is_object() || !example.is_object() || example.find("*") != nullptr) return;
  Value corrected = Value::object();
  for (auto& [key, member] : value.as_object()) {
    const auto known = std::ranges::find_if(example.as_object(),
                                            [&](const json::Member& m) { return iequals(m.first, key); });
    const bool is_known = known != example.as_object().end();
    if (is_known) correct_case(member, known->second);
    corrected.set(is_known ? known->first : key, std::move(member));
  }
  value = std::move(corrected);
}

bool is_path_of_spec(const std::string& path) {
  return path.find_first_not_of("/ ") != path.npos && path.size() <= 1'000 &&
         std::ranges::count(path, '/') <= 30;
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
  if (&example == &example_of("fieldSpec") && !is_path_of_spec(value.get_string("path")))
    return wrong(path + " needs a path of 1 to 30 names, with at most 1,000 characters");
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

Result<void> check_fields(Value& fields) {
  correct_case(fields, example_of("kustomization"));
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

Result<void> check_form(Value& value, const std::string& example) {
  correct_case(value, example_of(example));
  return check(value, example_of(example), example);
}

}  // namespace coxswain::cli::kustomize
