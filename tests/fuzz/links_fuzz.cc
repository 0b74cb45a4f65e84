// Fuzzes the rewriting of links in proxied HTML pages, which any user's pod can supply. Without a prefix and
// known hosts, rewriting must change nothing.
#include <cstdint>
#include <string>

#include "libs/common/base/check.h"
#include "libs/registry/backends/links.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::registry;
  const std::string page = grow({reinterpret_cast<const char*>(data), size});
  (void)rewrite_page(page, {"pod:80", "api", "/prefix"});
  (void)stays_below_prefix(page, "/prefix/a", {"pod:80", "api", "/prefix"});
  COX_CHECK(rewrite_page(page, {"/", "/", ""}) == page);
  return 0;
}
