// Prints the microseconds that it takes to seal a value of 1 KiB, and to open it. sealing_goals.py uses it.
#include <chrono>
#include <cstdio>

#include "libs/registry/sealing/sealed_value.h"

namespace {

template <typename Work>
double microseconds_of(const Work& work) {
  constexpr int kTimes = 50'000;
  const auto began = std::chrono::steady_clock::now();
  for (int i = 0; i < kTimes; ++i) COX_CHECK(work().ok());
  return std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - began).count() / kTimes;
}

}  // namespace

int main() {
  using namespace coxswain;
  const pki::CipherKey key = pki::random_cipher_key().value();
  const std::string name = "/registry/core/secrets/default/database", text(1024, 'x');
  const auto seal = [&] { return registry::sealing::seal_value(1, key, name, text, 100); };
  const std::string sealed = seal().value();
  const auto open = [&] { return registry::sealing::open_value(key, name, sealed); };
  std::printf("%f %f\n", microseconds_of(seal), microseconds_of(open));
}
