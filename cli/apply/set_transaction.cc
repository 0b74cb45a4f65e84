#include "cli/apply/set_transaction.h"

#include <set>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"

namespace coxswain::cli {
namespace {

constexpr const char* kTransactions = "/transaction/v1";
constexpr int kCommitTries = 5;

// Removes the cause with which the server names the request that has failed, and returns its index.
std::optional<std::size_t> take_failed_index(api::Status& error) {
  if (error.causes.empty() || error.causes.back().reason != "TransactionAborted") return std::nullopt;
  const std::string field = error.causes.back().field;  // "requests[3]"
  error.causes.pop_back();
  const std::size_t start = field.find('[') + 1;
  return parse_uint64(field.substr(start, field.find(']') - start));
}

class SetTransaction {
 public:
  SetTransaction(Applier& applier, const ApplyPlan& plan, const Change& change)
      : applier_(applier), plan_(plan), set_(*plan.set), change_(change) {}

  api::ApiResult<CommittedSet> commit() {
    for (int tries = 1;; ++tries) {
      COX_RETURN_IF_ERROR(prepare());
      const Change::Answer answer = applier_.api().raw("POST", kTransactions, body());
      if (answer.ok()) return take_results(json::list_at(*answer, "results"));
      api::Status error = answer.error();
      const std::optional<std::size_t> index = take_failed_index(error);
      if (!index || *index >= parts_.size()) return error;
      const Part& failed = parts_[*index];
      if (failed.role == Role::kParent && error.code == 409)
        return own_error("another client has just changed this set: look at its changes, and apply it again");
      if (tries < kCommitTries && can_try_again(failed, error)) continue;
      if (failed.role != Role::kMember) return error;
      return applier_.explained(std::move(error), plan_.steps[failed.step].item, failed.request);
    }
  }

 private:
  enum class Role : std::uint8_t { kMember, kParent, kFormerMember };
  struct Part {
    Role role;
    WriteRequest request;
    std::size_t step = 0;  // for kMember
  };

  api::ApiResult<void> prepare() {
    parts_.clear();
    result_ = {};
    SetScope scope = set_.wanted;
    for (std::size_t i = 0; i < plan_.steps.size(); ++i) {
      const Item& item = plan_.steps[i].item;
      COX_ASSIGN_OR_RETURN(PreparedApply prepared, applier_.prepare(item, change_));
      const std::string uid = prepared.applied.before.get_string_path({"metadata", "uid"});
      scope.members.insert(uid.empty() ? identity_of(item) : uid);
      if (uid.empty() && made_by_server_.contains(i))
        prepared.request = change_.patch_of(item, client::PatchType::kMerge, change_.to_send(item));
      if (prepared.request) parts_.push_back({Role::kMember, *std::move(prepared.request), i});
      result_.steps.push_back(std::move(prepared.applied));
    }
    // The parent comes early, so that two runs for one set notice each other before any webhook is called.
    const bool follows_home = !parts_.empty() && parts_[0].step == 0 && plan_.creates_home();
    parts_.insert(parts_.begin() + (follows_home ? 1 : 0),
                  {Role::kParent, write_of_parent(set_.parent, scope)});
    for (const ApplyStep& step : plan_.pruned) {
      COX_ASSIGN_OR_RETURN(std::optional<WriteRequest> request,
                           prepare_pruning(applier_, step.item, set_.id));
      if (!request) continue;
      parts_.push_back({Role::kFormerMember, *std::move(request)});
      result_.pruned.push_back(step.item);
    }
    for (const Item& item : plan_.released)
      parts_.push_back(
          {Role::kFormerMember, change_.patch_of(item, client::PatchType::kMerge, patch_that_releases())});
    return {};
  }

  std::string body() const {
    json::Array requests;
    for (const auto& [role, request, step] : parts_)
      requests.push_back(json::Value::object({{"method", request.method},
                                              {"path", request.target},
                                              {"contentType", request.content_type},
                                              {"body", request.body}}));
    return json::write(json::Value::object({{"requests", std::move(requests)}}));
  }

  // A new namespace brings its ServiceAccount `default`. That exists only inside of the transaction, so no
  // read finds it, and it must be patched.
  bool can_try_again(const Part& failed, const api::Status& error) {
    const bool is_member = failed.role == Role::kMember;
    if (is_member && client::is_already_exists(error)) made_by_server_.insert(failed.step);
    if (is_member && client::is_not_found(error)) made_by_server_.erase(failed.step);
    return error.code == 404 || (error.code == 409 && !(is_member && applier_.options.server_side));
  }

  api::ApiResult<CommittedSet> take_results(const json::Array& results) {
    if (results.size() != parts_.size()) return api::internal_error("the answer lacks results");
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      const json::Value& object = json::member_or_null(results[i], "object");
      if (parts_[i].role == Role::kMember) result_.steps[parts_[i].step].after = object;
      if (parts_[i].role == Role::kParent) result_.parent = object;
    }
    return std::move(result_);
  }

  Applier& applier_;
  const ApplyPlan& plan_;
  const NamedSet& set_;
  const Change& change_;
  std::set<std::size_t> made_by_server_;  // steps
  std::vector<Part> parts_;
  CommittedSet result_;
};

}  // namespace

api::ApiResult<std::string> find_obstacle_to_transaction(client::ApiClient& api, const ApplyPlan& plan) {
  const Change::Answer limits = api.raw("GET", kTransactions);
  if (!limits.ok() && limits.error().code == 501) return limits.error().message;
  if (!limits.ok() && limits.error().code != 403 && limits.error().code != 404) return limits.error();
  if (!limits.ok()) return std::string("this server has no transactions");
  const std::int64_t most = limits->get_int("maxRequests");
  const auto is_written = [](const ApplyStep& step) { return step.applied.operation != "unchanged"; };
  if (std::ranges::count_if(plan.steps, is_written) + std::ssize(plan.pruned) + std::ssize(plan.released) >=
      most)
    return "a transaction has room for " + std::to_string(most - 1) + " changes and the record of their set";
  return std::string();
}

api::ApiResult<CommittedSet> commit_set(Applier& applier, const ApplyPlan& plan, const Change& change) {
  return SetTransaction(applier, plan, change).commit();
}

bool is_limit_of_transactions(const api::Status& error) { return error.code == 413 || error.code == 501; }

bool is_outcome_unknown(const api::Status& error) {
  return (error.code >= 500 && error.code != 501) || client::is_connection_error(error);
}

}  // namespace coxswain::cli
