// Asks the conversion webhook of a custom kind for objects in another version. No thread waits for it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "libs/registry/backends/webhook_caller.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Whether the request can use this entry only after convert_entries().
bool needs_conversion(const Call& call, const store::Entry& entry);

// Replaces the entries that need conversion with entries in the version of the request, which are not stored.
// Null entries stay null. `done` runs as described at go_on_in_turn().
using EntriesDone = std::function<void(api::ApiResult<std::vector<store::EntryPtr>>)>;
void convert_entries(const CallPtr& call, std::vector<store::EntryPtr> entries, EntriesDone done);

// A stored object in the version that it was written in, as the webhook gets it.
json::Value as_written(const CustomKind& kind, json::Value stored);

// Sends a ConversionReview. `done` runs exactly once, on any thread, and must not take long. What is `kept`
// counts against the user's memory budget until `hold` is reset.
void send_conversion_review(const Call& call, std::string review, KeptOfReview kept,
                            std::shared_ptr<void>& hold, std::function<void(Result<json::Value>)> done);

}  // namespace coxswain::registry
