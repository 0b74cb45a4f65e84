#include "libs/common/pki/cipher.h"

#include <sys/wait.h>
#include <unistd.h>

#include <catch2/catch.hpp>

namespace coxswain::pki {

TEST_CASE("two copies of a process do not use the same nonce") {
  const CipherKey key = random_cipher_key().value();
  std::string earlier, own, other(kCipherOverhead, '\0');
  REQUIRE(encrypt(key, "", "", &earlier).ok());
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  const pid_t child = ::fork();
  const bool is_encrypted = encrypt(key, "", "", &own).ok();
  if (child == 0) ::_exit(::write(ends[1], own.data(), own.size()) < 0);
  ::close(ends[1]);
  CHECK(::read(ends[0], other.data(), other.size()) == static_cast<ssize_t>(other.size()));
  ::close(ends[0]);
  ::waitpid(child, nullptr, 0);
  CHECK(is_encrypted);
  CHECK(own != other);
}

}  // namespace coxswain::pki
