// last-command: the objects that the caller's last run of kubectl or coxctl has written (decision 0126).
#include <algorithm>
#include <ranges>

#include "libs/common/base/strings.h"
#include "libs/registry/history/author.h"
#include "libs/registry/insight/own_changes.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostObjects = 1'000;
// The search ends at a longer pause between two writes. `apply` waits at most 30 s for a new kind.
constexpr std::int64_t kLongestPauseMs = 60'000;

struct Written {
  archive::Change first, last;
  bool has_creation = false;
};

std::string_view type_of(const Written& one) {
  if (one.first.before == nullptr) return "created";
  if (one.has_creation) return "replaced";
  return is_by_deletion(one.last) ? "deleted" : "updated";
}

// The api-server creates this object in the same write as its namespace.
bool is_default_account(std::string_view key) {
  return key.starts_with("/registry/core/serviceaccounts/") && key.ends_with("/default");
}

// Returns the writes of the last command, by key.
api::ApiResult<TextMap<Written>> writes_of_last_command(const Request& request, Past& past) {
  TextMap<Written> written;
  std::string command_id;
  store::Revision upto = INT64_MAX;
  for (std::int64_t since_ms = INT64_MIN;;) {
    COX_ASSIGN_OR_RETURN(const std::vector<archive::Change> write, own_write(request, past, upto, since_ms));
    if (request.reader.is_out_of_time() || (!write.empty() && written.size() >= kMostObjects)) {
      request.reader.note_cut();
      return written;
    }
    if (write.empty()) return written;
    const Author author = decode_author(write[0].author);
    if (upto == INT64_MAX) command_id = author.command_id;
    upto = write[0].revision - 1;
    if (author.command_id != command_id) continue;
    since_ms = write[0].unix_ms - kLongestPauseMs;
    // An evicted pod is replaced by its controller, and an undo changes no status.
    for (const archive::Change& change : write) {
      if (author.subresource == "eviction" || author.subresource == "status") break;
      Written& one = written.try_emplace(std::string(change.key()), Written{.last = change}).first->second;
      one.first = change;
      one.has_creation |= change.before == nullptr;
    }
    if (command_id.empty()) return written;
  }
}

// The command may have deleted the definition of the kind, too. Returns null unless the caller may read all
// objects of that kind.
json::Value reference_without_kind(Reader& reader, std::string_view key) {
  const std::vector<std::string> parts = split(key, '/');  // "", "registry", GROUP, PLURAL, [NAMESPACE,] NAME
  if (parts.size() < 5 || !reader.may({.verb = "list", .group = parts[2], .resource = parts[3]})) return {};
  json::Value reference =
      json::Value::object({{"resource", parts[3] + "." + parts[2]}, {"name", parts.back()}});
  if (parts.size() > 5) reference.set("namespace", parts[4]);
  return reference;
}

api::ApiResult<json::Value> answer_last_command(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  COX_RETURN_IF_ERROR(check_may_search(request));
  COX_ASSIGN_OR_RETURN(const TextMap<Written> written, writes_of_last_command(request, past));
  json::Array objects;
  std::size_t hidden = 0;
  for (const Written& one : written | std::views::values) {
    if (one.first.before == nullptr && (is_by_deletion(one.last) || is_default_account(one.first.key())))
      continue;
    const api::ApiResult<PastObject> object = object_of_own_change(request, past, one.first);
    const json::Value reference = object.ok() ? reference_to(*object->kind, object->ns, object->name)
                                              : reference_without_kind(request.reader, one.first.key());
    hidden += reference.is_null();
    if (reference.is_null()) continue;
    objects.push_back(json::Value::object({{"object", reference},
                                           {"type", type_of(one)},
                                           {"firstRevision", one.first.revision},
                                           {"lastRevision", one.last.revision}}));
  }
  std::ranges::stable_sort(objects, {}, [](const json::Value& one) { return one.get_int("firstRevision"); });
  json::Value answer = json::Value::object({{"objects", std::move(objects)}, {"hidden", hidden}});
  past.add_coverage(answer);
  return answer;
}

}  // namespace

Endpoint make_last_command() {
  return {.name = "last-command",
          .help = "Lists the objects that the caller's last run of kubectl or coxctl has written.",
          .parameters = {text_parameter("namespace", "Considers only the writes in this namespace.")},
          .answer = answer_last_command,
          .reads_history = true};
}

}  // namespace coxswain::registry::insight
