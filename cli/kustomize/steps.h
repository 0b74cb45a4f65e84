// The steps that turn the resources of a kustomization into its result. build.cc has their order.
#pragma once

#include "cli/kustomize/kustomize.h"
#include "cli/kustomize/resource.h"

namespace coxswain::cli::kustomize {

struct Kustomization {
  Value fields;  // checked by check_fields()
  // The further fields that the steps change: the lists of all `configurations` of this kustomization and its
  // bases.
  Value configuration;
  std::function<Result<std::string>(const std::string& path)> read;
  // Must be called for each value that a step copies into an object. It fails when the result has grown too
  // much.
  std::function<Result<void>(const Value& copied)> pay_for;
};

// fields.cc: refuses fields that are unknown, not built, or of the wrong type. It corrects the case of their
// names.
Result<void> check_fields(Value& fields);
// `example` names the expected form in fields.cc, such as "replacement".
Result<void> check_form(Value& value, const std::string& example);

// generators.cc
Result<void> generate(const Kustomization& k, Resources& resources);
void add_hashes(Resources& resources);

// helm.cc: returns the YAML of one entry of `helmCharts`. A chart that is not in the folder is downloaded
// into it.
Result<std::string> render_chart(const Kustomization& k, Value chart, const std::string& folder,
                                 const Files& files);

// patches.cc
Result<void> apply_strategic_merge_patches(const Kustomization& k, Resources& resources);
Result<void> apply_patches(const Kustomization& k, Resources& resources);
Result<void> apply_json_patches(const Kustomization& k, Resources& resources);

// transformers.cc
Result<void> set_namespace(const Kustomization& k, Resources& resources);
Result<void> extend_names(const Kustomization& k, Resources& resources);
Result<void> add_labels_and_annotations(const Kustomization& k, Resources& resources);
Result<void> add_pairs_at(const Kustomization& k, const Value* pairs, const json::Array& specs,
                          Resources& resources);
Result<void> set_replicas(const Kustomization& k, Resources& resources);
Result<void> set_images(const Kustomization& k, Resources& resources);

// replacements.cc
Result<void> apply_replacements(const Kustomization& k, Resources& resources);
Result<Value> field_at(Value& object, const std::string& path);  // "spec.containers.[name=web].image"

// built_in.cc: runs an entry of `transformers`, which must be one of those that are built into kustomize.
Result<void> run_transformer(const Kustomization& k, const Value& transformer, Resources& resources);

// variables.cc: `vars`. A variable is tied to its object where it is declared, but gets its value at the very
// end.
Result<void> tie_variables(const Kustomization& k, Resources& resources);
Result<void> expand_variables(const Kustomization& k, const json::Array& variables, Resources& resources);

// references.cc: fields that name a renamed object get its new name.
Result<void> follow_renames(const Kustomization& k, Resources& resources);
const char* pod_spec_of(const std::string& kind);  // the path, for visit()

}  // namespace coxswain::cli::kustomize
