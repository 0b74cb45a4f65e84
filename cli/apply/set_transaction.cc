#include "cli/apply/set_transaction.h"

#include <ranges>

#include "cli/apply/field_changes.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"

namespace coxswain::cli {
namespace {

constexpr const char* kTransactions = "/transaction/v1";
// Each transaction gives this annotation of the parent a new value. So of two runs that have read the same
// parent, only one can commit, even if they change different members.
constexpr const char* kLastTransaction = "coxswain.io/last-transaction";
constexpr int kCommitTries = 5;

// The server must serve a kind before it can check its objects, so their definition cannot be staged.
bool is_written_before(const ApplyPlan& plan, const ApplyStep& step) {
  const auto is_of_kind = [&](const ApplyStep& other) {
    return step.item.name == other.item.kind->plural + "." + other.item.kind->group;
  };
  return is_definition(step.item) &&
         (std::ranges::any_of(plan.steps, is_of_kind) || std::ranges::any_of(plan.pruned, is_of_kind));
}

bool is_unchanged(const ApplyStep& step) {
  return step.waits_for.empty() && !step.applied.before.is_null() &&
         step.applied.before == step.applied.after;
}

struct Abort {
  std::optional<std::size_t> index;  // of the request that has failed
};

// Removes the words with which the server says that it has written nothing.
std::optional<Abort> take_abort(api::Status& error) {
  if (error.causes.empty() || error.causes.back().reason != "TransactionAborted") return std::nullopt;
  const std::string field = error.causes.back().field;  // "requests[3]" or ""
  error.causes.pop_back();
  if (field.empty()) return Abort{};
  if (error.message.starts_with(field + ": ")) error.message.erase(0, field.size() + 2);
  const std::size_t start = field.find('[') + 1;
  return Abort{parse_uint64(field.substr(start, field.find(']') - start))};
}

class SetTransaction {
 public:
  SetTransaction(Applier& applier, ApplyPlan& plan, const Change& change, SetWriter& writer)
      : applier_(applier), plan_(plan), set_(*plan.set), change_(change), writer_(writer) {}

  TransactionOutcome run() {
    const api::ApiResult<void> committed = write_definitions_and_commit();
    if (committed.ok()) return {finish()};
    const api::Status& error = committed.error();
    if (error.code == 413) return {1, "it is too large for a transaction (" + error.message + ")"};
    if (error.code == 501) return {1, error.message};
    if (error.code == 507) return {1, "the store has no room for a transaction"};  // but maybe for deletions
    fail(error);
    if (is_in_doubt_)
      complain("The transaction was either committed completely, or not at all. Apply the files again.\n");
    else
      writer_.roll_back();
    return {1};
  }

 private:
  enum class Role : std::uint8_t { kMember, kParent, kFormerMember };
  struct Part {
    Role role;
    WriteRequest request;
    const Item* item = nullptr;
    std::size_t step = 0;  // for kMember
  };

  api::ApiResult<void> write_definitions_and_commit() {
    for (const ApplyStep& step : plan_.steps) {
      if (!is_written_before(plan_, step)) continue;
      COX_RETURN_IF_ERROR(writer_.write(step));
      COX_RETURN_IF_ERROR(writer_.wait_until_established(step.item));
    }
    for (int tries = 1;; ++tries) {
      COX_RETURN_IF_ERROR(prepare());
      COX_RETURN_IF_ERROR(check_not_interrupted());
      const Change::Answer answer = send();
      if (answer.ok()) return take_results(json::list_at(*answer, "results"));
      api::Status error = answer.error();
      const std::optional<Abort> abort = take_abort(error);
      is_in_doubt_ = !abort && is_outcome_unknown(error);
      if (!abort || !abort->index || *abort->index >= parts_.size()) return error;
      const Part& failed = parts_[*abort->index];
      if (tries == kCommitTries || !can_try_again(failed, error)) return error_of(failed, std::move(error));
      sleep_for_ms(25 << tries, {});
    }
  }

  Change::Answer send() {
    json::Array requests;
    for (const Part& part : parts_)
      requests.push_back(json::Value::object({{"method", part.request.method},
                                              {"path", part.request.target},
                                              {"contentType", part.request.content_type},
                                              {"body", part.request.body}}));
    catch_stop_signals(
        "\nWaiting for the outcome of the transaction. Press Ctrl-C again to leave, which cancels it unless "
        "it "
        "is being committed.\n");
    Change::Answer answer = applier_.api().raw(
        "POST", kTransactions, json::write(json::Value::object({{"requests", std::move(requests)}})));
    is_interrupted_ = !check_not_interrupted().ok();
    catch_stop_signals();
    return answer;
  }

  api::ApiResult<void> prepare() {
    parts_.clear();
    results_.clear();
    SetScope scope = set_.wanted;
    for (std::size_t i = 0; i < plan_.steps.size(); ++i) {
      const Item& item = plan_.steps[i].item;
      COX_ASSIGN_OR_RETURN(PreparedApply prepared, prepare_step(plan_.steps[i]));
      const std::string uid = prepared.applied.before.get_string_path({"metadata", "uid"});
      scope.members.insert(uid.empty() ? identity_of(item) : uid);
      if (uid.empty() && made_by_server_.contains(i))
        prepared.request = change_.patch_of(item, client::PatchType::kMerge, change_.to_send(item));
      if (prepared.request) parts_.push_back({Role::kMember, *std::move(prepared.request), &item, i});
      results_.push_back(std::move(prepared.applied));
    }
    COX_RETURN_IF_ERROR(prepare_former_members());
    Part parent{Role::kParent, parent_request(set_.parent, scope), &set_.parent};
    if (!parts_.empty())
      parent.request.body["metadata"]["annotations"].set(kLastTransaction, make_uuid(system_random()));
    // The parent comes early, so that two runs for one set notice each other before any webhook is called.
    const bool follows_namespace =
        plan_.creates_parent_namespace() && !parts_.empty() && parts_[0].item == &plan_.steps[0].item;
    parts_.insert(parts_.begin() + (follows_namespace ? 1 : 0), std::move(parent));
    return {};
  }

  api::ApiResult<PreparedApply> prepare_step(const ApplyStep& step) {
    if (is_unchanged(step)) return PreparedApply{step.applied};
    COX_ASSIGN_OR_RETURN(PreparedApply prepared, applier_.prepare(step.item, change_));
    if (!is_written_before(plan_, step) || prepared.applied.before.is_null()) return prepared;
    prepared.applied.after = prepared.applied.before;
    return PreparedApply{std::move(prepared.applied)};
  }

  // They come before the webhook configurations of the set, whose pods cannot run before the commit.
  api::ApiResult<void> prepare_former_members() {
    std::vector<Part> former;
    pruned_.clear();
    for (const ApplyStep& step : plan_.pruned) {
      COX_ASSIGN_OR_RETURN(std::optional<WriteRequest> request,
                           prepare_pruning(applier_, step.item, set_.id));
      if (!request) continue;
      former.push_back({Role::kFormerMember, *std::move(request), &step.item});
      pruned_.push_back(step.item);
    }
    for (const Item& item : plan_.released)
      former.push_back({Role::kFormerMember,
                        change_.patch_of(item, client::PatchType::kMerge, label_removal_patch()), &item});
    const auto intercepts = [](const Part& part) {
      return stage_of(*part.item->kind) == Stage::kInterceptor;
    };
    for (Part& part : former) {
      // A charge would change a quota, and the precondition of its deletion would fail.
      const bool is_quota = group_kind_of(*part.item->kind) == "ResourceQuota";
      const auto is_namespaced = [](const Part& other) { return other.item->kind->namespaced; };
      parts_.insert(
          is_quota ? std::ranges::find_if(parts_, is_namespaced) : std::ranges::find_if(parts_, intercepts),
          std::move(part));
    }
    return {};
  }

  // A new namespace brings its ServiceAccount `default`. That exists only inside of the transaction, so no
  // read finds it, and it must be patched.
  bool can_try_again(const Part& failed, const api::Status& error) {
    if (failed.role == Role::kParent || is_interrupted_) return false;
    const bool is_member = failed.role == Role::kMember;
    if (is_member && client::is_already_exists(error)) made_by_server_.insert(failed.step);
    if (is_member && client::is_not_found(error)) made_by_server_.erase(failed.step);
    return error.code == 404 || (error.code == 409 && !(is_member && applier_.options.server_side));
  }

  api::Status error_of(const Part& failed, api::Status error) const {
    if (failed.role == Role::kMember)
      return applier_.apply_error(std::move(error), *failed.item, failed.request);
    if (failed.role == Role::kFormerMember)
      return with_source(std::move(error), "pruning", failed.item->label());
    if (error.code != 409) return with_source(std::move(error), "recording the set in", failed.item->label());
    return own_error("another client has just changed this set: look at its changes, and apply it again");
  }

  api::ApiResult<void> take_results(const json::Array& results) {
    is_in_doubt_ = results.size() != parts_.size();
    if (is_in_doubt_) return api::internal_error("the answer lacks results");
    for (const auto& [part, result] : std::views::zip(parts_, results)) {
      const json::Value& object = json::member_or_null(result, "object");
      if (part.role == Role::kMember) results_[part.step].after = object;
      if (part.role == Role::kParent) set_.parent.object = object;
    }
    return {};
  }

  int finish() {
    int code = 0;
    for (auto&& [step, applied] : std::views::zip(plan_.steps, results_)) {
      // A second apply takes over the fields of earlier client-side applies.
      if (applier_.options.server_side &&
          !with_client_side_fields(applied.after, applier_.options.change.field_manager).is_null())
        applied = applier_.apply(step.item, change_).value_or(applied);
      writer_.note_member(step.item, applied);
      if (const auto established = writer_.wait_until_established(step.item); !established.ok())
        code = fail(established.error());
    }
    for (const Item& item : pruned_) writer_.report(item.object, "pruned");
    for (const Item& item : plan_.released) writer_.report_released(item);
    if (parts_.size() > 1) complain("The set was applied in one transaction.\n");
    // The committed parent lists new members by their names, because their uids were not known.
    if (scope_of_set(set_.parent).value_or({}).members != set_.wanted.members) writer_.record_final_members();
    code |= wait_for_pruned(applier_, pruned_);
    return code | writer_.print_objects();
  }

  Applier& applier_;
  const ApplyPlan& plan_;
  NamedSet& set_;
  const Change& change_;
  SetWriter& writer_;
  std::set<std::size_t> made_by_server_;  // steps
  bool is_in_doubt_ = false, is_interrupted_ = false;
  // These belong to the latest try.
  std::vector<Part> parts_;
  std::vector<Applied> results_;  // one for each step of the plan
  std::vector<Item> pruned_;
};

}  // namespace

api::ApiResult<std::string> find_obstacle_to_transaction(Applier& applier, const ApplyPlan& plan) {
  const Change::Answer limits = applier.api().raw("GET", kTransactions);
  if (!limits.ok() && limits.error().code == 501) return limits.error().message;
  if (!limits.ok() && limits.error().code != 403 && limits.error().code != 404) return limits.error();
  if (!limits.ok()) return std::string("this server has no transactions");
  std::int64_t requests = 1 + std::ssize(plan.pruned) + std::ssize(plan.released), bytes = 0;
  for (const ApplyStep& step : plan.steps) {
    if (is_unchanged(step) || is_written_before(plan, step)) continue;
    ++requests;
    // The patch of a client-side apply has the whole object, too, in an annotation.
    bytes += std::ssize(json::write(step.item.object));
  }
  const std::string advice = " (divide the files into several sets, such as one for large definitions)";
  if (const std::int64_t most = limits->get_int("maxRequests"); requests > most)
    return "it has " + std::to_string(requests - 1) + " changes, and a transaction takes " +
           std::to_string(most - 1) + advice;
  if (const std::int64_t most = limits->get_int("maxBytes"); bytes > most)
    return "its changed objects have " + std::to_string(bytes >> 10) + " KiB, and a transaction takes " +
           std::to_string(most >> 10) + " KiB" + advice;
  return std::string();
}

TransactionOutcome apply_in_transaction(Applier& applier, ApplyPlan& plan, const Change& change,
                                        SetWriter& writer) {
  return SetTransaction(applier, plan, change, writer).run();
}

}  // namespace coxswain::cli
