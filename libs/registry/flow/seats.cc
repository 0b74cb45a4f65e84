#include "libs/registry/flow/seats.h"

#include <algorithm>

#include "libs/common/json/members.h"

namespace coxswain::registry {
namespace {

const json::Value& shares_of(const json::Value& level) {
  const json::Value* found = level.find_path({"spec", "limited"});
  if (found == nullptr) found = level.find_path({"spec", "exempt"});
  static const json::Value none;
  return found == nullptr ? none : *found;
}

}  // namespace

std::map<std::string, LevelLimits> divide_seats(const std::vector<json::Value>& levels, std::int64_t total) {
  std::int64_t shares = 0;
  for (const json::Value& level : levels) shares += shares_of(level).get_int("nominalConcurrencyShares");
  shares = std::max<std::int64_t>(shares, 1);
  std::map<std::string, LevelLimits> out;
  for (const json::Value& level : levels) {
    const json::Value& given = shares_of(level);
    LevelLimits& limits = out[level.get_string_path({"metadata", "name"})];
    limits.nominal = (total * given.get_int("nominalConcurrencyShares") + shares - 1) / shares;
    const auto part = [&](std::int64_t percent) { return (limits.nominal * percent + 50) / 100; };
    limits.lendable = part(given.get_int("lendablePercent"));
    const std::optional<std::int64_t> borrowing = json::int_at(given, "borrowingLimitPercent");
    limits.borrowable = borrowing ? part(*borrowing) : total;
    if (const json::Value* queuing = given.find_path({"limitResponse", "queuing"})) {
      limits.waiting = queuing->get_int("queues") * queuing->get_int("queueLengthLimit");
      limits.waiting_in_flow = queuing->get_int("handSize") * queuing->get_int("queueLengthLimit");
    }
  }
  return out;
}

Seats::Started Seats::configure(const std::map<std::string, LevelLimits>& limits) {
  std::erase_if(levels_, [&](const auto& level) {
    return !limits.contains(level.first) && level.second.flows.empty();
  });
  for (auto& [name, level] : levels_) level.limits.lendable = 0;
  for (const auto& [name, given] : limits) levels_[name].limits = given;
  Started started;
  start_waiting(started);
  return started;
}

// A priority level gets its own seats at once, even while other levels have borrowed them. Those levels then
// start no request until they have returned the seats.
bool Seats::fits(const Level& level, std::int64_t seats) const {
  const std::int64_t borrowed = level.used + seats - level.limits.nominal;
  if (borrowed <= 0 || level.used == 0) return true;
  std::int64_t spare = 0;
  for (const auto& [name, other] : levels_)
    if (&other != &level) spare += std::min(other.limits.lendable, other.limits.nominal - other.used);
  return borrowed <= std::min(spare, level.limits.borrowable);
}

void Seats::occupy(Level& level, Flow& flow, std::int64_t seats) {
  auto queued = level.queue.extract({flow.used, flow.turn});
  level.used += seats;
  flow.used += seats;
  if (seats > 0) flow.turn = ++turns_;
  if (queued.empty()) return;
  queued.key() = {flow.used, flow.turn};
  level.queue.insert(std::move(queued));
}

void Seats::run(Request& request) {
  request.is_running_ = true;
  ++request.level_->dispatched;
  occupy(*request.level_, *request.flow_, request.seats);
}

void Seats::unqueue(Request& request) {
  Flow& flow = *request.flow_;
  flow.waiting.erase(request.place_);
  if (flow.waiting.empty()) request.level_->queue.erase({flow.used, flow.turn});
  --request.level_->waiting;
  --waiting_;
}

Seats::Outcome Seats::enter(Request& request, const std::string& level_name, const std::string& flow_name) {
  Level& level = levels_[level_name];
  request.seats = std::max<std::int64_t>(1, std::min(request.seats, level.limits.nominal));
  const auto [entry, is_new] = level.flows.try_emplace(flow_name);
  Flow& flow = entry->second;
  if (is_new) flow = {&entry->first, 0, ++turns_, {}};
  const bool is_next =
      level.queue.empty() || (flow.waiting.empty() && flow.used < level.queue.begin()->first.first);
  const bool runs = (is_new && request.has_own_seat) || (is_next && fits(level, request.seats));
  if (!runs) {
    // A flow without waiting requests may exceed the level's queue limit by one. Otherwise its user would be
    // refused because other flows have filled the queue.
    const bool is_full =
        level.waiting >= level.limits.waiting && !(request.has_own_seat && flow.waiting.empty());
    if (is_full || std::ssize(flow.waiting) >= level.limits.waiting_in_flow) {
      if (is_new) level.flows.erase(entry);
      ++level.refused;
      return Outcome::kRefused;
    }
    std::list<Request*> place = {&request};  // allocates first, so that a failure changes nothing
    level.queue.emplace(Rank{flow.used, flow.turn}, &flow);
    request.place_ = place.begin();
    flow.waiting.splice(flow.waiting.end(), place);
    ++level.waiting;
    ++waiting_;
  }
  request.level_ = &level;
  request.flow_ = &flow;
  if (runs) run(request);
  return runs ? Outcome::kRuns : Outcome::kWaits;
}

void Seats::start_first(Flow& flow, Started& started) {
  Request& first = *started.emplace_back(flow.waiting.front());
  unqueue(first);
  run(first);
}

// The level that has borrowed the least comes first.
void Seats::start_waiting(Started& started) {
  while (waiting_ > 0) {
    Level* next = nullptr;
    for (auto& [name, level] : levels_) {
      if (level.queue.empty() || !fits(level, level.queue.begin()->second->waiting.front()->seats)) continue;
      if (next == nullptr || level.used - level.limits.nominal < next->used - next->limits.nominal)
        next = &level;
    }
    if (next == nullptr) return;
    start_first(*next->queue.begin()->second, started);
  }
}

Seats::Started Seats::leave(Request& request) {
  Started started;
  if (request.flow_ == nullptr) return started;
  Level& level = *request.level_;
  Flow& flow = *request.flow_;
  if (request.is_running_) {
    occupy(level, flow, -request.seats);
  } else {
    unqueue(request);
    ++level.refused;
  }
  request.flow_ = nullptr;
  request.is_running_ = false;
  if (flow.used == 0 && flow.waiting.empty())
    level.flows.erase(level.flows.find(*flow.name));
  else if (flow.used == 0 && flow.waiting.front()->has_own_seat)
    start_first(flow, started);
  start_waiting(started);
  return started;
}

}  // namespace coxswain::registry
