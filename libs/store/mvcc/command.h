// The commands in the log, and their encoding. Commands are deterministic: applying the same commands in the
// same order gives the same state on every member. The format is in docs/store.md.
#pragma once

#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "libs/store/mvcc/sessions.h"
#include "libs/store/mvcc/state_hash.h"
#include "libs/store/release.h"
#include "libs/store/store.h"

namespace coxswain::store {

struct Command {
  // The value 3 is reserved for a command with an origin.
  enum class Type : std::uint8_t {
    kTxn = 1,
    kCompact = 2,
    kCheck = 4,
    kReport = 5,
    kRaise = 6,
    kSequence = 7
  };
  Type type = Type::kTxn;
  Txn txn;  // used by kTxn and kSequence
  Revision compact_to =
      0;  // Used by kCompact. For kRaise, the revision at which a restored state continues without history.
  std::uint64_t check = 0;  // kReport: the index of the check
  StateHash hash;           // kReport: the reporting member's state hash at that index
  std::optional<Origin> origin;

  bool has_txn() const { return type == Type::kTxn || type == Type::kSequence; }
};

// The lowest level of the group at which a command may be in the log (libs/store/release.h).
constexpr Level level_of(Command::Type type) {
  switch (type) {
    case Command::Type::kTxn:
    case Command::Type::kCompact:
      return 1;
    case Command::Type::kCheck:
    case Command::Type::kReport:
    case Command::Type::kRaise:
      return 2;
    case Command::Type::kSequence:
      return 5;
  }
  return std::numeric_limits<Level>::max();  // The command is from a newer release.
}
// The level of an encoded command that has no origin.
Level level_of(std::string_view command);

// kInvalidArgument: a key is empty, repeated or contains NUL, a splice is outside of its value, or a value or
// the whole transaction is too large.
Result<void> check_txn(const Txn& txn, std::size_t max_value_bytes, std::size_t max_bytes);

std::string encode_txn(const Txn& txn);
std::string encode_compact(Revision revision);
std::string encode_raise(Revision revision);
std::string encode_check();
std::string encode_report(std::uint64_t check, const StateHash& hash);
// Prefixes an encoded command with its origin.
std::string encode_with_origin(const Origin& origin, std::string_view command);
// Fails with kCorruption, or with kInvalidArgument if the command's level is above `known`.
Result<Command> decode_command(std::string_view bytes, Level known = this_release().level);

}  // namespace coxswain::store
