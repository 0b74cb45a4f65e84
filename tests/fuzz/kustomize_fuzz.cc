// The input is a kustomization.yaml and, after a line "===", the text of all other files. Each object of the
// result has a name.
#include "cli/kustomize/kustomize.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  const std::string text(reinterpret_cast<const char*>(data), size);
  const std::size_t border = std::min(text.find("\n===\n"), text.size());
  const auto find = [](const std::string& path) -> Result<cli::kustomize::Place> {
    if (path != "/k" && !path.ends_with(".yaml")) return make_error(ErrorCode::kNotFound, path);
    return cli::kustomize::Place{path, path == "/k"};
  };
  const auto read = [&](const std::string& path) -> Result<std::string> {
    return path == "/k/kustomization.yaml" ? text.substr(0, border)
                                           : text.substr(std::min(border + 5, text.size()));
  };
  const auto clone = [](const cli::kustomize::Repository& repository) -> Result<std::string> {
    COX_CHECK(!repository.url.starts_with('-') && !repository.ref.starts_with('-'));
    return std::string("/k");
  };
  const cli::kustomize::Files files{.find = find, .read = read, .download = read, .clone = clone};
  for (const json::Value& object : cli::kustomize::build("/k", files).value_or({}))
    COX_CHECK(!object.get_string_path({"metadata", "name"}).empty());
  return 0;
}
