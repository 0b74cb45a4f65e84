#include "services/kubelet/node/node_agent.h"

#include <catch2/catch.hpp>

#include <algorithm>

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("a node that registers again keeps the range of its pods") {
  NodeAgentOptions options;
  options.node_name = "n1";
  const json::Value again = to_json(NodeAgent::make_node(options, "10.244.2.0/24"));
  CHECK(again.get_string_path({"metadata", "name"}) == "n1");
  CHECK(again.get_string_path({"spec", "podCIDR"}) == "10.244.2.0/24");
  CHECK(to_json(NodeAgent::make_node(options, "")).find_path({"spec", "podCIDR"}) == nullptr);
}

TEST_CASE("a node reports a few names of its largest images, and what pods may request") {
  NodeAgentOptions options;
  options.eviction_hard = parse_eviction_hard("memory.available<1023Mi").value();
  std::vector<ImageInfo> images(60);
  for (ImageInfo& image : images) image.names.assign(100, "name");
  images.back().size_bytes = 7;
  v1::NodeStatus old;
  old.capacity = {{"example.com/dongle", "4"}, {"memory", "1Ti"}};
  v1::NodeStatus status = NodeAgent::make_status(options, {}, {}, nullptr, "", images, old, 0);
  CHECK(
      (status.images.size() == 50 && status.images[0].sizeBytes == 7 && status.images[0].names.size() == 5));
  CHECK(status.allocatable["example.com/dongle"] == "4");
  CHECK(status.allocatable["memory"] == "1024Ki");
  // The api-server refuses a status whose features are not sorted.
  CHECK((status.declaredFeatures.size() == 3 && std::ranges::is_sorted(status.declaredFeatures)));
}
