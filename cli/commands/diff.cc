#include "cli/colour.h"
#include "cli/command.h"
#include "cli/past_versions.h"

namespace coxswain::cli {
namespace {

// As with diff(1) and `kubectl diff`, the exit code 1 means that there are differences.
constexpr int kDiffFailed = 2;

int run_diff(const GlobalOptions& global, const std::vector<std::string>& words) {
  const auto failed = [](int) { return kDiffFailed; };
  const Result<PastTarget> target = parse_past_target(words);
  if (!target.ok() || target->name.empty() || target->at.empty())
    return failed(fail_usage("name one object and a time, for example deployment/web @2h"));
  const Result<Session> session = connect(global);
  if (!session.ok()) return failed(fail(session.error()));
  const api::ApiResult<std::string> diff = diff_against_past(*session, *target);
  if (!diff.ok()) return failed(fail(diff.error()));
  print_diff(*diff);
  return diff->empty() ? 0 : 1;
}

}  // namespace

Command diff_command() {
  auto words = std::make_shared<std::vector<std::string>>();
  return {.name = "diff",
          .summary = "Show how an object has changed since a time or a revision",
          .examples =
              "Example:\n  coxctl diff deployment/web @2h\n\n"
              "@ takes a revision, an age (90s, 2h, 3d) or a time (2026-12-30T09:15:00Z).\n"
              "The exit code is 0 without differences, 1 with differences, and 2 after an error.",
          .arguments = {{"target", words.get(), "TYPE/NAME and @WHEN", {.offer = Offer::kObjects}},
                        colour_argument()},
          .run = [words](const GlobalOptions& global) { return run_diff(global, *words); },
          .kubectl_flags =
              "--concurrency --field-manager --filename -f --force-conflicts --kustomize -k --prune "
              "--prune-allowlist --recursive -R --selector -l --server-side --show-managed-fields"};
}

}  // namespace coxswain::cli
