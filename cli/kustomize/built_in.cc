// The entries of `transformers` with `apiVersion: builtin`. Most are another way to write a field of a
// kustomization.
#include "cli/kustomize/steps.h"

namespace coxswain::cli::kustomize {
namespace {

// Each function gets a kustomization without fields, and the checked settings of its transformer.
Result<void> add_labels(Kustomization& k, Value& settings, Resources& resources) {
  return add_pairs_at(k, json::object_at(settings, "labels"), json::list_at(settings, "fieldSpecs"),
                      resources);
}

Result<void> add_annotations(Kustomization& k, Value& settings, Resources& resources) {
  return add_pairs_at(k, json::object_at(settings, "annotations"), json::list_at(settings, "fieldSpecs"),
                      resources);
}

Result<void> change_image(Kustomization& k, Value& settings, Resources& resources) {
  k.configuration.set("images", json::list_at(settings, "fieldSpecs"));
  k.fields["images"].push_back(settings["imageTag"]);
  return set_images(k, resources);
}

Result<void> patch(Kustomization& k, Value& settings, Resources& resources) {
  k.fields["patches"].push_back(std::move(settings));
  return apply_patches(k, resources);
}

Result<void> patch_json(Kustomization& k, Value& settings, Resources& resources) {
  settings.set("patch", settings.get_string("jsonOp"));
  k.fields["patchesJson6902"].push_back(std::move(settings));
  return apply_json_patches(k, resources);
}

Result<void> patch_strategically(Kustomization& k, Value& settings, Resources& resources) {
  Value& patches = k.fields.set("patchesStrategicMerge", json::list_at(settings, "paths"));
  if (const std::string text = settings.get_string("patches"); !text.empty()) patches.push_back(text + "\n");
  if (patches.as_array().empty()) return wrong("give `paths` or `patches`");
  return apply_strategic_merge_patches(k, resources);
}

Result<void> copy_fields(Kustomization& k, Value& settings, Resources& resources) {
  k.fields = std::move(settings);
  return apply_replacements(k, resources);
}

struct BuiltIn {
  std::string_view kind;  // fields.cc has its settings under this name
  Result<void> (*run)(Kustomization&, Value&, Resources&);
};

constexpr BuiltIn kBuiltIn[] = {
    {"LabelTransformer", add_labels},         {"AnnotationsTransformer", add_annotations},
    {"ImageTagTransformer", change_image},    {"PatchTransformer", patch},
    {"PatchJson6902Transformer", patch_json}, {"PatchStrategicMergeTransformer", patch_strategically},
    {"ReplacementTransformer", copy_fields}};

}  // namespace

Result<void> run_transformer(const Kustomization& k, const Value& transformer, Resources& resources) {
  const Id id = Id::of(transformer);
  const auto known = std::ranges::find(kBuiltIn, id.kind, &BuiltIn::kind);
  if (transformer.get_string("apiVersion") != "builtin" || known == std::end(kBuiltIn)) {
    return make_error(ErrorCode::kUnimplemented, "coxctl does not support the transformer " + id.kind +
                                                     ". Use: kustomize build FOLDER | coxctl ... -f -");
  }
  Value settings = transformer;
  for (const char* key : {"apiVersion", "kind", "metadata"}) settings.erase(key);
  Result<void> result = check_form(settings, id.kind);
  Kustomization empty{.read = k.read, .pay_for = k.pay_for};
  if (result.ok()) result = known->run(empty, settings, resources);
  if (result.ok()) return {};
  return make_error(result.error().code, "the transformer \"" + id.name + "\": " + result.error().message);
}

}  // namespace coxswain::cli::kustomize
