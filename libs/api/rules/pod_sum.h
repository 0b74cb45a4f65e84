// Computes a pod's resources with the formula of KEP-753. The result is the larger of two amounts: the sum of
// all containers and sidecars, and the peak of any init container plus the sidecars that start before it.
#pragma once

namespace coxswain::api {

// `Amounts` has add(more), and raise_to_sum(running, more), which raises it to at least running + more. Each
// takes time proportional to the size of `more`: a pod may have a thousand containers, and one of them
// thousands of resources. Init containers come in their order.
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
