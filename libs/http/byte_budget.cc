#include "libs/http/byte_budget.h"

#include <algorithm>
#include <utility>

namespace coxswain::http {

ByteBudget::ByteBudget(std::size_t total, std::size_t share, std::size_t strangers_share)
    : parts_{Part{total / 4, strangers_share}, Part{total - total / 4, share}, Part{total - total / 8, share},
             Part{total, share}} {}

// An empty budget admits one answer of any size, so a rank can exceed its limit. That excess is not counted
// against higher ranks, or it would use up their reserved memory.
std::size_t ByteBudget::held_against(Rank rank) const {
  std::size_t held = 0;
  for (std::size_t i = 0; i < kRanks; ++i) {
    held += parts_[i].held.bytes;
    if (i < index_of(rank)) held = std::min(held, parts_[i].limit);
  }
  return held;
}

std::size_t ByteBudget::held_within_limits() const {
  std::size_t held = 0;
  for (const Part& part : parts_) held += part.held.bytes - part.held.excess;
  return held;
}

bool ByteBudget::take(const Payer& payer, std::size_t bytes, std::size_t before) {
  if (bytes == 0) return true;
  const std::lock_guard lock(mutex_);
  Part& part = parts_[index_of(payer.rank)];
  const auto room_beside = [&part](std::size_t held) { return part.limit - std::min(held, part.limit); };
  auto own = part.by_payer.find(payer.name);
  const std::size_t mine = own == part.by_payer.end() ? 0 : own->second.bytes;
  const std::size_t room = room_beside(held_within_limits());
  const bool is_excess = bytes > room || mine + bytes > std::min(part.share, room - bytes);
  if (is_excess) {
    const std::size_t held = held_against(payer.rank);
    if (mine > before || (held != 0 && bytes > room_beside(held))) return false;
  }
  if (own == part.by_payer.end()) own = part.by_payer.emplace(payer.name, Held()).first;
  for (Held* held : {&own->second, &part.held}) {
    held->bytes += bytes;
    if (is_excess) held->excess += bytes;
  }
  return true;
}

void ByteBudget::give(const Payer& payer, std::size_t bytes) noexcept {
  const std::lock_guard lock(mutex_);
  Part& part = parts_[index_of(payer.rank)];
  const auto own = part.by_payer.find(payer.name);
  if (own == part.by_payer.end()) return;
  const Held given{std::min(bytes, own->second.bytes), std::min(bytes, own->second.excess)};
  for (Held* held : {&own->second, &part.held}) {
    held->bytes -= given.bytes;
    held->excess -= given.excess;
  }
  if (own->second.bytes == 0) part.by_payer.erase(own);
}

std::size_t ByteBudget::held() const {
  const std::lock_guard lock(mutex_);
  std::size_t held = 0;
  for (const Part& part : parts_) held += part.held.bytes;
  return held;
}

bool HeldBytes::resize(ByteBudget& budget, const Payer& payer, std::size_t bytes) {
  // Reserves in steps, so that a body that grows packet by packet rarely calls the budget.
  constexpr std::size_t kStep = 64 * 1024;
  const std::size_t wanted = bytes <= kFree ? 0 : (bytes + kStep - 1) / kStep * kStep;
  if (wanted > counted_) {
    if (budget_ == nullptr) payer_ = payer;
    if (!budget.take(payer_, wanted - counted_, counted_)) return false;
    budget_ = &budget;
  } else if (wanted < counted_) {
    budget_->give(payer_, counted_ - wanted);
  }
  counted_ = wanted;
  return true;
}

void HeldBytes::release() noexcept {
  if (counted_ != 0) budget_->give(payer_, counted_);
  counted_ = 0;
  budget_ = nullptr;
}

void HeldBytes::swap(HeldBytes& other) noexcept {
  std::swap(budget_, other.budget_);
  std::swap(payer_, other.payer_);
  std::swap(counted_, other.counted_);
}

}  // namespace coxswain::http
