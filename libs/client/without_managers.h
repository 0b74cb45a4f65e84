// No daemon needs to know who owns the fields of an object, and metadata.managedFields is a third of a pod.
// So it gets into no cache. An update without the list leaves it as it is.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::client {

// The compact JSON of an answer without these lists, which is much cheaper than to parse them. The result is
// `text` itself or refers to `buffer`.
std::string_view without_managers(std::string_view text, std::string& buffer);

}  // namespace coxswain::client
