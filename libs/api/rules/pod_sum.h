// Computes a pod's resources from those of its containers, with the formula of KEP-753. A pod needs what its
// containers and sidecars need together, or what an init container needs while the sidecars before it run, if
// that is more.
#pragma once

namespace coxswain::api {

// `Amounts` has add(more), and raise_to_sum(running, more): it becomes at least the sum of both. Each takes
// time proportional to the size of `more`: a pod may have a thousand containers, and one of them thousands of
// resources. Init containers come in their order.
template <typename Amounts>
class PodSum {
 public:
  void add_container(const Amounts& needs) { running_.add(needs); }
  void add_init_container(const Amounts& needs, bool sidecar) {
    starting_.raise_to_sum(sidecars_, needs);
    if (!sidecar) return;
    running_.add(needs);
    sidecars_.add(needs);
  }
  Amounts total() const {
    Amounts out = running_;
    out.raise_to_sum({}, starting_);
    return out;
  }

 private:
  Amounts running_, sidecars_, starting_;
};

}  // namespace coxswain::api
