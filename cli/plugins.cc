#include "cli/plugins.h"

#include <dirent.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <map>

#include "cli/connection/config_disk.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

constexpr std::string_view kPluginPrefixes[] = {"coxctl", "kubectl"};

// Relative folders are left out: a typo must not run a program of the current folder.
std::vector<std::string> plugin_folders() {
  std::vector<std::string> folders;
  for (const std::string& folder : split(environment_value("PATH"), ':'))
    if (folder.starts_with('/') && !std::ranges::contains(folders, folder)) folders.push_back(folder);
  return folders;
}

bool is_regular_file(const std::string& path) {
  struct stat status {};
  return ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode);
}

// How many of the words a plugin's name needs at least; more than there are if they name a built-in command.
// As in kubectl, plugins may add subcommands to `create`.
std::size_t least_plugin_words(const Command& program, const std::vector<std::string>& words) {
  if (words.empty()) return 1;
  const auto command = std::ranges::find(program.commands, words[0], &Command::name);
  if (command == program.commands.end()) return 1;
  const bool adds_to_create =
      words[0] == "create" && words.size() > 1 &&
      std::ranges::none_of(command->commands, [&](const Command& below) { return below.has_name(words[1]); });
  return adds_to_create ? 2 : words.size() + 1;
}

// The programs of a folder whose names begin with `start`, in order. A folder that was read before under
// another name, as /bin and /usr/bin often are, has none.
std::vector<std::string> files_beginning_with(const std::string& folder, const std::string& start,
                                              std::vector<std::pair<dev_t, ino_t>>& seen) {
  std::vector<std::string> names;
  struct stat status {};
  if (::stat(folder.c_str(), &status) != 0 ||
      std::ranges::count(seen, std::pair(status.st_dev, status.st_ino)) > 0)
    return names;
  seen.emplace_back(status.st_dev, status.st_ino);
  DIR* const listing = ::opendir(folder.c_str());
  if (listing == nullptr) return names;
  while (const dirent* entry = ::readdir(listing))
    if (const std::string name = entry->d_name;
        name.starts_with(start) && is_regular_file(folder + "/" + name))
      names.push_back(name);
  ::closedir(listing);
  std::ranges::sort(names);
  return names;
}

}  // namespace

int become_plugin(const Command& program, const std::vector<std::string>& words) {
  std::vector<std::string> parts;
  for (std::string word : words) {
    if (word.empty() || word.starts_with('-') || word.contains('/')) break;
    std::ranges::replace(word, '-', '_');
    parts.push_back(word);
  }
  for (const std::size_t least = least_plugin_words(program, words); parts.size() >= least;
       parts.pop_back()) {
    for (const std::string_view prefix : kPluginPrefixes) {
      for (const std::string& folder : plugin_folders()) {
        const std::string path = folder + "/" + std::string(prefix) + "-" + join(parts, "-");
        if (!is_regular_file(path) || ::access(path.c_str(), X_OK) != 0) continue;
        std::vector<const char*> line{path.c_str()};
        for (std::size_t i = parts.size(); i < words.size(); ++i) line.push_back(words[i].c_str());
        line.push_back(nullptr);
        ::execv(path.c_str(), const_cast<char* const*>(line.data()));
        return fail(
            make_error(ErrorCode::kIo, "cannot run the plugin " + path + ": " + std::strerror(errno)));
      }
    }
  }
  return 0;
}

std::vector<FoundPlugin> find_plugins(const Command& program) {
  std::vector<FoundPlugin> out;
  std::map<std::string, std::string> winners;  // by the name without its prefix
  for (const std::string_view prefix : kPluginPrefixes) {
    std::vector<std::pair<dev_t, ino_t>> seen;
    for (const std::string& folder : plugin_folders()) {
      for (const std::string& file : files_beginning_with(folder, std::string(prefix) + "-", seen)) {
        const std::string name = file.substr(prefix.size() + 1);
        std::vector<std::string> words = split(name, '-');
        for (std::string& word : words) std::ranges::replace(word, '_', '-');
        FoundPlugin plugin{folder + "/" + file};
        if (::access(plugin.path.c_str(), X_OK) != 0)
          plugin.problem = "it is not executable: use chmod +x";
        else if (least_plugin_words(program, words) > words.size())
          plugin.problem = "coxctl has the command \"" + words[0] + "\" itself: rename the plugin";
        else if (const auto [winner, is_new] = winners.emplace(name, plugin.path); !is_new)
          plugin.problem = winner->second + " runs instead: remove one of them";
        out.push_back(std::move(plugin));
      }
    }
  }
  return out;
}

}  // namespace coxswain::cli
