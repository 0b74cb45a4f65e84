// A node's resource usage report is untrusted. Clients must get only non-negative quantities from it.
#include <cstdint>
#include <string>

#include "libs/api/meta/quantity.h"
#include "libs/common/base/check.h"
#include "libs/registry/usage/node_report.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::registry;
  const auto report = read_node_report(grow({reinterpret_cast<const char*>(data), size}), 0);
  if (!report.ok()) return 0;
  const auto check = [](const coxswain::json::Value& object) {
    for (const char* column : {"cpu", "memory"})
      COX_CHECK(coxswain::api::Quantity::parse(metrics_cell(object, column, 0).as_string())->sign() >= 0);
  };
  check(node_metrics_in(*report));
  for (const auto& [uid, pod] : report->pods) check(pod_metrics_in(*report, uid));
  return 0;
}
