// The entries of `transformers` with `apiVersion: builtin`. Most are another way to write a field of a
// kustomization.
#include "cli/kustomize/steps.h"

namespace coxswain::cli::kustomize {
namespace {

constexpr char kKinds[] =
    "AnnotationsTransformer ImageTagTransformer LabelTransformer PatchTransformer PatchJson6902Transformer "
    "PatchStrategicMergeTransformer ReplacementTransformer";

Result<void> run_checked(const Kustomization& outer, const std::string& kind, Value settings,
                         Resources& resources) {
  Kustomization k{.read = outer.read, .pay_for = outer.pay_for};
  const json::Array& specs = json::list_at(settings, "fieldSpecs");
  if (is_one_of(kind, "LabelTransformer AnnotationsTransformer"))
    return add_pairs_at(k, json::object_at(settings, kind == "LabelTransformer" ? "labels" : "annotations"),
                        specs, resources);
  if (kind == "ImageTagTransformer") {
    k.configuration.set("images", specs);
    k.fields["images"].push_back(settings["imageTag"]);
    return set_images(k, resources);
  }
  if (kind == "PatchTransformer") {
    k.fields["patches"].push_back(std::move(settings));
    return apply_patches(k, resources);
  }
  if (kind == "PatchJson6902Transformer") {
    settings.set("patch", settings.get_string("jsonOp"));
    k.fields["patchesJson6902"].push_back(std::move(settings));
    return apply_json_patches(k, resources);
  }
  if (kind == "PatchStrategicMergeTransformer") {
    Value& patches = k.fields.set("patchesStrategicMerge", json::list_at(settings, "paths"));
    if (const std::string text = settings.get_string("patches"); !text.empty())
      patches.push_back(text + "\n");
    return apply_strategic_merge_patches(k, resources);
  }
  k.fields = std::move(settings);
  return apply_replacements(k, resources);
}

}  // namespace

Result<void> run_transformer(const Kustomization& k, const Value& transformer, Resources& resources) {
  const Id id = Id::of(transformer);
  if (transformer.get_string("apiVersion") != "builtin" || !is_one_of(id.kind, kKinds)) {
    return make_error(ErrorCode::kUnimplemented, "coxctl does not support the transformer " + id.kind +
                                                     ". Use: kustomize build FOLDER | coxctl ... -f -");
  }
  Value settings = transformer;
  for (const char* key : {"apiVersion", "kind", "metadata"}) settings.erase(key);
  Result<void> result = check_form(settings, id.kind);
  if (result.ok()) result = run_checked(k, id.kind, std::move(settings), resources);
  if (result.ok()) return {};
  return make_error(result.error().code, "the transformer \"" + id.name + "\": " + result.error().message);
}

}  // namespace coxswain::cli::kustomize
