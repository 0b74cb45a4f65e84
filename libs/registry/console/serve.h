// Serves the files of the web console at /console/ (docs/console.md). They contain no data of the cluster.
#pragma once

#include <memory>
#include <string_view>

namespace coxswain::registry {

struct Call;

enum class ConsoleAudience { kNone, kAuthenticated, kEveryone };

// Who may fetch the files from this process. The default is kAuthenticated.
void set_console_audience(ConsoleAudience audience);
ConsoleAudience console_audience();

inline bool is_console_path(std::string_view path) {
  return path == "/console" || path.starts_with("/console/");
}

void handle_console(const std::shared_ptr<Call>& call);

}  // namespace coxswain::registry
