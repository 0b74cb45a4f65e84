// Strips metadata.managedFields, which is a third of a pod and which no daemon needs, so that no cache holds
// it. An update without the list leaves the stored list unchanged.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::client {

// Removes every list of objects named "managedFields", at any depth, from the compact JSON of an answer. This
// is much cheaper than parsing them. The result is `text` itself or refers to `buffer`.
std::string_view without_managers(std::string_view text, std::string& buffer);

}  // namespace coxswain::client
