#include "libs/store/log/remains.h"

#include <catch2/catch.hpp>

#include "libs/store/log/payload.h"
#include "libs/store/log/record.h"

namespace coxswain::store {
namespace {

struct Written {
  raft::Index index;
  raft::Term term;
  bool damaged = false;
};

std::string file_with(const std::vector<Written>& entries) {
  std::string file = make_segment_header(1);
  std::uint64_t number = 0;
  for (const Written& entry : entries) {
    std::string head(1, static_cast<char>(PayloadKind::kEntry));
    for (const std::uint64_t value : {entry.index, entry.term, std::uint64_t{0}}) put_varint(&head, value);
    const std::size_t at = file.size();
    append_record(&file, ++number, 0, head, "command");
    if (entry.damaged) file[at + kRecordHeaderBytes] ^= 1;
  }
  return file + std::string(64, '\0');
}

TEST_CASE("a damaged log yields the entries after the state, up to the first doubtful entry") {
  struct Row {
    const char* name;
    std::vector<Written> log;
    std::vector<raft::Term> found;  // the terms of the entries found after entry 2, which has term 1
    raft::Index last_named;
  };
  const Row row = GENERATE(values<Row>({
      {"no damage", {{1, 1}, {2, 1}, {3, 1}, {4, 2}}, {1, 2}, 4},
      {"damage that the state covers", {{1, 1}, {2, 1, true}, {3, 2}, {4, 3}}, {2, 3}, 4},
      {"damage after the state", {{2, 1}, {3, 1}, {4, 1, true}, {5, 1}}, {1}, 5},
      {"replaced entries", {{2, 1}, {3, 1}, {4, 1}, {3, 2}}, {2}, 3},
      {"the damaged entry was replaced", {{2, 1}, {3, 1, true}, {4, 1}, {3, 2}, {4, 2}}, {2, 2}, 4},
      {"the replacing entry is damaged", {{2, 1}, {3, 1}, {3, 2, true}, {4, 2}, {5, 2}}, {1}, 5},
      {"the state was copied from another log", {{1, 1}, {2, 3}, {3, 3}}, {}, 3},
      {"the log ends before the state", {{1, 1}}, {}, 1},
  }));
  INFO(row.name);
  LogRemains remains(2, 1);
  remains.take_file(file_with(row.log));
  std::vector<raft::Term> found;
  for (const raft::Entry& entry : remains.entries()) found.push_back(entry.term);
  CHECK(found == row.found);
  CHECK(remains.last_named() == row.last_named);
}

TEST_CASE("reading a damaged log shows whether its end is lost") {
  const std::string whole = file_with({{1, 1}, {2, 1}});
  std::string closed = whole.substr(0, whole.size() - 64);
  append_record(&closed, 0, 3, "", "");
  struct Row {
    const char* name;
    std::vector<std::string> files;
    bool lost;
  };
  const Row rows[] = {
      {"no damage", {whole}, false},
      {"earlier damage", {file_with({{1, 1, true}, {2, 1}})}, false},
      {"the last record is damaged", {file_with({{1, 1}, {2, 1, true}})}, true},
      {"the last record is cut", {whole.substr(0, whole.size() - 64 - 30)}, true},
      {"the last file is missing", {closed}, true},
      {"the last file is cut to nothing", {closed, ""}, true},
      {"the last file has no records yet", {closed, make_segment_header(3)}, false},
  };
  for (const Row& row : rows) {
    INFO(row.name);
    LogRemains remains(0, 0);
    for (const std::string& file : row.files) remains.take_file(file);
    CHECK(remains.end_is_lost() == row.lost);
  }
}

}  // namespace
}  // namespace coxswain::store
