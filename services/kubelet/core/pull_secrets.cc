#include "services/kubelet/core/pull_secrets.h"

#include <algorithm>

#include "libs/api/rules/image_name.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"

namespace coxswain::kubelet {
namespace {

constexpr std::string_view kDefaultRegistry = "index.docker.io";
constexpr std::size_t kMostCredentialBytes = 64 << 10;

bool is_default(std::string_view host) {
  return host == "docker.io" || host == kDefaultRegistry || host == "registry-1.docker.io";
}

struct RegistryLocation {
  std::string host;  // excludes the port
  std::string port;
  std::string path;  // "" or "/a/b"
};

RegistryLocation split_location(std::string_view text) {
  RegistryLocation out;
  const std::size_t slash = text.find('/');
  std::string_view host = text.substr(0, slash);
  if (slash != std::string_view::npos) out.path = std::string(text.substr(slash));
  while (!out.path.empty() && out.path.back() == '/') out.path.pop_back();
  if (const std::size_t colon = host.rfind(':');
      colon != std::string_view::npos && host.find(']', colon) == std::string_view::npos) {
    out.port = std::string(host.substr(colon + 1));
    host = host.substr(0, colon);
  }
  out.host = is_default(host) ? std::string(kDefaultRegistry) : std::string(host);
  return out;
}

RegistryLocation location_of_key(std::string_view key) {
  for (const std::string_view scheme : {"https://", "http://"}) {
    if (key.starts_with(scheme)) key.remove_prefix(scheme.size());
  }
  RegistryLocation out = split_location(key);
  // Docker's keys may contain a version of the registry protocol, which is not part of the repository path.
  if (const std::string path = out.path + "/"; path.starts_with("/v1/") || path.starts_with("/v2/"))
    out.path.erase(0, 3);
  return out;
}

// `*` matches any sequence of characters and `?` any one character, within one label.
bool label_matches(std::string_view pattern, std::string_view label) {
  constexpr std::size_t kMostLabelBytes = 63, kNone = std::string_view::npos;
  if (label.size() > kMostLabelBytes) return pattern == label;
  // After a mismatch only the last `*` takes one more character, which bounds the cost.
  std::size_t at = 0, star = kNone, resume = 0;
  for (std::size_t i = 0; i < label.size();) {
    if (at < pattern.size() && pattern[at] == '*') {
      star = at++;
      resume = i;
    } else if (at < pattern.size() && (pattern[at] == '?' || pattern[at] == label[i])) {
      ++at;
      ++i;
    } else if (star != kNone) {
      at = star + 1;
      i = ++resume;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == kNone;
}

bool host_matches(const std::string& pattern, const std::vector<std::string>& labels) {
  if (std::ranges::count(pattern, '.') + 1 != std::ssize(labels)) return false;
  return std::ranges::equal(split(pattern, '.'), labels, label_matches);
}

bool path_matches(const std::string& prefix, const std::string& path) {
  return path == prefix || path.starts_with(prefix + "/");
}

Credentials read_credential(const std::string& server, const json::Value& auth) {
  Credentials out{server, auth.get_string("username"), auth.get_string("password")};
  if (const auto both = base64_decode(auth.get_string("auth")); both && !both->empty()) {
    const std::size_t colon = both->find(':');
    out.user = both->substr(0, colon);
    out.password = colon == std::string::npos ? "" : both->substr(colon + 1);
  }
  return out;
}

}  // namespace

std::vector<Credentials> credentials_for(std::string_view image,
                                         const std::vector<std::string_view>& configs) {
  const RegistryLocation wanted = split_location(api::image_repository(image));
  const std::vector<std::string> labels = split(wanted.host, '.');
  std::vector<Credentials> found;
  for (const std::string_view text : configs) {
    const Result<json::Value> config = json::parse(text);
    if (!config.ok() || !config->is_object()) continue;
    const json::Value* auths = config->find("auths");
    if (auths == nullptr) auths = &*config;  // the old format has the servers at the top level
    if (!auths->is_object()) continue;
    for (const json::Member& entry : auths->as_object()) {
      const RegistryLocation key = location_of_key(entry.first);
      if (key.port != wanted.port || !host_matches(key.host, labels) || !path_matches(key.path, wanted.path))
        continue;
      Credentials credential = read_credential(entry.first, entry.second);
      if (credential.server.size() + credential.user.size() + credential.password.size() <=
          kMostCredentialBytes)
        found.push_back(std::move(credential));
    }
  }
  std::stable_sort(found.begin(), found.end(), [](const Credentials& a, const Credentials& b) {
    return a.server.size() > b.server.size();
  });
  return found;
}

}  // namespace coxswain::kubelet
