#include "cli/deletion_preview.h"

#include <algorithm>

#include "cli/insight.h"
#include "cli/printer.h"
#include "cli/question.h"
#include "cli/terminal.h"
#include "libs/common/base/shell_word.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

api::ApiResult<json::Value> ask_for_preview(const Session& session, const Item& item,
                                            const std::string& propagation) {
  const std::string kind = item.kind->plural + "." + item.kind->group;
  return ask_insight(
      session, "deletion-preview",
      {{"kind", kind}, {"namespace", item.ns}, {"name", item.name}, {"propagation", propagation}});
}

std::string counted_objects(std::int64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

// The cluster has no previews, the object is gone, or the user may not read it. Any other error says nothing
// about what the deletion would destroy.
bool has_no_preview(const api::Status& error) { return error.code == 403 || error.code == 404; }

bool loses_data(const json::Value& volume) { return volume.get_string("data") != "retained"; }

std::string fate_of_volume(const json::Value& volume) {
  const std::string data = volume.get_string("data");
  return printable_line("The data of " + label_of_reference(json::member_or_null(volume, "object")) +
                        (data == "retained" ? " would stay in the volume " + volume.get_string("volume") + "."
                         : data == "deleted"
                             ? " would be DELETED, and cannot come back."
                             : " may be DELETED: you may not read the reclaim policy of its volume."));
}

std::string failure_of_preview(const api::Status& error) {
  return "The deletion may destroy data, but its preview has failed (" + printable_line(error.message) + ").";
}

void print_deletion_preview(const Item& item, const json::Value& preview) {
  constexpr std::size_t kMostNames = 4;
  say("Deleting " + printable_line(item.label()) + " would remove " +
      counted_objects(preview.get_int("total"), "object") + ":\n");
  std::vector<std::vector<std::string>> rows = {{"  KIND", "COUNT", "NAMES"}};
  for (const json::Value& group : json::list_at(preview, "removed")) {
    std::vector<std::string> names = json::strings_in(json::list_at(group, "names"));
    names.resize(std::min(names.size(), kMostNames));
    if (group.get_int("count") > std::ssize(names)) names.emplace_back("...");
    rows.push_back(
        {"  " + group.get_string("resource"), std::to_string(group.get_int("count")), join(names, ", ")});
  }
  say(align(rows));
  if (const std::int64_t kept = preview.get_int("keptDependents"); kept > 0)
    say("It would leave " + counted_objects(kept, "dependent") +
        " in place, orphaned or with another owner.\n");
  if (const std::int64_t running = preview.get_int("runningPods"); running > 0)
    say("It would stop " + counted_objects(running, "running pod") +
        ". Their memory, logs and temporary files cannot come back.\n");
  for (const json::Value& volume : json::list_at(preview, "volumes")) say(fate_of_volume(volume) + "\n");
  say(preview.get_bool("hasHistory") ? "`coxctl undelete " + printable_line(shell_word(item.label())) +
                                           "` can create the objects again.\n"
                                     : "This api-server keeps no history, so nothing could be undeleted.\n");
  std::fflush(stdout);
  print_insight_notes(preview, "The deletion may remove more.");
}

}  // namespace

int preview_deletion(const Session& session, const std::vector<Item>& items, const std::string& propagation) {
  int code = 0;
  for (const Item& item : items) {
    const auto preview = ask_for_preview(session, item, propagation);
    if (preview.ok())
      print_deletion_preview(item, *preview);
    else
      code = fail(preview.error());
  }
  return code;
}

bool user_accepts_cascade(const Session& session, const std::vector<Item>& items,
                          const std::string& propagation) {
  constexpr std::int64_t kManyDependents = 20;
  constexpr std::size_t kMostPreviews = 50;
  if (!can_ask_user()) return true;
  std::vector<std::pair<const Item*, json::Value>> previews;
  std::int64_t dependents = 0;
  bool is_drastic = false;
  std::size_t asked = 0;
  std::string doubt;  // why some objects were not examined
  for (const Item& item : items) {
    if (item.kind->plural == "pods") continue;
    if (++asked > kMostPreviews) {
      doubt = "Only the first 50 objects were examined. Deleting the others may destroy data.";
      break;
    }
    auto preview = ask_for_preview(session, item, propagation);
    if (!preview.ok() && !has_no_preview(preview.error())) {
      doubt = failure_of_preview(preview.error());
      break;
    }
    if (!preview.ok() && asked == 1 && version_of_other_kubernetes(session)) return true;
    if (!preview.ok()) continue;
    const std::int64_t total = std::clamp<std::int64_t>(preview->get_int("total"), 1, INT32_MAX);
    const bool destroys = std::ranges::any_of(json::list_at(*preview, "volumes"), loses_data);
    dependents += total - 1;
    is_drastic |= destroys || preview->get_bool("cut");
    if (total > 1 || destroys || preview->get_bool("cut")) previews.emplace_back(&item, *std::move(preview));
  }
  if (!is_drastic && doubt.empty() && dependents < kManyDependents) return true;
  for (const auto& [item, preview] : previews) print_deletion_preview(*item, preview);
  if (!doubt.empty()) say(doubt + "\n");
  return user_says_yes("Delete?");
}

std::string warning_before_deletion(const Session& session, const std::string& kind, const std::string& ns,
                                    const std::string& name) {
  const auto preview =
      ask_insight(session, "deletion-preview", {{"kind", kind}, {"namespace", ns}, {"name", name}});
  if (!preview.ok()) return has_no_preview(preview.error()) ? "" : failure_of_preview(preview.error());
  std::vector<std::string> sentences;
  const json::Array& volumes = json::list_at(*preview, "volumes");
  if (const auto first = std::ranges::find_if(volumes, loses_data); first != volumes.end())
    sentences.push_back(fate_of_volume(*first));
  if (const std::int64_t lost = std::ranges::count_if(volumes, loses_data); lost > 1)
    sentences.push_back("The data of " + counted_objects(lost - 1, "other volume") + " may be lost, too.");
  if (const std::int64_t total = preview->get_int("total"); total > 1)
    sentences.push_back(counted_objects(total - 1, "other object") + " would be deleted with it.");
  if (preview->get_bool("cut")) sentences.emplace_back("The deletion may remove more.");
  return join(sentences, " ");
}

}  // namespace coxswain::cli
