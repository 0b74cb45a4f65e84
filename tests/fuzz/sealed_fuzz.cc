// Fuzzes the data that an attacker can change on the store's disk: sealed values, the key ring, and a key
// file.
#include "libs/registry/sealing/key_file.h"
#include "libs/registry/sealing/key_ring.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  using namespace coxswain::registry::sealing;
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  static const pki::CipherKey key = pki::random_cipher_key().value();

  COX_CHECK(!open_value(key, "/a", input).ok());  // the fuzzer does not have this key
  const std::size_t choice = size == 0 ? 0 : data[0] * std::size_t{257} + data[size - 1];
  const std::size_t splice_at = choice % 3 == 0 ? store::kNoSplice : choice % (size + 1);
  std::string sealed = seal_value(choice, key, "/a", input, splice_at).value();
  const PlainValue plain = open_value(key, "/a", sealed).value();
  COX_CHECK(plain.bytes == input && plain.splice_at == splice_at && key_number_of(sealed) == choice);
  COX_CHECK(!open_value(key, "/b", sealed).ok());
  COX_CHECK(!open_value(key, "/a", sealed.substr(0, choice % sealed.size())).ok());
  sealed[choice % sealed.size()] ^= 1;
  COX_CHECK(!open_value(key, "/a", sealed).ok());

  const PlainValue old = without_revision(*store::make_entry("/a", input, 7, 7, 1));
  COX_CHECK(store::make_entry("/a", old.bytes, 7, 7, 1, old.splice_at)->value == input);

  if (const Result<KeyRing> ring = parse_key_ring(input); ring.ok())
    COX_CHECK(parse_key_ring(encode_key_ring(*ring)).value() == *ring);
  for (const WrappedKey& found : scan_key_ring(input).keys) COX_CHECK(!found.wrapped.empty());
  if (const auto masters = parse_key_file(input); masters.ok()) COX_CHECK(!masters->empty());
  return 0;
}
