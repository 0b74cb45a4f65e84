#include "libs/store/replica/disk_check.h"

#include <utility>

namespace coxswain::store {

DiskCheck::DiskCheck(std::shared_ptr<Engine> engine)
    : thread_([this, engine = std::move(engine)](const std::stop_token& stop) {
        promise_.set_value(engine->verify([&stop] { return stop.stop_requested(); }));
      }) {}

std::optional<Result<void>> DiskCheck::take_outcome(std::chrono::milliseconds patience) {
  if (outcome_.wait_for(patience) != std::future_status::ready) return std::nullopt;
  return outcome_.get();
}

}  // namespace coxswain::store
