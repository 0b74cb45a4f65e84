#include "libs/store/env/small_file.h"

#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::store {

Result<std::optional<std::string>> read_small_file(Env& env, const std::string& path, std::size_t limit) {
  auto file = env.open(path, false);
  if (!file.ok() && file.error().code == ErrorCode::kNotFound) return std::optional<std::string>();
  if (!file.ok()) return std::move(file).error();
  COX_ASSIGN_OR_RETURN(std::string text, (*file)->read_at(0, limit));
  return std::optional<std::string>(std::move(text));
}

Result<void> replace_small_file(Env& env, const std::string& dir, const std::string& name,
                                std::string_view text) {
  const std::string path = dir + "/" + name, temporary = path + ".new";
  {
    COX_ASSIGN_OR_RETURN(const std::unique_ptr<File> file, env.open(temporary, true));
    COX_RETURN_IF_ERROR(file->truncate(0));
    COX_RETURN_IF_ERROR(file->write_at(0, text));
    COX_RETURN_IF_ERROR(file->sync());
  }
  COX_RETURN_IF_ERROR(env.rename(temporary, path));
  return env.sync_dir(dir);
}

std::string add_checksum_line(std::string text, std::string_view label) {
  const std::string line = std::string(label) + std::to_string(crc32c(text)) + "\n";
  text.insert(text.find('\n') + 1, line);
  return text;
}

std::optional<std::string> remove_checksum_line(std::string_view text, std::string_view label) {
  std::string rest(text);
  const std::size_t first_end = text.find('\n');
  if (first_end == std::string_view::npos || !text.substr(first_end + 1).starts_with(label)) return rest;
  rest.erase(first_end, text.find('\n', first_end + 1) - first_end);
  if (add_checksum_line(rest, label) != text) return std::nullopt;
  return rest;
}

}  // namespace coxswain::store
