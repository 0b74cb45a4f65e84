#include "cli/kustomize/repository.h"

#include "cli/kustomize/resource.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::kustomize {
namespace {

constexpr std::size_t kNone = std::string_view::npos;

// These two remove what they return from the beginning of the text.
std::string take_scheme(std::string_view& text) {
  if (iequals(text.substr(0, 5), "git::")) text.remove_prefix(5);
  for (const std::string_view scheme : {"ssh://", "https://", "http://", "file://"}) {
    if (!iequals(text.substr(0, scheme.size()), scheme)) continue;
    text.remove_prefix(scheme.size());
    return std::string(scheme);
  }
  return "";
}

std::string take_user(std::string_view& text) {
  const auto end = std::ranges::find_if(text, [](unsigned char c) { return !std::isalnum(c) && c != '-'; });
  if (end == text.end() || *end != '@' || !std::isalpha(static_cast<unsigned char>(text[0]))) return "";
  std::string user(text.begin(), end + 1);
  text.remove_prefix(user.size());
  return user;
}

bool is_at_github(std::string_view text) {
  return is_one_of(to_lower(text.substr(0, 11)), "github.com/ github.com:");
}

// Returns all that comes before the path of the repository, such as "https://example.com/" or
// "git@example.com:".
std::string take_host(std::string_view& text) {
  const std::string scheme = take_scheme(text);
  if (scheme == "file://") return scheme;
  const std::string user = take_user(text);
  if (is_at_github(text)) {
    text.remove_prefix(11);
    return scheme == "ssh://" || !user.empty() ? user + "github.com:" : "https://github.com/";
  }
  const std::size_t end = text.find_first_of(scheme.empty() ? "/:" : "/");
  if (end == kNone || (scheme.empty() && user.empty())) return "";
  const std::string host(text.substr(0, end + 1));
  text.remove_prefix(host.size());
  return scheme + user + host;
}

// Returns where the path of the repository ends, and the path of the folder begins.
std::size_t end_of_repository(std::string_view path, bool is_local) {
  if (const std::size_t at = path.find("_git/"); at != kNone)  // Azure DevOps
    return std::min(path.find('/', at + 5), path.size());
  if (const std::size_t at = path.find("//"); at != kNone) return at;
  if (const std::size_t at = (std::string(path) + "/").find(".git/"); at != kNone) return at + 4;
  if (is_local) return path.size();
  const std::size_t owner = path.find('/');
  return owner == kNone ? 0 : std::min(path.find('/', owner + 1), path.size());
}

Result<void> read_query(std::string_view query, Repository& repository) {
  bool has_ref = false;
  for (const std::string& pair : split(query, '&')) {
    const std::string key = pair.substr(0, pair.find('='));
    const std::string value =
        url_decode(pair.substr(std::min(key.size() + 1, pair.size())), true).value_or("-");
    if (value.empty()) continue;
    if (key == "ref" || (key == "version" && !has_ref)) repository.ref = value;
    has_ref = has_ref || key == "ref";
    if (key == "submodules") repository.with_submodules = !is_one_of(to_lower(value), "false f 0");
    if (key != "timeout") continue;
    const std::int64_t seconds =
        parse_int64(value).value_or((parse_duration_ms(value).value_or(0) + 999) / 1000);
    if (seconds > 0) repository.timeout_s = seconds;
  }
  // git would take "--upload-pack=COMMAND" for an option, and run the command.
  if (repository.ref.starts_with('-')) return wrong("`ref` must be a branch, a tag or a commit");
  return {};
}

}  // namespace

bool is_remote(std::string_view text) {
  return text.contains("://") || !take_scheme(text).empty() || !take_user(text).empty() || is_at_github(text);
}

Result<RemoteFolder> parse_remote_folder(std::string_view text) {
  RemoteFolder folder;
  const std::size_t query = std::min(text.find('?'), text.size());
  COX_RETURN_IF_ERROR(read_query(text.substr(std::min(query + 1, text.size())), folder.repository));
  text = text.substr(0, query);
  const std::string host = take_host(text);
  const std::size_t end = host.empty() ? 0 : end_of_repository(text, host == "file://");
  if (end == 0) return wrong("write the URL of a Git repository as https://HOST/OWNER/NAME//FOLDER?ref=TAG");
  folder.repository.url = host + std::string(text.substr(0, end));
  if (std::ranges::any_of(folder.repository.url + folder.repository.ref,
                          [](unsigned char c) { return c < ' '; }))
    return wrong("the URL has a control character: remove it");
  folder.path = text.substr(std::min(text.find_first_not_of('/', end), text.size()));
  return folder;
}

}  // namespace coxswain::cli::kustomize
