// How a command changes objects: kubectl's flags --dry-run, --field-manager and so on, and the requests.
//
// A verb that edits objects needs only edit_objects():
//   return edit_objects(global, o->selection, o->change, o->output, [](Item& item) -> Result<std::string> {
//     member_at(item.object, {"spec"}).set("paused", true);
//     return std::string("paused");
//   });
// Other verbs use a Change:
//   auto change = Change::make(o->change, o->output);
//   if (!change.ok()) return fail(change.error());
//   return change->report(change->create(*session->api, item), "created");
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "cli/errors.h"
#include "cli/output.h"
#include "cli/selection.h"

namespace coxswain::cli {

struct ChangeOptions {
  // Set it to kubectl's name for the verb, such as "kubectl-label". Then the two programs count as one
  // manager (decision 0087).
  std::string field_manager = "kubectl";
  std::string dry_run = "none";
  std::string validate;  // "": the server's default; kValidateFlag makes it "strict"
  bool save_config = false;
  bool record = false;
  std::string subresource;
  std::string resource_version;  // for edit_objects(): the object must have this version
};

enum ChangeFlags : unsigned {
  kDryRunFlag = 1,
  kFieldManagerFlag = 2,
  kValidateFlag = 4,
  kSaveConfigFlag = 8,
  kSubresourceFlag = 16,
  kResourceVersionFlag = 32,
  kRecordFlag = 64,
};
std::vector<Argument> change_arguments(ChangeOptions& options,
                                       unsigned flags = kDryRunFlag | kFieldManagerFlag);

enum class DryRun : std::uint8_t { kNone, kClient, kServer };

// A write that is sent alone, or as a part of a transaction.
struct WriteRequest {
  std::string method, target;
  json::Value body;
  std::string content_type = "application/json";

  api::ApiResult<json::Value> send(client::ApiClient& api) const;
};

class Change {
 public:
  using Answer = api::ApiResult<json::Value>;
  // Checks the flags. Call it before anything is changed.
  static Result<Change> make(const ChangeOptions& options, const OutputOptions& output = {});

  DryRun dry_run() const { return dry_run_; }
  std::string dry_run_suffix() const;  // "", " (dry run)" or " (server dry run)"
  std::string query() const;           // "?fieldManager=...&fieldValidation=...&dryRun=All"
  Output& output() { return output_; }

  // These send `item.object` or a patch, and return the object that results. With --dry-run=client nothing is
  // sent. Errors name `item.source`. create() needs no `item.name`.
  Answer create(client::ApiClient& api, const Item& item) const;
  json::Value to_send(const Item& item) const;  // `item.object`, with the annotations that flags ask for
  Answer replace(client::ApiClient& api, const Item& item) const;
  // With --dry-run=client or without `api` (--local), the patch is applied to `item.object`.
  Answer patch(client::ApiClient* api, const Item& item, client::PatchType type,
               const json::Value& body) const;

  // These do nothing without --record. record() annotates `object`. record_after() is for a change that
  // cannot carry the annotation, and sends a patch of its own. It only warns if that patch fails.
  void record(json::Value& object) const;
  Answer record_after(client::ApiClient* api, const Item& item, Answer changed) const;

  // The requests that create() and patch() send.
  WriteRequest creation_of(const Item& item) const;
  WriteRequest patch_of(const Item& item, client::PatchType type, json::Value body) const;

  // Prints the error, or the object: "deployment.apps/web created (dry run)". Returns the exit code.
  int report(Answer answer, const std::string& operation);

  // Changes `item.object`, and returns the word for report(). It runs again after a conflict.
  using Edit = std::function<Result<std::string>(Item& item)>;
  // Edits a live object, sends the difference if there is one, and reports. Returns the exit code. No change
  // of another client is lost: a patch that replaces a list is sent with the object's resourceVersion.
  int edit(client::ApiClient* api, Item item, const Edit& edit);

 private:
  Change(ChangeOptions options, Output output) : options_(std::move(options)), output_(std::move(output)) {}

  ChangeOptions options_;
  Output output_;
  DryRun dry_run_ = DryRun::kNone;
  std::string validation_;
};

// Selects the objects, and calls Change::edit() for each. Returns the exit code.
int edit_objects(const GlobalOptions& global, Selection selection, const ChangeOptions& options,
                 const OutputOptions& output, const Change::Edit& edit);

// The object at this path. Whatever is missing on the way, or is not an object, becomes one. Unlike
// operator[], this is safe for documents from files and servers. Pure.
json::Value& member_at(json::Value& document, std::initializer_list<std::string_view> path);

}  // namespace coxswain::cli
