// Fuzzes the reader for the table files of a damaged store. The input is also tried with corrected checksums,
// so that the reader gets as far as its rows.
#include <cstddef>
#include <cstdint>

#include "libs/store/backup/state_remains.h"
#include "libs/store/engine/table_rows.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string block(reinterpret_cast<const char*>(data), size);
  coxswain::store::StateRemains remains;
  for (const bool compressed : {false, true})
    remains.take_table(block + coxswain::store::block_trailer(block, compressed));
  (void)remains.complete();
  return 0;
}
