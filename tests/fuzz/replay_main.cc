// Replays every file of the corpus folders given as arguments through the fuzz target: as it is, and as a
// long stream of more than 64 KiB.
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
// A target that keeps threads defines this. It stops them before static objects are destroyed.
[[gnu::weak]] void finish_fuzz_target();

namespace {

void replay(const std::string& bytes) {
  LLVMFuzzerTestOneInput(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
}

// Many targets choose what to do by the first byte, so that byte is not repeated.
std::string repeated(const std::string& bytes) {
  std::string out = bytes;
  while (bytes.size() > 1 && out.size() < 70 * 1024) out.append(bytes, 1);
  return out;
}

}  // namespace

int main(int argc, char** argv) {
  int inputs = 0;
  LLVMFuzzerTestOneInput(nullptr, 0);
  for (int i = 1; i < argc; ++i) {
    std::error_code error;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(argv[i], error)) {
      if (!entry.is_regular_file()) continue;
      std::ifstream file(entry.path(), std::ios::binary);
      const std::string bytes((std::istreambuf_iterator<char>(file)), {});
      replay(bytes);
      replay(repeated(bytes));
      ++inputs;
    }
    if (error) {
      std::fprintf(stderr, "cannot read corpus %s: %s\n", argv[i], error.message().c_str());
      return 1;
    }
  }
  if (finish_fuzz_target) finish_fuzz_target();
  std::printf("replayed %d inputs\n", inputs);
  return inputs > 0 ? 0 : 1;
}
