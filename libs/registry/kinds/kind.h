// A kind that is built in: kinds/GROUP/KIND.cc defines one function `Kind GROUP_KIND()`. The build lists
// these files by their names, so a new kind needs only a new file and a block in api/openapi.yaml. KIND.rules
// beside it has the cases that test its rules, one line each.
#pragma once

#include <string_view>
#include <vector>

#include "libs/registry/catalogue/strategy.h"
#include "libs/registry/validation/validation.h"
#include "libs/registry/validation/warnings.h"

namespace coxswain::registry {

// How many members Strategy::default_object adds at most to a struct of a type.
struct DefaultMembers {
  std::string_view type;  // "io.k8s.api.core.v1.Container"
  int members = 0;
};

struct Kind {
  std::string_view group;  // as in apiVersion; "" is core
  std::string_view kind;
  Strategy strategy;
  // For structs in lists and maps. A client can send thousands of them as `{}`, so the server adds up how
  // much memory their defaults need before it fills them in. Each type is listed by only one kind. A test
  // finds missing types.
  std::vector<DefaultMembers> default_members = {};
  // Set only if the versions of a kind differ. Empty means all versions.
  std::string_view version = {};
};

// Most rules need only the object. validate<kCheck> adapts such a rule to Strategy::validate_create.
using CheckObject = void (*)(const json::Value& object, FieldErrors& errors);

template <CheckObject kCheck>
void validate(const Context&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  kCheck(object, errors);
}

}  // namespace coxswain::registry
