#include <catch2/catch.hpp>

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <optional>
#include <thread>

#include "libs/store/conformance/stores.h"
#include "libs/store/env/env.h"

namespace coxswain::store {
namespace {

// Affects the calling thread only.
bool fail_reads_of_folders() {
  sock_filter steps[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_getdents64, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EIO),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
  };
  const sock_fprog filter{std::size(steps), steps};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
         ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

TEST_CASE("a folder that cannot be read does not count as empty") {
  const testing::TempDir home;
  REQUIRE(posix_env().open(home.path() + "/1.wal", true).ok());
  std::optional<Result<std::vector<std::string>>> names;
  std::thread([&] {
    if (fail_reads_of_folders()) names.emplace(posix_env().list(home.path()));
  }).join();
  REQUIRE(names.has_value());
  REQUIRE_FALSE(names->ok());
  CHECK(names->error().code == ErrorCode::kIo);
  CHECK(posix_env().list(home.path()).value().size() == 1);
}

}  // namespace
}  // namespace coxswain::store
