#include "cli/kuberc/kuberc_file.h"

#include <unistd.h>

#include "cli/connection/config_disk.h"
#include "cli/session.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {

Result<KubercFile> find_kuberc(const std::string& flag) {
  const std::string variable = environment_value("KUBERC");
  if (variable == "off" || environment_value("KUBECTL_KUBERC") == "false") {
    if (flag.empty()) return KubercFile();
    return make_error(
        ErrorCode::kInvalidArgument,
        "--kuberc names a file, but KUBERC=off or KUBECTL_KUBERC=false turns it off: remove one of them");
  }
  if (!flag.empty() || !variable.empty()) return KubercFile{flag.empty() ? variable : flag, true};
  return KubercFile{environment_value("HOME") + "/.kube/kuberc"};
}

Result<Preferences> read_kuberc(const std::string& path, bool must_exist) {
  if (!must_exist && ::access(path.c_str(), F_OK) != 0) return Preferences();
  COX_ASSIGN_OR_RETURN(const std::string text, read_file(path));
  return parse_preferences(text, path);
}

// kubectl only warns of a default file that it cannot parse, and then runs plugins that the file forbids.
Result<Preferences> load_preferences(const std::vector<std::string>& words) {
  COX_ASSIGN_OR_RETURN(const KubercFile file, find_kuberc(kuberc_flag(words)));
  const auto refuse = [](const std::string& why) {
    return make_error(ErrorCode::kInvalidArgument, why + ". Correct the file, or set KUBERC=off");
  };
  Result<Preferences> preferences = read_kuberc(file.path, file.is_named);
  if (!preferences.ok()) return refuse(preferences.error().message);
  if (const Result<void> checked = check_preferences(*preferences); !checked.ok())
    return refuse(file.path + ": " + checked.error().message);
  for (const std::string& field : preferences->unknown_fields)
    complain("Warning: " + file.path + " has the unknown field \"" + field + "\"\n");
  return preferences;
}

}  // namespace coxswain::cli
