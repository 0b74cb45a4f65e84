// Fuzzes kubeconfig files. What was read must survive being written and read again.
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <string>

#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/kubeconfig/kubeconfig.h"

namespace {

using namespace coxswain;  // NOLINT

Result<kubeconfig::Config> load_text(const std::string& text) {
  const std::string path =
      std::filesystem::temp_directory_path() / ("kubeconfig-fuzz-" + std::to_string(::getpid()));
  COX_CHECK(write_file_atomic(path, text, 0600, Durability::kRemade).ok());
  Result<kubeconfig::Config> config = kubeconfig::load(path);
  ::unlink(path.c_str());
  return config;
}

std::string values_of(const kubeconfig::Config& c) {
  return join(
      {c.server, c.ns, c.user, c.token, base64_encode(c.ca_pem + "|" + c.certificate_pem + "|" + c.key_pem)},
      "|");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (text.contains("dev/")) return 0;  // reading a device as a key file may hang
  const Result<kubeconfig::Config> first = load_text(text);
  // Non-ASCII bytes may be invalid UTF-8, which cannot be written as YAML.
  if (!first.ok() || std::ranges::any_of(values_of(*first), [](unsigned char c) { return c > 127; }))
    return 0;
  const Result<kubeconfig::Config> second = load_text(kubeconfig::format(*first, "cluster"));
  COX_CHECK(second.ok() && values_of(*second) == values_of(*first));
  return 0;
}
