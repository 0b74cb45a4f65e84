#include "libs/registry/sealing/data_keys.h"

namespace coxswain::registry::sealing {
namespace {

Result<void> unwrap_ring(const KeyWrapper& wrapper, DataKeys& out) {
  COX_ASSIGN_OR_RETURN(out.ring, parse_key_ring(out.row->value));
  std::map<KeyNumber, pki::CipherKey> keys;
  for (const WrappedKey& key : out.ring.keys) {
    COX_ASSIGN_OR_RETURN(keys[key.number], wrapper.unwrap(out.ring.master, key.wrapped));
  }
  out.keys = std::move(keys);
  return {};
}

}  // namespace

Result<void> DataKeys::seal(store::Op& op) const {
  if (problem) return *problem;
  COX_CHECK(!keys.empty());
  const auto& [number, key] = *keys.rbegin();
  COX_ASSIGN_OR_RETURN(op.value, seal_value(number, key, op.key, op.value, op.splice_at));
  op.splice_at = store::kNoSplice;
  return {};
}

Result<PlainValue> DataKeys::open(const store::Entry& entry) const {
  if (problem) return *problem;
  const auto unreadable = [&entry](ErrorCode code, const std::string& why) {
    return make_error(code, std::string(entry.key) + " cannot be decrypted: " + why +
                                ". Restore a snapshot, or delete it with `coxctl store keys reset`");
  };
  const std::optional<KeyNumber> number = key_number_of(entry.value);
  if (!number) return unreadable(ErrorCode::kCorruption, "its format is unknown");
  const auto key = keys.find(*number);
  if (key == keys.end())
    return unreadable(ErrorCode::kCompacted,
                      "the store does not have the data key " + std::to_string(*number));
  Result<PlainValue> plain = open_value(key->second, entry.key, entry.value);
  if (!plain.ok()) return unreadable(plain.error().code, plain.error().message);
  return plain;
}

Result<DataKeysPtr> CurrentKeys::get() const {
  Result<store::EntryPtr> row = store_.get(kKeyRingKey);
  if (!row.ok() && row.error().code != ErrorCode::kNotFound) return std::move(row).error();
  if (!row.ok()) return std::make_shared<const DataKeys>();
  const std::lock_guard lock(mutex_);
  if (last_ != nullptr && last_->row == *row) return last_;
  auto keys = std::make_shared<DataKeys>();
  keys->row = *row;
  if (const Result<void> done = unwrap_ring(wrapper_, *keys); !done.ok()) {
    // Never returns kNotFound, because callers would conclude that the Secret does not exist.
    const ErrorCode code =
        done.error().code == ErrorCode::kUnavailable ? ErrorCode::kUnavailable : ErrorCode::kCorruption;
    keys->problem = make_error(code, "Secrets cannot be read or written: " + done.error().message);
  }
  last_ = std::move(keys);
  return last_;
}

void CurrentKeys::forget_problem() {
  const std::lock_guard lock(mutex_);
  if (last_ != nullptr && last_->problem) last_.reset();
}

}  // namespace coxswain::registry::sealing
