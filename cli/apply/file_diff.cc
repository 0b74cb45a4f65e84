// `diff -f`: the differences between the objects on the server and those that an apply would leave.
#include <sys/stat.h>

#include <algorithm>
#include <map>

#include "cli/apply/commands.h"
#include "cli/apply/field_changes.h"
#include "cli/apply/plan.h"
#include "cli/connection/config_disk.h"
#include "cli/editing.h"
#include "cli/past_versions.h"
#include "cli/text_diff.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

constexpr int kNoDiff = 2;

struct ComparedTexts {
  std::string live, merged;
};
using ComparedFiles = std::map<std::string, ComparedTexts>;

// The names of the files are those of kubectl, because external programs read the kind from them.
void add_compared(const ApplyStep& step, const FileDiffOptions& options, ComparedFiles& files) {
  json::Value live = step.applied.before,
              merged = step.waits_for.empty() ? step.applied.after : step.item.object;
  if (!step.waits_for.empty()) {
    complain("Warning: " + step.item.label() + " is shown as in the file, because it needs " +
             step.waits_for + "\n");
    if (merged.get_string("kind") == "Secret") encode_secret(merged);
  }
  if (!options.show_secrets) mask_secret_values(live, merged);
  const auto text_of = [&](json::Value& object) {
    if (object.is_null()) return std::string();
    if (!options.show_managed_fields) member_at(object, {"metadata"}).erase("managedFields");
    return yaml::write(object, true);
  };
  const ServedKind& kind = *step.item.kind;
  std::string name = (kind.group.empty() ? "" : kind.group + ".") +
                     join({kind.version, kind.kind, step.item.ns, step.item.name}, ".");
  std::ranges::replace(name, '/', '_');
  files[name] = {text_of(live), text_of(merged)};
}

// The words after the program's name follow the two folders, as with kubectl.
Result<int> run_external_diff(const std::string& program, const ComparedFiles& files) {
  COX_ASSIGN_OR_RETURN(const auto folder, PrivateFolder::make("coxctl-diff"));
  const std::string live = folder->path() + "/LIVE", merged = folder->path() + "/MERGED";
  for (const std::string& side : {live, merged}) ::mkdir(side.c_str(), 0700);
  for (const auto& [name, texts] : files) {
    COX_RETURN_IF_ERROR(write_file_atomic(live + "/" + name, texts.live, 0600, Durability::kRemade));
    COX_RETURN_IF_ERROR(write_file_atomic(merged + "/" + name, texts.merged, 0600, Durability::kRemade));
  }
  std::vector<std::string> command = split(program, ' ');
  std::erase(command, "");
  command.insert(command.begin() + 1, {live, merged});
  COX_ASSIGN_OR_RETURN(const int code, run_in_foreground(command));
  if (code <= 1) return code;
  return make_error(ErrorCode::kInternal, command[0] + " has ended with the exit code " +
                                              std::to_string(code) + ": check KUBECTL_EXTERNAL_DIFF");
}

int show_differences(const ComparedFiles& files) {
  if (const std::string program(trim(environment_value("KUBECTL_EXTERNAL_DIFF"))); !program.empty()) {
    const Result<int> code = run_external_diff(program, files);
    if (!code.ok()) fail(code.error());
    return code.value_or(kNoDiff);
  }
  int code = 0;
  for (const auto& [name, texts] : files) {
    if (texts.live == texts.merged) continue;
    print_diff("diff -u -N LIVE/" + name + " MERGED/" + name + "\n" +
               unified_diff(texts.live, texts.merged, "LIVE/" + name, "MERGED/" + name));
    code = 1;
  }
  return code;
}

}  // namespace

std::vector<Argument> file_diff_arguments(FileDiffOptions& o) {
  return joined({apply_arguments(o.apply),
                 {{"--show-managed-fields", &o.show_managed_fields, "Compare metadata.managedFields, too"},
                  {"--show-secrets", &o.show_secrets, "Show the values of Secrets instead of stars"},
                  {"--concurrency", &o.concurrency,
                   "Accepted for scripts of kubectl; coxctl sends one request at a time"}}});
}

int diff_files(const GlobalOptions& global, FileDiffOptions& options) {
  if (const Result<void> checked = complete_apply_options(options.apply); !checked.ok()) {
    fail(checked.error());
    return kNoDiff;
  }
  const std::unique_ptr<Applier> applier = Applier::open(global, options.apply);
  if (applier == nullptr || applier->code != 0) return kNoDiff;
  const api::ApiResult<ApplyPlan> plan = plan_apply(*applier);
  if (!plan.ok()) {
    fail(plan.error());
    return kNoDiff;
  }
  ComparedFiles files;
  int failed = 0;
  for (const auto* steps : {&plan->steps, &plan->pruned}) {
    for (const ApplyStep& step : *steps) {
      if (step.refusal) failed = fail(*step.refusal);
      add_compared(step, options, files);
    }
  }
  return failed != 0 ? kNoDiff : show_differences(files);
}

}  // namespace coxswain::cli
