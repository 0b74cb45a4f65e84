// Applies single objects, on the client or on the server. `apply`, `diff -f` and `apply --what-if` share
// this, so that the last two show what the first one does.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/apply_patch.h"
#include "cli/removal.h"

namespace coxswain::cli {

struct ApplyOptions {
  Selection selection;
  ChangeOptions change{.field_manager = ""};  // "": that of kubectl
  OutputOptions output;
  RemovalOptions removal{.wait = false};
  bool server_side = false;
  bool force_conflicts = false;
  bool overwrite = true;
  bool openapi_patch = true;  // has no effect
  bool force = false;
  bool prune = false;
  std::vector<std::string> prune_allowlist;
  std::string set;
  std::string applyset;         // complete_apply_options() moves it to `set`
  std::string atomic = "auto";  // or "always" or "never"
  std::vector<std::string> prune_namespaces;
  bool what_if = false;
  bool is_diff = false;  // the annotation last-applied-configuration is left as it is
};

// The flags that `apply` and `diff` have in common.
std::vector<Argument> apply_arguments(ApplyOptions& options);
// Checks these flags, and chooses the field manager.
Result<void> complete_apply_options(ApplyOptions& options);

struct Applied {
  json::Value before;  // null if the object is new, or if a plain server-side apply has not read it
  json::Value after;
  std::string operation;  // "created", "configured", "unchanged" or "serverside-applied"
};

struct TypedPatch {
  json::Value body;  // null: there is nothing to change
  client::PatchType type = client::PatchType::kMerge;
};

// An apply that is not sent yet. Its result has no `after`, unless there is nothing to send.
struct PreparedApply {
  Applied applied;
  std::optional<WriteRequest> request;
};

class Applier {
 public:
  // Reads the files into `items`. Prints the error and returns null if there are none, or no server.
  static std::unique_ptr<Applier> open(const GlobalOptions& global, const ApplyOptions& options);
  Applier(ObjectSession connected, const ApplyOptions& given);

  // `change` says whether this is a dry run. After a conflict it tries again, unless the file has a
  // resourceVersion.
  api::ApiResult<Applied> apply(const Item& item, const Change& change);
  // Reads the object, and makes the request that apply() would send first.
  api::ApiResult<PreparedApply> prepare(const Item& item, const Change& change);
  // The error of an apply, with its file or with advice.
  api::Status apply_error(api::Status error, const Item& item, const WriteRequest& request) const;
  const Change& dry_run() const { return dry_run_; }  // on the server
  client::ApiClient& api() const { return *session.api; }

  ObjectSession session;
  const ApplyOptions& options;
  std::vector<Item> items;
  int code = 0;  // 1 if objects of the files are missing from `items`; their errors are printed

 private:
  api::ApiResult<TypedPatch> patch_for(const Item& item, const json::Value& live);
  WriteRequest server_side_request(const Item& item, const Change& change) const;
  api::ApiResult<Applied> patch_live(const Item& item, json::Value live, const Change& change);
  api::ApiResult<Applied> apply_on_server(const Item& item, const Change& change);
  api::ApiResult<Applied> create_again(const Item& item, json::Value live, const Change& change);

  OpenApiDocuments documents_;
  Change dry_run_;
};

// The three-way patch for a kind: `make` gets the shape that the server's schema describes.
api::ApiResult<TypedPatch> patch_for_kind(OpenApiDocuments& documents, const ServedKind& kind,
                                          const std::function<json::Value(const Shape&)>& make);

// The object in the annotation last-applied-configuration, or null. Pure.
json::Value last_applied_of(const json::Value& live);

}  // namespace coxswain::cli
