#include "libs/registry/write/path.h"

#include <memory>
#include <utility>

#include "libs/common/log/contain.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/flow/write_pacer.h"
#include "libs/registry/history/author.h"
#include "libs/registry/history/history.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/definition.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/payer.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"
#include "libs/registry/write/admission.h"
#include "libs/registry/write/claims.h"
#include "libs/registry/write/commit.h"
#include "libs/registry/write/commit_group.h"
#include "libs/registry/write/defaults.h"
#include "libs/registry/write/definition.h"
#include "libs/registry/write/deletion.h"
#include "libs/registry/write/namespace.h"
#include "libs/registry/write/questions.h"
#include "libs/registry/write/quota.h"
#include "libs/registry/write/timed_turn.h"
#include "libs/registry/write/validate.h"

namespace coxswain::registry {
namespace {

constexpr int kAttempts = 32;  // retries after a conflict with another writer
constexpr int kConflictsBeforeLock = 4;
// The pauses of a write that waits for the usage of a quota. Each is twice as long as the previous one, and
// they add up to 2 s.
constexpr std::int64_t kFirstQuotaPauseMs = 4, kLastQuotaPauseMs = 1024;

// This must not be 409. Clients take that to mean that a precondition has failed, for example that the pod to
// delete is already gone.
api::Status too_many_conflicts() {
  return api::too_many_requests("other clients keep changing the objects that this write needs; try again",
                                1);
}

// Removes a terminating object when nothing blocks its deletion any more.
api::ApiResult<void> complete(Attempt& attempt) {
  if (attempt.operation.action != Action::kUpdate) return {};
  attempt.removes = nothing_holds(attempt.strategy(), attempt.operation.object);
  return {};
}

// The steps that follow the verb's own first step (Write::decode). charge_and_commit() comes last.
using Step = api::ApiResult<void> (*)(Attempt&);
constexpr Step kSteps[] = {
    hold_definition,           set_defaults, enter_namespace, mutate,      validate,
    validate_by_configuration, complete,     put_successor,   take_claims, convert_to_storage};

// A group switches to its next write only after these steps, because a switch costs more than most other
// steps. All writes run enter_namespace() before any plugin reads, so no write sees an earlier namespace of
// the same name.
bool pauses_after(Step step) {
  return step == Step{enter_namespace} || step == Step{mutate} || step == Step{validate_by_configuration};
}

constexpr int kPausesUntilNamespace = 2;  // after Write::decode, and after enter_namespace()

struct RunningWrite : std::enable_shared_from_this<RunningWrite> {
  RunningWrite(CallPtr c, Write w)
      : call(std::move(c)), write(std::move(w)), warnings(call->warnings.size()) {}
  const CallPtr call;
  const Write write;
  const std::size_t warnings;  // the number of warnings before the first attempt; each attempt starts from it
  Remembered remembered;
  QuotaHolds quota_holds;
  std::int64_t quota_pause_ms = kFirstQuotaPauseMs;
  std::size_t paid_bytes = 0;  // this write may store an object of this size
  UserPlaces::Place paced_place;
  int attempts_left = kAttempts;
  int rounds_left = kQuestionRounds;
  store::Revision asked_about = 0;         // the object's revision at the last webhook calls
  WriteTurns::Turn turn;                   // null until the write is known to change a shared object
  std::shared_ptr<TimedTurn> object_turn;  // null unless writers compete for the object; taken before `turn`
  WriteTurns::Turn large_turn;             // see needs_large_turn(); taken before the other two
  std::shared_ptr<Attempt> passing;        // the attempt whose steps are running, or null
  std::size_t next_step = 0;               // an index into kSteps
  std::size_t warnings_before_step = 0;
  History* const history = call->staged == nullptr ? history_of(call->core.store) : nullptr;
  std::string author = history == nullptr ? std::string() : encode_author(*call);

  void run() {
    while (advance()) {
    }
  }

  // Runs the write after it has waited. A write that holds `turn` is not checked, because it would block
  // other writes while the authorization webhook decides.
  void resume() {
    if (!call->on_worker || turn != nullptr || has_recent_access(*call)) return run();
    authorize_again(call, [self = shared_from_this()](const api::ApiResult<void>& passed) {
      if (passed.ok()) return self->run();
      self->end(passed.error());
    });
  }

  // A small write stays on its I/O thread, where it shares the sync of the log and the pipeline of quotas.
  void resume_with_answers() {
    if (call->on_worker) return resume();
    if (!has_recent_access(*call)) return move_to_worker();
    if (may_join_group()) return join_group();
    SeenObjects seen;
    while (advance_in_group(seen)) {
    }
  }

  // In a group, more time passes between reading and committing, so updates would conflict more often. A
  // request without a connection has no event loop that could bring other writes.
  bool may_join_group() const {
    return write.action == Action::kCreate && !call->on_worker && !call->request().remote_address.empty() &&
           groups_next_write();
  }

  void join_group() {
    // A kept attempt waits while the new attempts of its group decode and enter their namespaces.
    const int pauses = passing == nullptr ? 0 : kPausesUntilNamespace;
    run_in_group(call->exchange, [self = shared_from_this(), pauses = pauses](SeenObjects& seen) mutable {
      return pauses-- > 0 || self->advance_in_group(seen);
    });
  }

  // Starts a new attempt, because the worker must not use the objects that a group shares.
  void move_to_worker() {
    passing.reset();
    call->on_worker = true;
    const auto rest = [self = shared_from_this()] { self->run_or_refuse([&] { self->resume(); }); };
    // Webhooks may have side effects, so a write that has called them waits for room in the queue.
    if (!remembered.answers.empty()) return go_on_in_turn(call, rest);
    if (call->core.workers.submit(lane_of(*call), call->payer, rest)) return;
    call->on_worker = false;
    write.done(too_many_waiting());
  }

  // Runs steps until the group may switch to its next write. Returns false when the attempt is over, and
  // another thread may have taken over this write.
  bool advance() {
    api::ApiResult<void> passed;
    if (passing == nullptr) {
      passed = begin_attempt();
      if (passed.ok()) return true;
    }
    while (passed.ok() && next_step < std::size(kSteps)) {
      const Step step = kSteps[next_step++];
      warnings_before_step = call->warnings.size();
      passed = step(*passing);
      if (!passing->questions.empty()) break;
      if (passed.ok() && pauses_after(step)) return true;
    }
    end_attempt(std::exchange(passing, nullptr), passed);
    return false;
  }

  // Like advance(), but an exception or an expensive step does not harm the other writes of the group.
  bool advance_in_group(SeenObjects& seen) noexcept {
    if (passing != nullptr) passing->seen = &seen;
    bool has_more = false;
    const auto step = [&] {
      if (!try_on_io_thread(*call, [&] { has_more = advance(); })) move_to_worker();
    };
    return run_or_refuse(step) && has_more;
  }

  // If `steps` throws, answers with 503 and returns false.
  template <typename Steps>
  bool run_or_refuse(const Steps& steps) noexcept {
    if (contain("write", steps)) return true;
    contain("answer to a write",
            [&] { write.done(api::service_unavailable("the write failed; try again", 1)); });
    return false;
  }

  void end_attempt(const std::shared_ptr<Attempt>& attempt, const api::ApiResult<void>& passed) {
    if (has_open_review(*call)) {
      release_shared();  // the webhook may take long
      large_turn.reset();
      object_turn.reset();
      return send_open_review(call, [self = shared_from_this()] { self->resume(); });
    }
    if (call->audit != nullptr && call->info.verb == "create") call->audit->set_name(attempt->operation.name);
    if (call->audit != nullptr && write.dry_run) call->audit->annotate("coxswain.io/dry-run", "true");
    if (!passed.ok()) {
      // Nothing here may depend on the content of the error, because a webhook can choose it.
      const bool is_about_definition = next_step > 0 && kSteps[next_step - 1] == Step{hold_definition};
      if (is_about_definition && !has_current_definition(*call)) return start_again(call);
      if (!is_waiting_for_conversion(*attempt)) return end(passed.error());
    }
    // Ends the write if its client has disconnected. Its lock would expire at once, so it could keep racing
    // with other writes.
    if (object_turn != nullptr && call->exchange->closed()) return end(too_many_conflicts());
    if (needs_large_turn(*attempt) && !take_turn(key_of_large_turn(), &RunningWrite::hold_large)) return;
    if (needs_object_turn(*attempt)) {
      release_shared();
      if (!take_turn(std::string(attempt->current->key), &RunningWrite::hold_object)) return;
    }
    if (!passed.ok() || !attempt->questions.empty()) return ask(attempt);
    charge_and_commit(attempt);
  }

  void charge_and_commit(const std::shared_ptr<Attempt>& attempt) {
    if (call->audit != nullptr) call->audit->inspect(attempt->operation);
    auto charged = charge_quotas(*attempt, quota_holds, keeps_losing());
    attempt->seen = &attempt->own_seen;  // the attempt outlives its group
    if (quota_holds.awaits_count && may_wait_for_count()) return wait_for_count();
    if (!charged.ok()) return end(charged.error());
    std::unique_ptr<PipelinedCharge>& pipelined = *charged;
    api::ApiResult<std::optional<Written>> planned = plan_commit(*attempt);
    if (!planned.ok() || *planned) pipelined.reset();
    if (!planned.ok()) return end(planned.error());
    if (*planned) return end(std::move(**planned));
    if (api::ApiResult<WritePause> pause = pay_for(*attempt); !pause.ok() || pause->ms > 0) {
      pipelined.reset();
      if (!pause.ok()) return end(pause.error());
      paced_place = std::move(pause->place);
      call->on_worker = true;  // see resume()
      return run_again_after(pause->ms);
    }
    if (pipelined != nullptr) {
      turn.reset();
      return pipelined->commit(std::move(attempt->txn), on_commit(attempt));
    }
    if (needs_shared_turn(*attempt) && turn == nullptr && !take_turn(write.ns, &RunningWrite::hold_shared))
      return;
    call->store().txn(std::move(attempt->txn), on_commit(attempt));
  }

  bool may_wait_for_count() const {
    return quota_pause_ms <= kLastQuotaPauseMs &&
           time_left_ms(*call).value_or(kLastQuotaPauseMs) >= quota_pause_ms;
  }

  // The controller-manager publishes a new limit before it counts the usage. Clients do not expect to be
  // refused during that moment, because Kubernetes publishes both together.
  void wait_for_count() { run_again_after(std::exchange(quota_pause_ms, 2 * quota_pause_ms)); }

  void run_again_after(std::int64_t wait_ms) {
    release_shared();
    large_turn.reset();
    object_turn.reset();
    call->exchange->post(wait_ms, [self = shared_from_this()] { self->run_in_turn(); });
  }

  // After a pause, an attempt pays only if the object has grown meanwhile. The beginning of a deletion and
  // the removal are free, even after a lost commit, so that no race can prevent a deletion. But an eviction
  // that charges a budget pays for the pod and the budget, because its sender can make it lose again and
  // again.
  api::ApiResult<WritePause> pay_for(const Attempt& attempt) {
    const bool deletes = attempt.removes || attempt.begins_deletion;
    if (deletes && !attempt.changes_others) return WritePause();
    const auto& ops = attempt.txn.ops;
    std::size_t bytes = ops.front().value.size();
    for (std::size_t i = 1; deletes && i < ops.size(); ++i) bytes += ops[i].value.size();
    paid_bytes = std::max(paid_bytes, call->core.write_pacer->free_bytes(call->core.clock.now_ms()));
    if (bytes <= paid_bytes) return WritePause();
    const std::size_t unpaid = bytes - paid_bytes;
    // With this margin, a write does not queue up again because another one has added a few bytes.
    paid_bytes = bytes + WritePacer::kFreeBytes;
    return charge_stored_bytes(*call, unpaid);
  }

  bool keeps_losing() const { return kAttempts - attempts_left >= kConflictsBeforeLock; }

  // The charges of a quota follow each other without a gap, so a client that changes the quota must queue up
  // with them.
  bool needs_shared_turn(const Attempt& attempt) const {
    return attempt.changes_others || (keeps_losing() && attempt.operation.group.empty() &&
                                      attempt.operation.resource == "resourcequotas");
  }

  void end(api::ApiResult<Written> result) {
    large_turn.reset();
    object_turn.reset();
    write.done(std::move(result));
  }

  // Even a small patch of a large object puts the whole object into the queue of the store. Each user has one
  // update of a large object in that queue, so that the writes of others, such as those of Leases, do not
  // wait behind many.
  bool needs_large_turn(const Attempt& attempt) const {
    constexpr std::size_t kLargeBytes = 128 << 10;
    const std::size_t bytes = attempt.current == nullptr ? 0 : attempt.current->value.size();
    return bytes >= kLargeBytes && !write.dry_run && attempt.questions.empty() && large_turn == nullptr &&
           object_turn == nullptr && turn == nullptr && !call->from_inside &&
           payer_of_call(*call).rank != http::Rank::kControlPlane;
  }

  // No key of an object and no namespace begins with a line break.
  std::string key_of_large_turn() const { return "\n" + call->payer; }

  // A client that changes an object without a pause could win every race, and so prevent the deletion of its
  // pod. So a write that keeps losing locks the object, even during its webhook calls. Other writers then
  // queue up.
  bool needs_object_turn(const Attempt& attempt) const {
    if (object_turn != nullptr || attempt.current == nullptr || write.dry_run) return false;
    return keeps_losing() || call->core.turns.is_held(attempt.current->key);
  }

  // Returns false if no attempt is left. A write whose lock has expired queues up again only now, because two
  // slow writes would otherwise pass the lock back and forth, and neither would commit.
  bool note_conflict() {
    if (object_turn != nullptr && object_turn->has_expired()) object_turn.reset();
    return --attempts_left > 0;
  }

  void release_shared() {
    quota_holds.pause.reset();
    turn.reset();
  }
  void hold_large(WriteTurns::Turn held) { large_turn = std::move(held); }
  void hold_shared(WriteTurns::Turn held) { turn = std::move(held); }
  void hold_object(WriteTurns::Turn held) {
    object_turn = TimedTurn::begin(std::move(held), *call->exchange);
  }

  // Returns false if this write must wait for other writes. They change the objects that it has read, so its
  // steps run again afterwards.
  bool take_turn(const std::string& key, void (RunningWrite::*hold)(WriteTurns::Turn)) {
    WriteTurns::Turn free =
        call->core.turns.take(key, call->payer, [self = shared_from_this(), hold](WriteTurns::Turn next) {
          ((*self).*hold)(std::move(next));
          self->run_in_turn();
        });
    // The write is queued, and another thread may already have resumed it.
    if (free == nullptr) return false;
    (this->*hold)(std::move(free));
    return true;
  }

  // A client could backdate its write by withholding the body, or by waiting in a queue. But the stored
  // responses of webhooks apply only while the object keeps its timestamps. The result of a deletion is shown
  // only to conversion webhooks.
  void refresh_time() {
    if (remembered.answers.empty() || (write.action == Action::kDelete && !call->resource->custom))
      call->now_unix_ms = call->core.clock.unix_ms();
  }

  api::ApiResult<void> begin_attempt() {
    refresh_time();
    ++remembered.attempt;
    next_step = 0;
    call->warnings.resize(warnings);
    passing = std::make_shared<Attempt>(*call, remembered);
    Attempt& attempt = *passing;
    attempt.rules = write.rules;
    Operation& operation = attempt.operation;
    operation.action = write.action;
    operation.group = call->resource->group;
    operation.resource = call->resource->plural;
    operation.subresource = call->info.subresource;
    operation.ns = write.ns;
    operation.name = write.name;
    operation.user = &call->user;
    operation.dry_run = write.dry_run;
    return write.decode(attempt);
  }

  // Validating webhooks change nothing, so the earlier steps of a creation need not run again. The commit
  // notices if the namespace has closed meanwhile. Large objects are not kept, because they would take much
  // memory, and neither are addresses and ports, which other writes may take.
  bool may_keep(const Attempt& attempt) const {
    return next_step > 0 && kSteps[next_step - 1] == Step{validate_by_configuration} &&
           write.action == Action::kCreate && !call->on_worker && attempt.strategy().claims == nullptr;
  }

  // The last webhook response resumes the write. If another writer has changed the object meanwhile, the
  // plugins call their webhooks again.
  void ask(const std::shared_ptr<Attempt>& attempt) {
    large_turn.reset();
    release_shared();  // the webhooks may take long
    const store::Revision revision = attempt->current == nullptr ? 0 : attempt->current->mod_revision;
    if (const store::Revision before = std::exchange(asked_about, revision);
        before != 0 && before != revision) {
      if (!note_conflict()) return end(too_many_conflicts());
      rounds_left = kQuestionRounds;
    }
    const std::vector<Question> questions = std::exchange(attempt->questions, {});
    if (may_keep(*attempt)) {
      passing = attempt;
      passing->own_seen = {};
      passing->seen = &passing->own_seen;
      --next_step;
      call->warnings.resize(warnings_before_step);
    }
    const api::ApiResult<void> sent =
        send_questions(call, remembered, rounds_left, questions,
                       [self = shared_from_this()] { self->resume_with_answers(); });
    if (!sent.ok()) end(sent.error());
  }

  store::Store::TxnDone on_commit(const std::shared_ptr<Attempt>& attempt) {
    return [self = shared_from_this(), attempt = attempt](Result<store::TxnResult> result) mutable {
      // On the store's thread an exception would terminate the process.
      contain("answer to a write", [&] { self->finish(attempt, std::move(result)); });
      // Drops the references now, so that the thread that allocated these objects usually frees them.
      attempt.reset();
      self.reset();
    };
  }

  void finish(const std::shared_ptr<Attempt>& attempt, Result<store::TxnResult> result) {
    if (!result.ok() || result->succeeded) large_turn.reset();
    if (!result.ok()) return write.done(status_of_store_error(result.error()));
    if (result->succeeded) {
      if (call->audit != nullptr && call->staged == nullptr) call->audit->mark_changed();
      if (history != nullptr) history->note(result->revision, call->core.clock.unix_ms(), std::move(author));
      release_shared();
      object_turn.reset();
      return answer(attempt, committed(*attempt, *result));
    }
    // If another writer has created the object meanwhile, an apply or a PUT updates it instead.
    if (write.action == Action::kCreate && result->failed_compare == 0) {
      if (remembered.name_suffix.empty())
        return write.done(api::already_exists(call->group_resource(), attempt->operation.name));
      remembered.name_suffix.clear();
    }
    if (!note_conflict()) return end(too_many_conflicts());
    paid_bytes = 0;  // the lost commit is in the log of the store, and a sender can lose on purpose
    run_in_turn();
  }

  // The steps are too expensive to run on the store's thread. A write that holds `turn` blocks the writes of
  // other users, so it is queued first.
  void run_in_turn() {
    go_on_in_turn(
        call, [self = shared_from_this()] { self->resume(); },
        turn == nullptr ? FairQueue::Order::kLast : FairQueue::Order::kFirst);
  }

  // The store's thread must stay free for other writes, so the response is built on the thread that handled
  // the request. A response that needs no work does not wait for a worker.
  void answer(const std::shared_ptr<Attempt>& attempt, Written written) {
    constexpr std::size_t kLarge = 32 * 1024;
    const bool is_text =
        written.entry != nullptr || attempt->current == nullptr || attempt->current->value.size() < kLarge;
    if (call->on_worker && answers_stored_bytes(*call) && is_text) return write.done(std::move(written));
    const auto shared = std::make_shared<Written>(std::move(written));
    go_on_in_turn(call, [self = shared_from_this(), attempt, shared] {
      // Frees the webhook responses first, because converting the response to the client may need the user's
      // memory budget.
      self->remembered.answers.clear();
      self->remembered.holds.clear();
      self->write.done(std::move(*shared));
    });
  }
};

}  // namespace

Write write_of(const CallPtr& call, Action action) {
  Write write;
  write.action = action;
  write.ns = call->info.ns;
  write.name = call->info.name;
  write.dry_run = call->dry_run;
  write.done = [call](const api::ApiResult<Written>& result) { respond_written(call, result); };
  return write;
}

void run_write(const CallPtr& call, Write write) {
  const auto running = std::make_shared<RunningWrite>(call, std::move(write));
  if (running->may_join_group()) return running->join_group();
  running->run();
}

void respond_written(const CallPtr& call, const api::ApiResult<Written>& result, int code_unless_created) {
  if (!result.ok()) return respond_status(call, result.error());
  const int code = result->created ? 201 : code_unless_created;
  if (result->entry != nullptr) return respond_entry(call, code, result->entry);
  respond_object(call, code, result->object);
}

}  // namespace coxswain::registry
