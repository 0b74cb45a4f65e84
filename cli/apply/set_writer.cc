#include "cli/apply/set_writer.h"

#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "cli/apply/commands.h"
#include "cli/apply/field_changes.h"
#include "cli/waiting.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kEstablishMs = 60'000, kRollBackMs = 30'000;

std::atomic<bool> set_is_interrupted = false;
std::atomic<const char*> interrupt_notice = "";

}  // namespace

void catch_stop_signals(const char* notice) {
  set_is_interrupted = false;
  interrupt_notice = notice;
  struct sigaction action {};
  action.sa_handler = [](int) {
    set_is_interrupted = true;
    std::ignore = ::write(STDERR_FILENO, interrupt_notice, std::strlen(interrupt_notice));
  };
  action.sa_flags = SA_RESETHAND;
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction old {};
    if (::sigaction(number, nullptr, &old) == 0 && old.sa_handler != SIG_IGN)
      ::sigaction(number, &action, nullptr);
  }
  std::signal(SIGPIPE, SIG_IGN);
}

api::ApiResult<void> check_not_interrupted() {
  if (set_is_interrupted) return own_error("the command was interrupted");
  return {};
}

bool is_outcome_unknown(const api::Status& error) {
  return (error.code >= 500 && error.code != 501) || client::is_connection_error(error);
}

bool is_definition(const Item& item) {
  return group_kind_of(*item.kind) == "CustomResourceDefinition.apiextensions.k8s.io";
}

api::ApiResult<void> SetWriter::write(const ApplyStep& step) {
  COX_RETURN_IF_ERROR(check_not_interrupted());
  api::ApiResult<Applied> applied = applier_.apply(step.item, change_);
  if (!applied.ok()) {
    if (is_outcome_unknown(applied.error())) {
      written_.push_back(step);
      member_at(written_.back().applied.after, {"metadata"}).erase("uid");  // that of the dry run
    }
    return std::move(applied).error();
  }
  note_member(step.item, *applied);
  if (applied->before != applied->after) written_.push_back({step.item, *std::move(applied)});
  return {};
}

api::ApiResult<void> SetWriter::write_parent(const SetScope& scope) {
  COX_ASSIGN_OR_RETURN(json::Value parent, parent_request(set_.parent, scope).send(api_));
  written_.push_back({set_.parent, {set_.parent.object, parent}});
  set_.parent.object = std::move(parent);
  return {};
}

void SetWriter::roll_back() {
  const Deadline deadline(kRollBackMs);
  bool is_complete = true;
  for (auto step = written_.rbegin(); step != written_.rend(); ++step) {
    const bool is_parent = identity_of(step->item) == identity_of(set_.parent);
    if (is_parent && !is_complete) break;  // it must still list what is left
    api::ApiResult<const char*> done = take_back(*step);
    while (!done.ok() && (is_outcome_unknown(done.error()) || client::is_conflict(done.error())) &&
           deadline.pause(200))
      done = take_back(*step);
    is_complete &= done.ok();
    if (!done.ok())
      complain(step->item.label() + " could not be rolled back: " + done.error().message + "\n");
    else if (*done != nullptr && !is_parent)
      complain(step->item.label() + " " + *done + "\n");
  }
  complain(written_.empty() ? "The set was not applied. Nothing was written.\n"
           : is_complete    ? "The set was not applied. All writes were rolled back.\n"
                            : "The set is applied in part. Apply the new or the old files again.\n");
}

api::ApiResult<void> SetWriter::wait_until_established(const Item& item) {
  if (!is_definition(item)) return {};
  for (const Deadline deadline(kEstablishMs);;) {
    COX_RETURN_IF_ERROR(check_not_interrupted());
    COX_ASSIGN_OR_RETURN(const json::Value live, api_.raw("GET", item.path()));
    for (const json::Value& condition : json::list_at_path(live, {"status", "conditions"})) {
      const std::string state = condition.get_string("type") + "=" + condition.get_string("status");
      if (state == "NamesAccepted=False")
        return own_error(item.label() + ": " + condition.get_string("message"));
      if (state == "Established=True") return {};
    }
    if (!deadline.pause(50)) return own_error(item.label() + " was not established within a minute");
  }
}

void SetWriter::note_member(const Item& item, const Applied& applied) {
  if (reported_.insert(identity_of(item)).second) report(applied.after, applied.operation);
  set_.wanted.members.insert(applied.after.get_string_path({"metadata", "uid"}));
}

void SetWriter::record_final_members() {
  if (const auto done = parent_request(set_.parent, set_.wanted).send(api_); !done.ok())
    complain("Warning: " + set_.parent.label() + " could not be updated: " + done.error().message + "\n");
}

void SetWriter::report(const json::Value& object, const std::string& operation) {
  if (change_.output().is_for_people() || applier_.options.output.format == "name")
    change_.report(object, operation);
  else if (operation != "pruned")
    printed_.push_back(object);
  std::fflush(stdout);
}

void SetWriter::report_released(const Item& item) const {
  complain(item.label() + " leaves the set" + change_.dry_run_suffix() +
           ", but is not deleted, because it may hold other objects. `coxctl delete` deletes it.\n");
}

int SetWriter::print_objects() { return print_applied(change_.output(), std::move(printed_)); }

api::ApiResult<const char*> SetWriter::take_back(const ApplyStep& step) {
  const char* const nothing = nullptr;
  const Item& item = step.item;
  const json::Value& before = step.applied.before;
  json::Value after = step.applied.after;
  const Change::Answer live = api_.raw("GET", item.path());
  if (!live.ok())
    return client::is_not_found(live.error()) ? api::ApiResult<const char*>(nothing) : live.error();
  const auto uid_of = [](const json::Value& object) { return object.get_string_path({"metadata", "uid"}); };
  const std::string uid = uid_of(before.is_null() ? after : before);
  if (uid.empty() ? !is_member_of_set(*live, set_.id) : uid != uid_of(*live)) return nothing;
  if (before.is_null()) {
    json::Value how = json::Value::object({{"propagationPolicy", "Background"}});
    how["preconditions"].set("uid", uid_of(*live));
    COX_RETURN_IF_ERROR(api_.raw("DELETE", item.path(), json::write(how)));
    return "deleted again";
  }
  member_at(after, {"metadata"}).set("uid", uid);
  Result<json::Value> patch = reverting_patch(before, after, *live);
  if (!patch.ok()) return own_error(patch.error().message);
  if (patch->as_object().empty()) return nothing;
  member_at(*patch, {"metadata"})
      .set("resourceVersion", live->get_string_path({"metadata", "resourceVersion"}));
  COX_RETURN_IF_ERROR(change_.patch(&api_, item, client::PatchType::kMerge, *patch));
  // The patch has made its sender the owner of the fields, which would conflict with the next apply.
  const json::Value* owners = before.find_path({"metadata", "managedFields"});
  if (applier_.options.server_side && owners != nullptr) {
    json::Value old_owners;
    member_at(old_owners, {"metadata"}).set("managedFields", *owners);
    COX_RETURN_IF_ERROR(change_.patch(&api_, item, client::PatchType::kMerge, old_owners));
  }
  return "restored";
}

}  // namespace coxswain::cli
