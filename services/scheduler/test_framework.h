// A framework for tests, with two plugins that use the extension points after `decide`.
#pragma once

#include <deque>
#include <string>

#include "libs/scheduling/test_objects.h"
#include "services/scheduler/framework.h"

namespace coxswain::scheduler::framework_testing {

std::string label(const PodInfo& pod, const char* key);

// The device that the plugin Devices has reserved for a pod.
struct Device {
  std::string number;
};

Plugins with_test_plugins();

PodInfo gang_member(const std::string& name, const char* members = "2");

PodInfo device_user(const std::string& name);

NodeInfo node_with_devices(const std::string& name, const char* devices);

// A framework whose requests are answered by the test.
struct Harness {
  Framework framework{"", seeded_random(1), with_test_plugins()};
  std::int64_t now = 1'000'000;
  std::deque<Task> tasks;  // requests without an answer

  // Lets `ms` pass. Returns the framework's new tasks, like "patch a, bind b to n1, c: 0/1 nodes are ...".
  std::string after(std::int64_t ms);
  void answer(bool succeeded);
  void set(PodInfo info);
  void set(NodeInfo info);
  std::int64_t pods_on(const std::string& name);
};

}  // namespace coxswain::scheduler::framework_testing
