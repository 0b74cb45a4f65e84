#include <sys/stat.h>

#include <cerrno>
#include <climits>
#include <cstdlib>
#include <cstring>

#include "cli/colour.h"
#include "cli/download.h"
#include "cli/editing.h"
#include "cli/kustomize/kustomize.h"
#include "cli/terminal.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli::kustomize {
namespace {

constexpr off_t kLargestFile = 64 << 20;
constexpr int kTimedOut = 124, kNotInstalled = 127;  // exit codes

Result<Place> find_on_disk(const std::string& path) {
  char real[PATH_MAX];
  struct stat facts {};
  if (realpath(path.c_str(), real) == nullptr || stat(real, &facts) != 0)
    return make_error(ErrorCode::kNotFound, path + ": " + std::strerror(errno));
  if (!S_ISDIR(facts.st_mode) && (!S_ISREG(facts.st_mode) || facts.st_size > kLargestFile))
    return make_error(ErrorCode::kInvalidArgument,
                      path + " must be a folder, or a regular file of at most 64 MiB");
  return Place{real, S_ISDIR(facts.st_mode)};
}

// The arguments are the folder, the URL, the ref, the time limit, and whether to get submodules. In a hook of
// git, the variables would direct these commands to the user's own repository. A relative folder in PATH or
// in git's settings would name programs of the clone.
constexpr char kCloneScript[] = R"sh(set -e
unset GIT_DIR GIT_COMMON_DIR GIT_WORK_TREE GIT_INDEX_FILE GIT_OBJECT_DIRECTORY GIT_ALTERNATE_OBJECT_DIRECTORIES
exec </dev/null >&2
absolute() { printf '%s' "$1" | tr : '\n' | grep ^/ | paste -s -d : -; }
PATH=$(absolute "$PATH:/usr/bin:/bin")
LD_LIBRARY_PATH=$(absolute "${LD_LIBRARY_PATH:-}")
cd "$1"
seconds=$4
run() { timeout --foreground "$seconds" git -c core.hooksPath=/dev/null -c core.fsmonitor=false "$@"; }
run init --quiet
run remote add origin "$2"
run fetch --quiet --depth=1 origin "$3"
run checkout --quiet FETCH_HEAD
[ "$5" = no ] || [ ! -e .gitmodules ] || run submodule --quiet update --init --recursive)sh";

Result<void> clone_into(const std::string& folder, const Repository& repository) {
  hint("Downloading " + printable_line(without_password(repository.url)) + "\n");
  const std::string seconds = std::to_string(repository.timeout_s);
  COX_ASSIGN_OR_RETURN(const int code, run_in_foreground({"/bin/sh", "-c", kCloneScript, "sh", folder,
                                                          repository.url, repository.ref, seconds,
                                                          repository.with_submodules ? "yes" : "no"}));
  if (code == 0) return {};
  return make_error(ErrorCode::kUnavailable,
                    code == kNotInstalled ? "coxctl needs git to download a repository: install git"
                    : code == kTimedOut
                        ? "git has not finished within " + seconds +
                              " s: raise timeout=SECONDS in the query of the URL that you gave"
                        : "git could not download " + repository.ref +
                              ": check the URL, the ref and your credentials for git");
}

}  // namespace

Result<std::string> run_helm(const std::string& program, const HelmCall& call) {
  constexpr char kScript[] =
      R"sh(export HELM_CONFIG_HOME="$1" HELM_CACHE_HOME="$1/.cache" HELM_DATA_HOME="$1/.data"
exec </dev/null >"$2"
shift 2
exec "$@")sh";
  COX_ASSIGN_OR_RETURN(const auto folder, PrivateFolder::make("coxctl-helm"));
  const std::string output = folder->path() + "/output";
  std::vector<std::string> command = {"/bin/sh",
                                      "-c",
                                      kScript,
                                      "sh",
                                      call.config_home.empty() ? folder->path() + "/helm" : call.config_home,
                                      output,
                                      program};
  command.append_range(call.arguments);
  for (const std::string& values : call.values) {
    const std::string path = folder->path() + "/values-" + std::to_string(command.size()) + ".yaml";
    COX_RETURN_IF_ERROR(write_file_atomic(path, values, 0600));
    command.append_range(std::array<std::string, 2>{"--values", path});
  }
  COX_ASSIGN_OR_RETURN(const int code, run_in_foreground(command));
  if (code == 0) return read_file(output);
  return make_error(ErrorCode::kUnavailable,
                    code == kNotInstalled
                        ? "`helmCharts` needs " + program + ": install Helm, or name it with --helm-command"
                        : "`helm " + call.arguments[0] + "` has failed: see its message above");
}

Files files_on_disk() {
  const auto clones = std::make_shared<std::vector<std::shared_ptr<PrivateFolder>>>();
  const auto clone = [clones](const Repository& repository) -> Result<std::string> {
    COX_ASSIGN_OR_RETURN(const auto folder, PrivateFolder::make("coxctl-git"));
    COX_RETURN_IF_ERROR(clone_into(folder->path(), repository));
    return clones->emplace_back(folder)->path();
  };
  return {.find = find_on_disk, .read = read_file, .download = download, .clone = clone};
}

}  // namespace coxswain::cli::kustomize
