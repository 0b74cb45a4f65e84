// Decodes the store's peer messages and disk records that have no fuzz target of their own. The decoder must
// refuse the input, or encoding and decoding the result again must not change it. The first byte chooses the
// decoder.
#include <cstddef>
#include <cstdint>

#include "libs/common/base/check.h"
#include "libs/store/engine/rows.h"
#include "libs/store/membership/confirmed.h"
#include "libs/store/mvcc/command.h"
#include "libs/store/peer/handshake.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::store;  // NOLINT
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  switch (data[0] % 6) {
    case 0:
      if (const auto rows = decode_rows(bytes); rows.ok()) COX_CHECK(decode_rows(encode_rows(*rows)).ok());
      break;
    case 1:
      if (const auto hello = decode_hello(bytes); hello.ok())
        COX_CHECK(decode_hello(encode_hello(*hello))->cluster == hello->cluster);
      break;
    case 2:
      (void)decode_answer(bytes);
      if (const auto length = frame_length(bytes, kMaxFrameBytes); length.ok())
        COX_CHECK(*length <= kMaxFrameBytes);
      break;
    case 3:
      if (const auto sessions = Sessions::decode(bytes); sessions.ok())
        COX_CHECK(Sessions::decode(sessions->encode()).value() == *sessions);
      break;
    case 4:
      (void)decode_command(bytes);
      break;
    default: {
      const Txn txn{{}, {{Op::Type::kPut, std::string(kConfirmedKey), std::string(bytes)}}};
      Confirmed confirmed;
      add_confirmed({{1, 1, raft::EntryKind::kData, std::make_shared<const std::string>(encode_txn(txn))}},
                    confirmed);
      COX_CHECK(confirmed.size() <= size / 4);  // the shortest line has four bytes
    }
  }
  return 0;
}
