// An in-memory engine whose reads, writes and flushes fail on demand.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "libs/store/engine/engine.h"

namespace coxswain::simulation {

class FaultyEngine : public store::Engine {
 public:
  explicit FaultyEngine(std::shared_ptr<store::MemoryDisk> disk)
      : engine_(store::open_memory_engine(std::move(disk))) {}

  void fail_writes(std::uint64_t next) { failing_writes_ = next; }
  void fail_flushes(std::uint64_t next) { failing_flushes_ = next; }
  void fail_reads(std::uint64_t next) { failing_reads_ = next; }
  void break_disk() { broken_ = true; }      // every call fails from now on
  void spoil_block() { bad_block_ = true; }  // scans and images fail until the rows are replaced
  bool has_bad_block() const { return bad_block_; }
  bool broken() const { return broken_; }
  // The next scan pauses after its last row while `others` runs.
  void after_next_scan(std::function<void()> others) { after_scan_ = std::move(others); }

  Result<void> write(const store::EngineBatch& batch) override {
    if (broken_) return unreadable();
    if (fails(&failing_writes_)) return full();
    return engine_->write(batch);
  }
  Result<void> flush() override {
    if (broken_) return unreadable();
    if (fails(&failing_flushes_)) return full();
    return engine_->flush();
  }
  Result<std::optional<std::string>> get(store::Family family, std::string_view key) const override {
    if (broken_ || fails(&failing_reads_)) return unreadable();
    return engine_->get(family, key);
  }
  Result<void> scan(store::Family family, std::string_view from, const Visitor& visit) const override {
    if (!broken_ && !bad_block_ && !fails(&failing_reads_)) {
      const std::function<void()> others = std::exchange(after_scan_, nullptr);
      Result<void> scanned = engine_->scan(family, from, visit);
      if (others) others();
      return scanned;
    }
    int readable = 2;  // the number of rows before the unreadable row
    COX_RETURN_IF_ERROR(engine_->scan(family, from, [&](std::string_view key, std::string_view value) {
      return readable-- > 0 && visit(key, value);
    }));
    return unreadable();
  }
  Result<void> reopen() override { return broken_ ? Result<void>(unreadable()) : engine_->reopen(); }
  std::int64_t disk_bytes() const override { return engine_->disk_bytes(); }
  Result<std::unique_ptr<store::EngineImage>> image() const override {
    if (broken_ || bad_block_ || fails(&failing_reads_)) return unreadable();
    return engine_->image();
  }
  Result<std::unique_ptr<store::EngineCopy>> start_copy() override {
    if (broken_) return unreadable();
    return engine_->start_copy();
  }
  Result<void> adopt(std::unique_ptr<store::EngineCopy> copy) override {
    if (broken_) return unreadable();
    if (fails(&failing_writes_)) return full();
    bad_block_ = false;
    return engine_->adopt(std::move(copy));
  }

 private:
  static bool fails(std::uint64_t* left) { return *left > 0 && (*left)-- > 0; }
  static Error full() { return make_error(ErrorCode::kResourceExhausted, "no space (simulated)"); }
  static Error unreadable() { return make_error(ErrorCode::kIo, "input/output error (simulated)"); }

  const std::unique_ptr<store::Engine> engine_;
  std::uint64_t failing_writes_ = 0;
  std::uint64_t failing_flushes_ = 0;
  mutable std::uint64_t failing_reads_ = 0;
  bool broken_ = false;
  bool bad_block_ = false;
  mutable std::function<void()> after_scan_;
};

}  // namespace coxswain::simulation
