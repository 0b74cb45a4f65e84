// kubectl's ways to name objects: TYPE NAME..., TYPE/NAME..., TYPE,TYPE, categories, -f, -l, --all and so on.
//
//   .arguments = joined({selection_arguments(o->selection, kByName | kByFile | kByLabel), {own flags}})
//   auto selected = select_objects(global, o->selection);
//   if (!selected) return 1;
//   for (Item& item : selected->items) ... selected->api->raw(...) ...
//   return selected->code;
//
// For -A, set Command::all_namespaces. To change the objects, see change.h.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <list>
#include <optional>
#include <string>
#include <vector>

#include "cli/command.h"
#include "cli/objects.h"

namespace coxswain::cli {

struct Selection {
  std::vector<std::string> words;  // TYPE NAME... or TYPE/NAME...
  std::vector<std::string> files;
  bool recursive = false;
  std::string kustomization;  // -k; counts as a file
  std::string label_selector;
  std::string field_selector;
  bool all = false;    // a TYPE without a name means all its objects; for `get`, this is always so
  bool local = false;  // only the files are read, and there is no connection
  std::int64_t chunk_size = 500;
  bool ignore_not_found = false;  // has no flag here
  std::string implied_type;       // "nodes": the words are names of this type, and no other type is allowed
  bool has_all_flag = false;      // set by selection_arguments()
  std::string subresource;        // is read instead of a named object; has no flag here

  bool has_files() const { return !files.empty() || !kustomization.empty(); }
  bool has_selector() const { return !label_selector.empty() || !field_selector.empty(); }
};

enum SelectionFlags : unsigned {
  kByName = 1,      // the positional arguments
  kByFile = 2,      // -f, -R, -k
  kByLabel = 4,     // -l
  kByField = 8,     // --field-selector
  kByAll = 16,      // --all
  kLocalFlag = 32,  // --local
  kChunkFlag = 64,  // --chunk-size
};
std::vector<Argument> selection_arguments(Selection& selection, unsigned flags);
std::vector<Argument> joined(std::initializer_list<std::vector<Argument>> groups);

struct Item : ObjectReference {
  json::Value object;  // with apiVersion, kind and managedFields; see Want
  std::string source;  // the file that named it; else ""

  std::string path(std::string_view subresource = {}) const {
    return kind->info().path(ns, name, subresource);
  }
};

enum class Want : std::uint8_t {
  kLive,     // Item::object is the object on the server; with --local, that in the file
  kAsGiven,  // it is the object in the file or in a list, and null for a name on the command line
  kTargets,  // as kAsGiven, but nothing is listed: an item without a name stands for all objects of its kind
};

// With --local, `api` is null.
struct Selected : ObjectSession {
  std::vector<Item> items;
  bool is_single = false;  // the user has named exactly one object, so it is not printed as a List
  int code = 0;            // 1 when some objects are missing from `items`; their errors are printed
  std::list<ServedKind> local_kinds;
};

// Prints the error and returns nothing when the arguments are wrong: the command then ends with exit code 1.
std::optional<Selected> select_objects(const GlobalOptions& global, const Selection& selection,
                                       Want want = Want::kLive);
// For a command that needs objects, and has none. Says so, unless an error has already explained it.
// Returns 1.
int fail_without_objects(const Selected& selected, const std::string& command);

// The objects in the files, without those that -l does not match. Needs no server.
Result<std::vector<Manifest>> read_selected_files(const Selection& selection);

// Lists the objects of `target`, which has no name, in chunks, with the selectors of `selection`. `accept`
// and `query` ("includeObject=Object") go into each request. Returns the resourceVersion of the list.
api::ApiResult<std::string> list_chunks(client::ApiClient& api, const ObjectReference& target,
                                        const Selection& selection,
                                        const std::function<void(json::Value chunk)>& take,
                                        std::string_view accept = {}, const std::string& query = {});
// The items of such a chunk, each with apiVersion and kind.
std::vector<json::Value> items_of(const ServedKind& kind, json::Value chunk);

// The same as items. One without a name is left out, because its path would be that of the whole collection.
std::vector<Item> listed_items(const ServedKind& kind, json::Value chunk);

// Like fail(). If the object does not exist and a person reads the error, it also names a similar object, or
// the namespace that has it.
int fail_about(client::ApiClient& api, const ObjectReference& object, const api::Status& status);
// Only the second part of fail_about().
void suggest_other_object(client::ApiClient& api, const ObjectReference& object);
// On a terminal, says that the namespace does not exist, and names a similar one. Returns whether it has.
bool warn_if_namespace_is_missing(client::ApiClient& api, const std::string& ns);

}  // namespace coxswain::cli
