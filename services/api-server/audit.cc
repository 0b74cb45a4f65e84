#include "services/api-server/audit.h"

#include "libs/common/files/whole_file.h"
#include "libs/registry/audit/auditor.h"
#include "services/api-server/webhook_config.h"

namespace coxswain::apiserver {
namespace {

Result<registry::AuditPolicy> read_policy(const std::string& path) {
  if (path.empty()) return registry::AuditPolicy::make_default();
  COX_ASSIGN_OR_RETURN(const std::string text, read_file(path));
  return registry::AuditPolicy::parse(text);
}

template <typename T>
Result<T> for_flag(const std::string& flag, Result<T> result) {
  if (result.ok()) return result;
  return make_error(result.error().code, flag + ": " + result.error().message);
}

}  // namespace

Result<std::shared_ptr<registry::Auditor>> open_audit_log(const AuditOptions& options,
                                                          const std::string& data_dir,
                                                          const ServerCertificates& certificates) {
  registry::AuditSettings settings;
  COX_ASSIGN_OR_RETURN(settings.policy, for_flag("--audit-policy-file", read_policy(options.policy_file)));
  settings.max_age_days = options.max_age_days;
  if (options.log_path.empty()) {
    constexpr std::uint64_t kKeptForStore = 512 << 20, kSmallFileBytes = 4 << 20;
    settings.file = {data_dir + "/audit/audit.log", options.max_mib << 20, options.backups, kKeptForStore};
    settings.reads = {data_dir + "/audit/reads.log", kSmallFileBytes, 3, kKeptForStore};
    settings.bulk_changes = settings.file;
    settings.bulk_changes.path = data_dir + "/audit/bulk.log";
    settings.bulk_reads = settings.reads;
    settings.bulk_reads.path = data_dir + "/audit/bulk-reads.log";
    settings.bulk_insight = {data_dir + "/audit/bulk-insight.log", kSmallFileBytes, 1, kKeptForStore};
    settings.refusals = {data_dir + "/audit/refused.log", kSmallFileBytes, 1, kKeptForStore};
  } else {
    settings.file = {options.log_path, options.max_mib << 20, options.backups};
    COX_RETURN_IF_ERROR(for_flag("--audit-log-path", settings.file.append("")));
  }
  if (!options.webhook_config_file.empty()) {
    const std::string flag = "--audit-webhook-config-file";
    COX_ASSIGN_OR_RETURN(const auto server, read_webhook_config(flag, options.webhook_config_file));
    COX_ASSIGN_OR_RETURN(settings.webhook, for_flag(flag, http::make_client(server)));
  }
  settings.other_servers.ca_pem_path = certificates.authorities.serving.certificate_path;
  settings.other_servers.certificate_pem_path = certificates.audit_client.certificate_path;
  settings.other_servers.key_pem_path = certificates.audit_client.key_path;
  return std::make_shared<registry::Auditor>(std::move(settings));
}

}  // namespace coxswain::apiserver
