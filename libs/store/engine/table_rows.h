// Finds the rows in a table file of RocksDB that may be damaged (decision 0050). It needs neither the index
// nor the footer of the file, so damage costs only the blocks that it touches. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace coxswain::store {

// A row without a value deletes that key in older tables.
using TableRowVisitor = std::function<void(std::string_view key, std::optional<std::string_view> value)>;

// Visits the rows of all blocks whose checksum is right. Of several rows with one key, the newest comes
// first.
void find_table_rows(std::string_view file, const TableRowVisitor& visit);

// Returns the bytes that follow `block` in a table: its kind of compression, and its checksum.
std::string block_trailer(std::string_view block, bool compressed);

}  // namespace coxswain::store
