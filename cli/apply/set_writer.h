// What the two ways to apply a named set have in common: writing single members, taking these writes back,
// and reporting them. The "parent" of a set is the Secret or ConfigMap that records it.
#pragma once

#include <set>

#include "cli/apply/plan.h"

namespace coxswain::cli {

// The first signal only prints `notice` and makes check_not_interrupted() fail, and the second one ends the
// process. A closed pipe does neither. This forgets earlier signals.
void catch_stop_signals(const char* notice = "");
api::ApiResult<void> check_not_interrupted();

// After such an error, a write may have been done.
bool is_outcome_unknown(const api::Status& error);

bool is_definition(const Item& item);

class SetWriter {
 public:
  SetWriter(Applier& applier, ApplyPlan& plan, Change& change)
      : applier_(applier), api_(applier.api()), set_(*plan.set), change_(change) {}

  // roll_back() takes back the writes of these two.
  api::ApiResult<void> write(const ApplyStep& step);
  api::ApiResult<void> write_parent(const SetScope& scope);
  // Also says what is left.
  void roll_back();

  api::ApiResult<void> wait_until_established(const Item& item);
  // Reports a member once, and adds its uid to those that record_final_members() writes.
  void note_member(const Item& item, const Applied& applied);
  void record_final_members();

  void report(const json::Value& object, const std::string& operation);
  void report_released(const Item& item) const;
  int print_objects();  // for -o json and similar formats; returns the exit code

 private:
  // Returns what it has done, or null if there was nothing to do.
  api::ApiResult<const char*> take_back(const ApplyStep& step);

  Applier& applier_;
  client::ApiClient& api_;
  NamedSet& set_;
  Change& change_;
  std::vector<ApplyStep> written_;
  std::set<std::string> reported_;  // by identity_of()
  std::vector<json::Value> printed_;
};

}  // namespace coxswain::cli
