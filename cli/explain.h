// Describes the fields of a kind from the OpenAPI document (version 3) of its API group, as `kubectl explain`
// does. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/openapi.h"

namespace coxswain::cli {

// `path` names a field, for example {"spec", "containers"}; without one, the kind itself is described.
// `recursive`: the names and types of all fields below it, without their descriptions.
Result<std::string> explain(const json::Value& document, const ServedKind& kind,
                            const std::vector<std::string>& path, bool recursive);

// The parts that explain_v2() needs, too.
Result<const json::Value*> find_field(const OpenApi& api, const ServedKind& kind,
                                      const std::vector<std::string>& path);
std::vector<std::pair<std::string, const json::Value*>> sorted_fields(const json::Value& schema);
bool is_required(const json::Value& schema, const std::string& name);
// Whether a recursive list goes one level deeper. Schemas that refer to each other can describe billions of
// fields.
bool may_list_below(std::size_t depth, const std::string& text_so_far);

}  // namespace coxswain::cli
