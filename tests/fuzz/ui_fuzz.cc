// `coxctl ui`: keys from the terminal, and tables and logs from a server. The first byte is the size of the
// screen. Then come keys, and after a zero byte an answer, which each page receives in the form that it
// reads.
#include <algorithm>

#include "cli/terminal.h"
#include "cli/ui/state.h"
#include "libs/common/base/strings.h"

namespace {
using namespace coxswain;
using namespace coxswain::cli::ui;

Data data_for(const Page& page, const json::Value& answer, std::string_view bytes) {
  const View view = page.source.view;
  if (view == View::kHelp) return {};
  if (!page.source.is_table()) {
    Data data{.replaces_lines = view == View::kYaml, .problem = std::string(bytes.substr(0, page.top))};
    const std::string text =
        view == View::kYaml ? yaml_of(answer, true, page.source.reveal) : std::string(bytes);
    for (const std::string& line : split(text, '\n')) data.lines.push_back(clean_line(line));
    return data;
  }
  const std::string type = page.source.word;
  if (view == View::kObjects && answer.find("matched") != nullptr)
    return {.table = table_of_view(answer, type, page.window)};
  const Table all = view == View::kContainers ? table_of_containers(answer)
                    : view == View::kFind     ? table_of_find(answer)
                                              : table_of_list(answer, type);
  std::vector<const Row*> rows;
  for (const Row& row : all.rows) rows.push_back(&row);
  Data data{.table = select_window(all, rows, page.window)};
  update_ages(*data.table, 1'800'000'000'000);
  return data;
}

// The only control sequences are those that move the cursor, set a colour or erase the rest of a line.
void check_bytes(std::string_view bytes) {
  for (std::size_t at; (at = bytes.find('\x1b')) != bytes.npos;) {
    COX_CHECK(cli::printable_line(bytes.substr(0, at)) == bytes.substr(0, at));
    const std::size_t end = bytes.find_first_not_of("0123456789;", at + 2);
    COX_CHECK(end != bytes.npos && bytes[at + 1] == '[' && std::string_view("HGKm").contains(bytes[end]));
    bytes.remove_prefix(end + 1);
  }
  COX_CHECK(bytes.empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view input(reinterpret_cast<const char*>(data) + 1,
                               std::min<std::size_t>(size - 1, 2000));
  const std::string_view typed = input.substr(0, std::min<std::size_t>(input.find('\0'), 100));
  const std::string_view bytes = input.substr(std::min(typed.size() + 1, input.size()));
  json::Value answer = json::parse(bytes).value_or({});
  if (!answer.is_object()) answer = json::Value::object({});
  const bool is_read_only = data[0] % 3 == 1;
  State state;
  enter(state,
        {.context = "c",
         .ns = "n",
         .protection = is_read_only ? cli::Protection::kReadOnly : cli::Protection::kNone},
        "pods");
  resize(state, data[0], data[0] % 16);
  Painter painter(true);
  KeyReader reader;
  for (const char& byte : typed) {
    for (const Key& key : reader.feed({&byte, 1})) {
      receive(state, data_for(state.page(), answer, bytes));
      for (const Effect& effect : press(state, key))
        COX_CHECK(!is_read_only || effect.type < Effect::Type::kDelete);
      const std::vector<Line> lines = render(state);
      COX_CHECK(lines.size() == state.height);
      check_bytes(painter.paint(lines, state.width));
    }
  }
  return 0;
}
