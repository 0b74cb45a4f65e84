// The steps that turn the resources of a kustomization into its result. build.cc has their order.
#pragma once

#include "cli/kustomize/resource.h"

namespace coxswain::cli::kustomize {

struct Kustomization {
  Value fields;  // checked by check_fields()
  std::function<Result<std::string>(const std::string& path)> read;
  // Must be called before a step copies a value into an object. It fails when the result has grown too much.
  std::function<Result<void>(const Value& copied)> pay_for;
};

// fields.cc: refuses fields that are unknown, not built, or of the wrong type.
Result<void> check_fields(const Value& fields);
Result<void> check_replacement(const Value& replacement);

// generators.cc
Result<void> generate(const Kustomization& k, Resources& resources);
void add_hashes(Resources& resources);

// patches.cc
Result<void> apply_strategic_merge_patches(const Kustomization& k, Resources& resources);
Result<void> apply_patches(const Kustomization& k, Resources& resources);
Result<void> apply_json_patches(const Kustomization& k, Resources& resources);

// transformers.cc
Result<void> set_namespace(const Kustomization& k, Resources& resources);
Result<void> extend_names(const Kustomization& k, Resources& resources);
Result<void> add_labels_and_annotations(const Kustomization& k, Resources& resources);
Result<void> set_replicas(const Kustomization& k, Resources& resources);
Result<void> set_images(const Kustomization& k, Resources& resources);

// replacements.cc
Result<void> apply_replacements(const Kustomization& k, Resources& resources);

// references.cc: fields that name a renamed object get its new name.
Result<void> follow_renames(Resources& resources);

}  // namespace coxswain::cli::kustomize
