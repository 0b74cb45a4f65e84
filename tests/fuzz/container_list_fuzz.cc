// Reads a hostile list of containers, at once and byte by byte. Both ways must give the same result, and any
// valid JSON list must be read to its end. The text also serves as the description of one container.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "libs/common/base/check.h"
#include "libs/common/json/json.h"
#include "services/kubelet/runtime/docker/inspect.h"
#include "services/kubelet/runtime/docker/list_reader.h"
#include "tests/fuzz/grow.h"

namespace {

using namespace coxswain;           // NOLINT
using namespace coxswain::kubelet;  // NOLINT

struct Seen {
  json::Array containers;
  std::size_t bytes = 0;
  bool complete = false;
};

Seen read(std::string_view text, std::size_t step) {
  Seen out;
  ListReader reader(kContainerMembers, [&](const json::Value& container, std::size_t bytes) {
    out.containers.push_back(container);
    out.bytes += bytes;
  });
  bool good = true;
  for (; good && !text.empty(); text.remove_prefix(std::min(step, text.size())))
    good = reader.feed(text.substr(0, step));
  out.complete = good && reader.complete();
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text = grow({reinterpret_cast<const char*>(data), size});
  const Seen seen = read(text, text.size() + 1);
  const Seen slow = read(text, 1);
  COX_CHECK(seen.containers == slow.containers && seen.bytes == slow.bytes && seen.complete == slow.complete);
  COX_CHECK(seen.bytes <= text.size());
  CommandRemover remover;
  remover.feed(text);
  COX_CHECK(remover.text().size() <= text.size());
  if (!text.contains(":[")) COX_CHECK(remover.text() == text);
  const auto whole = json::parse(text);
  if (!whole.ok() || !whole->is_array()) return 0;
  for (const json::Value& item : whole->as_array())
    if (!item.is_object()) return 0;
  COX_CHECK(seen.complete && seen.containers.size() == whole->as_array().size());
  if (text.contains("\\u")) return 0;  // Docker never writes keys with such escapes
  for (std::size_t i = 0; i < seen.containers.size(); ++i) {
    for (const char* key : {"Id", "Names", "State", "Labels"}) {
      const json::Value* kept = seen.containers[i].find(key);
      const json::Value* sent = whole->as_array()[i].find(key);
      if (kept != nullptr) COX_CHECK(sent != nullptr && *kept == *sent);
    }
  }
  return 0;
}
