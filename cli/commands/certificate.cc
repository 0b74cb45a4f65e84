#include "cli/change.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct CertificateOptions {
  Selection selection{.implied_type = "certificatesigningrequests"};
  OutputOptions output;
  bool force = false;
};

// A PUT, because the usual roles of approvers allow only `update` on the subresource. After a conflict, the
// decision is repeated only for the same request: another one with this name may ask for other powers.
Change::Answer decide_request(client::ApiClient& api, Item item, bool approves, bool force) {
  const std::string type = approves ? "Approved" : "Denied", opposite = approves ? "Denied" : "Approved";
  for (int tries = 1;; ++tries) {
    json::Array conditions = json::list_at_path(item.object, {"status", "conditions"});
    bool is_decided = false;
    for (const json::Value& condition : conditions) {
      if (condition.get_string("type") == opposite)
        return own_error("certificate signing request \"" + item.name + "\" is already " + opposite);
      is_decided |= condition.get_string("type") == type;
    }
    if (is_decided && !force) return item.object;
    if (!is_decided) {
      conditions.push_back(
          json::Value::object({{"type", type},
                               {"status", "True"},
                               {"reason", approves ? "KubectlApprove" : "KubectlDeny"},
                               {"message", approves ? "This CSR was approved by coxctl certificate approve."
                                                    : "This CSR was denied by coxctl certificate deny."},
                               {"lastUpdateTime", format_rfc3339(system_clock().unix_ms())}}));
    }
    member_at(item.object, {"status"}).set("conditions", std::move(conditions));
    Change::Answer answer =
        api.raw("PUT", item.path("approval") + "?fieldManager=kubectl", json::write(item.object));
    if (answer.ok() || !client::is_conflict(answer.error()) || tries == 10) return answer;
    COX_ASSIGN_OR_RETURN(item.object, api.raw("GET", item.path()));
    if (item.object.get_string_path({"metadata", "uid"}) != item.uid) return answer;
  }
}

int run_certificate(const GlobalOptions& global, const CertificateOptions& options, bool approves) {
  Result<Change> change = Change::make({}, options.output);
  if (!change.ok()) return fail(change.error());
  const auto selected = select_objects(global, options.selection);
  if (!selected) return 1;
  int code = selected->code;
  for (const Item& item : selected->items)
    code |= change->report(decide_request(*selected->api, item, approves, options.force),
                           approves ? "approved" : "denied");
  return code;
}

Command decision_command(bool approves, const std::string& name, const std::string& summary) {
  auto o = std::make_shared<CertificateOptions>();
  return {
      .name = name,
      .summary = summary,
      .examples = "Example:\n  coxctl certificate " + name + " csr-sqgzp",
      .arguments = joined({{{"name", &o->selection.words, "The names of the CertificateSigningRequests"},
                            {"--force", &o->force, "Send the decision again, if the request already has it"}},
                           selection_arguments(o->selection, kByFile),
                           output_arguments(o->output)}),
      .run = [o, approves](const GlobalOptions& global) { return run_certificate(global, *o, approves); }};
}

}  // namespace

Command certificate_command() {
  return {.name = "certificate",
          .summary = "Approve or deny requests for certificates",
          .commands = {
              decision_command(true, "approve",
                               "Approve requests. Read them first: a certificate grants the identity in it"),
              decision_command(false, "deny", "Deny requests")}};
}

}  // namespace coxswain::cli
