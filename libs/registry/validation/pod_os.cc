// The fields of a pod that depend on its operating system.
#include <algorithm>

#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

constexpr const char* kNotOnWindows = "cannot be set for a windows pod";

// Whether the text is a NetBIOS name or a DNS name.
bool is_windows_domain(std::string_view domain) {
  if (domain.empty() || domain.front() == '.') return false;
  if (utf8_length(domain) <= 15) return domain.find_first_of("/:*?\"<>|") == std::string_view::npos;
  for (const std::string_view label : PartsOf(domain, '.')) {
    if (!api::check_dns1123_label(to_lower(label)).empty()) return false;
  }
  return true;
}

// The name has the form USER or DOMAIN\USER.
void validate_windows_user(const std::string& name, const std::string& path, FieldErrors& errors) {
  const auto refuse = [&](const std::string& why) { errors.invalid(path, name, "runAsUserName" + why); };
  if (name.empty()) return refuse(" cannot be an empty string");
  if (std::ranges::any_of(name, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }))
    return refuse(" cannot contain control characters");
  if (std::ranges::count(name, '\\') > 1) return refuse(" cannot contain more than one backslash");
  std::string_view user = name;
  if (const std::size_t end = name.find('\\'); end != std::string::npos) {
    if (end >= 256) refuse("'s Domain length must be under 256 characters");
    if (!is_windows_domain(user.substr(0, end)))
      refuse("'s Domain doesn't match the NetBios nor the DNS format");
    user.remove_prefix(end + 1);
  }
  if (user.empty()) return refuse("'s User cannot be empty");
  if (user.size() > 104) refuse("'s User length must not be longer than 104 characters");
  if (user.find_first_not_of(". ") == std::string_view::npos)
    refuse("'s User cannot contain only periods or spaces");
  const std::string reserved = "\"/\\:;|=,+*?<>@[]";
  if (user.find_first_of(reserved) != std::string_view::npos)
    refuse("'s User cannot contain the following characters: " + reserved);
}

void validate_windows_options(const json::Value& options, const std::string& path, FieldErrors& errors) {
  if (const json::Value* name = options.find("gmsaCredentialSpecName"); name && name->is_string())
    errors.invalid_each(path + ".gmsaCredentialSpecName", *name,
                        api::check_dns1123_subdomain(name->as_string()));
  if (const json::Value* text = options.find("gmsaCredentialSpec"); text && text->is_string()) {
    const std::string at = path + ".gmsaCredentialSpec";
    if (text->as_string().empty()) errors.invalid(at, *text, "gmsaCredentialSpec cannot be an empty string");
    if (text->as_string().size() > 64 * 1024)
      errors.invalid(at, *text, "gmsaCredentialSpec size must be under 64 KiB");
  }
  if (const json::Value* user = options.find("runAsUserName"); user && user->is_string())
    validate_windows_user(user->as_string(), path + ".runAsUserName", errors);
}

// Zero values that mean "not set", such as `hostPID: false`, were removed when the defaults were set.
void forbid_on_windows(const json::Value& object, std::initializer_list<const char*> keys,
                       const std::string& path, FieldErrors& errors) {
  for (const char* key : keys)
    if (const json::Value* value = object.find(key); value && !value->is_null())
      errors.forbidden(path + "." + key, kNotOnWindows);
}

// `owner` is a pod spec or a container. The schema decides which of the fields each of them can have.
void validate_context_for_os(const json::Value& owner, const std::string& os, const std::string& path,
                             FieldErrors& errors) {
  const json::Value* context = object_at(owner, "securityContext");
  if (context == nullptr) return;
  if (const json::Value* options = object_at(*context, "windowsOptions")) {
    const std::string at = path + ".securityContext.windowsOptions";
    validate_windows_options(*options, at, errors);
    if (os == "linux") errors.forbidden(at, "windows options cannot be set for a linux pod");
  }
  if (os != "windows") return;
  forbid_on_windows(
      *context,
      {"appArmorProfile", "seLinuxOptions", "seccompProfile", "fsGroup", "fsGroupChangePolicy", "sysctls",
       "capabilities", "readOnlyRootFilesystem", "privileged", "allowPrivilegeEscalation", "procMount",
       "runAsUser", "runAsGroup", "supplementalGroups", "supplementalGroupsPolicy", "seLinuxChangePolicy"},
      path + ".securityContext", errors);
}

bool is_host_process(const json::Value& owner, bool fallback) {
  const json::Value* options = owner.find_path({"securityContext", "windowsOptions"});
  return options == nullptr ? fallback : options->get_bool("hostProcess", fallback);
}

}  // namespace

void validate_pod_os(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const std::string os = spec.get_string_path({"os", "name"});
  validate_context_for_os(spec, os, path, errors);
  if (os == "windows")
    forbid_on_windows(spec, {"hostUsers", "hostPID", "hostIPC", "shareProcessNamespace"}, path, errors);
  const bool pod_on_host = is_host_process(spec, false);
  bool any_on_host = false, all_on_host = true;
  for (const char* list : {"initContainers", "containers", "ephemeralContainers"}) {
    const json::Array& containers = list_at(spec, list);
    for (std::size_t i = 0; i < containers.size(); ++i) {
      const bool on_host = is_host_process(containers[i], pod_on_host);
      any_on_host |= on_host;
      all_on_host &= on_host;
      if (os != "windows" && !containers[i].find_path({"securityContext", "windowsOptions"})) continue;
      const std::string at = indexed(path + "." + list, i);
      validate_context_for_os(containers[i], os, at, errors);
      if (is_host_process(spec, on_host) != on_host)
        errors.invalid(at + ".securityContext.windowsOptions.hostProcess", on_host,
                       "pod hostProcess value must be identical if both are specified, was " +
                           json::write(json::Value(pod_on_host)));
    }
  }
  if (any_on_host && !all_on_host)
    errors.invalid(
        path, "",
        "If pod contains any hostProcess containers then all containers must be HostProcess containers");
  if (any_on_host && !spec.get_bool("hostNetwork"))
    errors.invalid(path + ".hostNetwork", false,
                   "hostNetwork must be true if pod contains any hostProcess containers");
}

}  // namespace coxswain::registry
