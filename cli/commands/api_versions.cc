#include <set>
#include <string>

#include "cli/command.h"
#include "cli/objects.h"
#include "libs/client/discovery.h"

namespace coxswain::cli {
namespace {

int run_api_versions(const GlobalOptions& global) {
  auto session = connect_and_discover(global);
  if (!session) return 1;
  const auto served = client::discover(*session->api);
  if (!served.ok()) return fail(served.error());
  std::set<std::string> versions(served->unknown.begin(), served->unknown.end());
  for (const ServedKind& kind : served->kinds) versions.insert(kind.info().api_version());
  for (const std::string& version : versions) say(version + "\n");
  return 0;
}

}  // namespace

Command api_versions_command() {
  return {.name = "api-versions",
          .summary = "List the groups and versions of the API that the server has",
          .run = &run_api_versions};
}

}  // namespace coxswain::cli
