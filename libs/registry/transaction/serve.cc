#include "libs/registry/transaction/serve.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/http/chunks.h"
#include "libs/http/payer.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/history/author.h"
#include "libs/registry/history/history.h"
#include "libs/registry/request/body.h"
#include "libs/registry/request/chain.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/definition.h"
#include "libs/registry/request/local_exchange.h"
#include "libs/registry/request/payer.h"
#include "libs/registry/request/priority.h"
#include "libs/registry/request/recent_access.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/transaction/commit_time.h"
#include "libs/registry/transaction/premises.h"
#include "libs/registry/transaction/requests.h"
#include "libs/registry/transaction/staged_exchange.h"
#include "libs/registry/transaction/staged_store.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

constexpr int kTransactionAttempts = 5;
// The store takes 8 MiB in one transaction, and encryption and conditions add to the staged bytes.
constexpr std::size_t kMostStagedBytes = 6 << 20;
constexpr std::size_t kMostKeptBytes = 16 << 20;  // of the requests and their answers
constexpr std::size_t kMostBodyBytes = 3 << 20;   // the HTTP server refuses larger requests
constexpr std::size_t kBytesOfCall = 4096;
constexpr std::size_t kMostWarningsOfTransaction = 100;
constexpr int kFailedDependency = 424;  // the audit log shows it for a write that was not committed
constexpr ErrorCode kErrorsWithoutEffect[] = {ErrorCode::kUnavailable, ErrorCode::kResourceExhausted,
                                              ErrorCode::kInvalidArgument};

// The requests keep the headers that identify their sender, but have their own body and format.
bool is_inherited(std::string_view header) {
  const std::string name = to_lower(header);
  return !name.starts_with("content-") && !name.starts_with("accept") && name != "upgrade" &&
         name != "connection" && name != "transfer-encoding";
}

http::Request request_of(const TransactionRequest& given, const http::Request& of_client) {
  http::Request request = make_request(given.method, given.target, given.body, given.content_type);
  request.query.emplace(request.query.begin(), "pretty", "false");
  for (const http::Header& header : of_client.headers)
    if (is_inherited(header.first)) request.headers.push_back(header);
  request.peer = of_client.peer;
  request.remote_address = of_client.remote_address;
  request.tls = of_client.tls;
  return request;
}

// A Call also has the user and an audit event, which repeat parts of the headers.
std::size_t bytes_kept_for(const http::Request& request) {
  std::size_t bytes = kBytesOfCall + request.body.size();
  for (const http::Headers* pairs : {&request.headers, &request.query})
    for (const auto& [name, value] : *pairs) bytes += 3 * (sizeof(http::Header) + name.size() + value.size());
  return bytes;
}

std::string text_of(const http::Response& response) {
  std::string text;
  for (const http::Chunk& chunk : response.body) text += chunk.bytes;
  return text;
}

void replace_revision(std::string& object, store::Revision staged, store::Revision committed) {
  constexpr std::string_view kName = R"("resourceVersion":")";
  const std::string digits = std::to_string(staged);
  if (const std::size_t at = object.find(std::string(kName) + digits); at != std::string::npos)
    object.replace(at + kName.size(), digits.size(), std::to_string(committed));
}

// One thread at a time works on a transaction. Its requests start on the connection's thread, like all
// requests, and its own steps run on workers.
class Transaction : public std::enable_shared_from_this<Transaction> {
 public:
  Transaction(CallPtr call, std::vector<TransactionRequest> requests, UserPlaces::Place place)
      : call_(std::move(call)), requests_(std::move(requests)), place_(std::move(place)) {}
  ~Transaction() {
    contain("end of a transaction", [this] { record_finished(); });
  }

  void begin_attempt() {
    record_finished();
    staged_ = std::make_shared<StagedStore>(call_->core.store,
                                            std::make_shared<Premises>(call_->core.store, call_->core.roles));
    kept_bytes_ = 0;
    has_paid_ = false;
    hold_and_go_on(0);
  }

 private:
  struct Finished {
    CallPtr call;
    http::Response response;
    std::optional<StagedStore::Written> written;  // empty if the request has changed nothing
  };

  void on_worker(std::function<void()> step) { go_on_in_turn(call_, std::move(step)); }

  void go_on() {
    if (call_->exchange->closed()) return;
    if (time_left_ms(*call_).value_or(1) <= 0) return fail(deadline_exceeded());
    if (finished_.size() == requests_.size()) return has_paid_ ? check_and_commit() : pay();
    call_->exchange->post(0, [self = shared_from_this()] { self->start_request(); });
  }

  void start_request() {
    const auto answered = [self = shared_from_this()](CallPtr call, http::Response response) {
      self->on_worker([self, call = std::move(call), response = std::move(response)] {
        self->take_answer({call, response, self->staged_->take_written()});
      });
    };
    const auto call = std::make_shared<Call>(call_->core);
    call->staged = staged_;
    const auto exchange = std::make_shared<StagedExchange>(
        call_->exchange, request_of(requests_[finished_.size()], call_->request()), answered);
    api::ApiResult<void> passed = pass_head(*call, exchange->request());
    call->exchange = exchange;
    if (passed.ok() && exchange->request().body.size() > max_body_bytes(*call))
      passed = api::request_too_large("the body is too large for this request");
    if (!passed.ok()) return respond_status(call, passed.error());
    pass_body(call);
  }

  void take_answer(Finished one) {
    if (one.call == nullptr) return fail(api::internal_error("a request of the transaction has no answer"));
    if (one.response.status >= 300) {
      record(*one.call, one.response);
      take_warnings(*one.call);
      api::Status status = api::Status::from_json(json::parse(text_of(one.response)).value_or({}));
      status.code = one.response.status;
      return fail_at(finished_.size(), std::move(status));
    }
    kept_bytes_ += bytes_kept_for(one.call->request()) + http::size_of(one.response.body);
    for (const std::string& warning : one.call->warnings) kept_bytes_ += sizeof warning + warning.size();
    finished_.push_back(std::move(one));
    const std::size_t staged_bytes = staged_->bytes();
    const std::size_t kept_bytes = kept_bytes_ + staged_->premises()->bytes();
    if (staged_bytes > kMostStagedBytes || kept_bytes > kMostKeptBytes)
      return fail(
          api::request_too_large("the objects are too large for one transaction: send fewer of them"));
    // The staged values are kept as entries and as ops, and the commit copies them.
    hold_and_go_on(kept_bytes + 3 * staged_bytes);
  }

  // Counts `bytes` and the parsed requests toward the sender's share of memory.
  void hold_and_go_on(std::size_t bytes) {
    for (const TransactionRequest& request : requests_)
      bytes += request.target.size() + request.body.capacity();
    if (!call_->exchange->hold_answer(bytes))
      return fail(api::too_many_requests("too many large requests are being handled; try again later", 1));
    go_on();
  }

  // A commit goes into the log of the store even if it loses. So the sender pays for all of its bytes,
  // including the deletions and small objects that a single request gets for free.
  void pay() {
    has_paid_ = true;
    const api::ApiResult<WritePause> pause = charge_stored_bytes(*call_, staged_->bytes());
    if (!pause.ok()) return fail(pause.error());
    if (pause->ms == 0) return check_and_commit();
    call_->exchange->post(pause->ms,
                          [self = shared_from_this()] { self->on_worker([self] { self->go_on(); }); });
  }

  // The sender can delay its requests, and also this task. So all checks and the commit are in one task.
  void check_and_commit() {
    for (std::size_t index = 0; index < finished_.size(); ++index)
      if (!has_recent_access(*finished_[index].call) && !is_authorized_at_once(index)) return;
    if (!staged_->premises()->still_hold()) return try_again();
    commit();
  }

  // Otherwise the transaction fails, or goes on after the authorization webhook has answered.
  bool is_authorized_at_once(std::size_t index) {
    struct Check {
      api::ApiResult<void> passed;
      std::atomic<bool> is_half_done = false;  // the callback has run, or this function has returned
    };
    const auto check = std::make_shared<Check>();
    finished_[index].call->on_worker = true;
    authorize_again(
        finished_[index].call, [self = shared_from_this(), index, check](const api::ApiResult<void>& passed) {
          check->passed = passed;
          if (!check->is_half_done.exchange(true)) return;
          self->on_worker(
              [self, index, passed] { passed.ok() ? self->go_on() : self->fail_at(index, passed.error()); });
        });
    if (!check->is_half_done.exchange(true)) return false;
    if (!check->passed.ok()) fail_at(index, check->passed.error());
    return check->passed.ok();
  }

  void try_again() {
    if (--attempts_left_ > 0) return begin_attempt();
    fail(api::too_many_requests(
        "other clients keep changing the objects that this transaction needs; try again", 1));
  }

  void commit() {
    store::Txn sequence = staged_->sequence();
    if (sequence.ops.empty()) return succeed({});
    const std::int64_t now_unix_ms = call_->core.clock.unix_ms();
    for (store::Op& op : sequence.ops) {
      if (op.type != store::Op::Type::kPut) continue;
      const Result<store::EntryPtr> stored = call_->core.store.get(op.key);
      if (!stored.ok() && stored.error().code != ErrorCode::kNotFound)
        return fail(status_of_store_error(stored.error()));
      set_commit_time(op.value, stored.ok() ? (*stored)->value : std::string_view(), now_unix_ms);
    }
    is_outcome_known_ = false;
    call_->core.store.txn(std::move(sequence), [self = shared_from_this()](Result<store::TxnResult> result) {
      // This runs even if the client has gone, so that the history and the audit log learn of the writes.
      contain("commit of a transaction", [&] { self->take_outcome(std::move(result)); });
    });
  }

  // It runs on the store's thread.
  void take_outcome(Result<store::TxnResult> result) {
    is_committed_ = result.ok() && result->succeeded;
    is_outcome_known_ = result.ok() || std::ranges::contains(kErrorsWithoutEffect, result.error().code);
    History* const history = is_committed_ ? history_of(call_->core.store) : nullptr;
    // All changes get the same time, so that a restore to a point in time has all of them or none.
    const std::int64_t unix_ms = call_->core.clock.unix_ms();
    for (const Finished& one : finished_) {
      if (history == nullptr || !one.written || result->entries[one.written->op] == nullptr) continue;
      history->note(result->entries[one.written->op]->mod_revision, unix_ms, encode_author(*one.call));
    }
    on_worker([self = shared_from_this(), result = std::move(result)] {
      if (!result.ok()) return self->fail(status_of_store_error(result.error()));
      if (result->succeeded) return self->succeed(result->entries);
      self->try_again();
    });
  }

  void succeed(const std::vector<store::EntryPtr>& entries) {
    is_committed_ = true;
    std::string text = R"({"results":[)";
    for (Finished& one : finished_) {
      std::string object = text_of(one.response);
      if (const store::EntryPtr entry = one.written ? entries[one.written->op] : nullptr) {
        replace_revision(object, one.written->revision, entry->mod_revision);
        copy_timestamps(entry->value, object);
      }
      text.append(R"({"code":)").append(std::to_string(one.response.status));
      text.append(R"(,"object":)").append(trim(object)).append("},");
      one.response.body = {http::Chunk::of(std::move(object))};
      take_warnings(*one.call);
    }
    text.back() = ']';
    record_finished();
    respond_text(call_, 200, std::move(text) + "}\n", "application/json");
  }

  // kubectl shows only the message, so that names the request, too.
  void fail_at(std::size_t index, api::Status status) {
    const std::string field = "requests[" + std::to_string(index) + "]";
    status.message.insert(0, field + ": ");
    fail(std::move(status), field);
  }

  void fail(api::Status status, std::string field = {}) {
    if (is_outcome_known_)
      status.causes.push_back({.reason = "TransactionAborted",
                               .message = "the transaction has written nothing",
                               .field = std::move(field)});
    record_finished();
    respond_status(call_, status);
  }

  void take_warnings(const Call& call) {
    for (const std::string& warning : call.warnings)
      if (call_->warnings.size() < kMostWarningsOfTransaction) call_->warnings.push_back(warning);
  }

  // Ends the finished requests in the audit log, with the outcome of their transaction.
  void record_finished() {
    for (const Finished& one : std::exchange(finished_, {})) {
      if (is_committed_ && one.written && one.call->audit != nullptr) one.call->audit->mark_changed();
      record(*one.call, is_committed_
                            ? one.response
                            : http::Response{.status = is_outcome_known_ ? kFailedDependency : 504});
    }
  }

  void record(const Call& call, const http::Response& response) const {
    if (call.audit == nullptr) return;
    call.audit->annotate("coxswain.io/transaction", id_);
    call.audit->answered(&call.request(), response);
  }

  const CallPtr call_;
  const std::vector<TransactionRequest> requests_;
  const UserPlaces::Place place_;
  const std::string id_ = make_uuid(call_->core.random);
  int attempts_left_ = kTransactionAttempts;
  bool is_committed_ = false, is_outcome_known_ = true;
  // These belong to the current attempt.
  std::shared_ptr<StagedStore> staged_;
  std::vector<Finished> finished_;
  std::size_t kept_bytes_ = 0;
  bool has_paid_ = false;
};

}  // namespace

void handle_transaction(const CallPtr& call) {
  const http::Request& request = call->request();
  if (!call->core.store.stats().commits_sequences)
    return respond_status(
        call,
        api::Status(
            501, "NotImplemented",
            "transactions need the built-in store, and a release with transactions on all api-servers"));
  if (request.method == "GET")
    return respond_json(
        call, 200,
        json::Value::object({{"maxRequests", kMostRequestsOfTransaction}, {"maxBytes", kMostBodyBytes}}));
  if (request.method != "POST")
    return respond_status(call, api::Status(405, "MethodNotAllowed", "use POST for this endpoint"));
  // Nodes need no transactions, and their limit of certificate requests counts only committed objects.
  if (is_node_or_joining(call->user) || payer_of_call(*call).rank == http::Rank::kNode)
    return respond_status(
        call, api::Status(403, "Forbidden",
                          "nodes and bootstrap tokens may not use transactions: send single requests"));
  // A client that expects a dry run must not get real writes.
  const auto is_timeout = [](const auto& parameter) { return parameter.first == "timeout"; };
  if (!std::ranges::all_of(request.query, is_timeout))
    return respond_status(call, api::bad_request("this endpoint has no other parameter than `timeout`"));
  // Their requests take no turns with those of other users on the I/O threads, so a user may have only a few.
  const UserPlaces::Place place = call->core.transaction_places.take(call->payer);
  if (place == nullptr)
    return respond_status(call, api::too_many_requests("too many transactions are open; try again", 1));
  continue_on_worker(call, Lane::kOrdinary, [call, place] {
    if (const api::ApiResult<void> unpacked = unpack_body(*call); !unpacked.ok())
      return respond_status(call, unpacked.error());
    api::ApiResult<std::vector<TransactionRequest>> requests = parse_transaction(call->request().body);
    if (!requests.ok()) return respond_status(call, requests.error());
    leave_seats(*call);                // each request takes its own
    call->exchange->on_closed([] {});  // lets the connection notice that the client has gone
    std::make_shared<Transaction>(call, *std::move(requests), place)->begin_attempt();
  });
}

api::ApiResult<void> check_can_be_staged(const Call& call) {
  const Call::Handler staged[] = {handle_create, handle_update, handle_patch, handle_delete,
                                  handle_unknown_kind};
  if (!std::ranges::contains(staged, call.handler) || !call.info.subresource.empty())
    return api::Status(501, "NotImplemented",
                       "a transaction can create, update, patch and delete single objects, but not those of "
                       "an APIService, and no subresources");
  const CustomKind* kind = call.resource == nullptr ? nullptr : custom_kind(*call.resource);
  if (kind != nullptr &&
      call.staged->has_written_object(std::string(kDefinitionPrefix) + kind->definition.name))
    return api::bad_request("this transaction changes the CustomResourceDefinition " + kind->definition.name +
                            ": write it before the transaction, because its objects need its new schema");
  return {};
}

}  // namespace coxswain::registry
