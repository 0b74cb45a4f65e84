#include "services/kubelet/pods/pod_entries.h"

#include <catch2/catch.hpp>

TEST_CASE("a pod does not wait for all pods of another namespace") {
  using namespace coxswain::kubelet;
  const bool are_gone = GENERATE(false, true);
  PodEntries entries;
  const auto add = [&](const std::string& ns, const std::string& uid) {
    auto pod = std::make_shared<v1::Pod>();
    pod->metadata.namespace_ = ns;
    pod->metadata.uid = uid;
    entries.set_pod(pod);
    if (are_gone) entries.pod_gone(uid);
    entries.mark_dirty(uid, "container");
  };
  for (int i = 0; i < 100; ++i) add("many", std::to_string(i));
  add("other", "last");
  CHECK(entries.queue().get().value() == "0");
  CHECK(entries.queue().get().value() == "last");
}
