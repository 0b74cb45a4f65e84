#include "cli/apply/commands.h"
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
  auto files = std::make_shared<FileDiffOptions>();
  const auto run = [words, files](const GlobalOptions& global) {
    if (words->empty()) return diff_files(global, *files);
    const ApplyOptions& apply = files->apply;
    const Selection& selection = apply.selection;
    if (selection.has_files() || selection.has_selector() || selection.recursive || apply.server_side ||
        apply.force_conflicts || apply.prune || !apply.prune_allowlist.empty() || !apply.set.empty() ||
        !apply.applyset.empty() || !apply.change.field_manager.empty() || files->show_managed_fields ||
        files->show_secrets)
      return kDiffFailed * fail_usage("TYPE/NAME @WHEN cannot be combined with -f or its flags");
    return run_diff(global, *words);
  };
  return {.name = "diff",
          .summary = "Show what applying files would change, or how an object has changed",
          .examples =
              "Examples:\n  coxctl diff -f app.yaml\n  coxctl diff deployment/web @2h\n\n"
              "@ takes a revision, an age (90s, 2h, 3d) or a time (2026-12-30T09:15:00Z).\n"
              "With -f, KUBECTL_EXTERNAL_DIFF may name a program that compares two folders.\n"
              "The exit code is 0 without differences, 1 with differences, and 2 after an error.",
          .arguments = joined({{{"target", words.get(), "TYPE/NAME and @WHEN", {.offer = Offer::kObjects}},
                                colour_argument()},
                               file_diff_arguments(*files)}),
          .run = run};
}

}  // namespace coxswain::cli
