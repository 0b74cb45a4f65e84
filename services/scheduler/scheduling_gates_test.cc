#include "libs/scheduling/test_objects.h"
#include "services/scheduler/queue.h"

using namespace coxswain::scheduler;

TEST_CASE("SchedulingGates: a pod waits until its last gate is gone") {
  Queue queue;
  queue.set(share(pod("p", R"({"schedulingGates":[{"name":"a"},{"name":"b"}]})")), 0);
  CHECK_FALSE(queue.pop(1'000'000));
  queue.set(share(pod("p", R"({"schedulingGates":[{"name":"b"}]})")), 1'000'000);
  CHECK_FALSE(queue.pop(2'000'000));
  CHECK(queue.next_due_ms(2'000'000) == -1);
  queue.set(share(pod("p")), 2'000'000);
  CHECK(queue.pop(2'000'000));
}
