// The flags --audit-*, and the audit log that they describe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "libs/common/base/result.h"
#include "libs/registry/registry.h"
#include "services/api-server/certificates.h"

namespace coxswain::apiserver {

struct AuditOptions {
  std::string policy_file;  // empty: the default policy
  std::string log_path;     // empty: the folder `audit` of the data directory
  std::uint64_t max_mib = 32;
  int backups = 3;
  int max_age_days = 0;
  std::string webhook_config_file;
};

Result<std::shared_ptr<registry::Auditor>> open_audit_log(const AuditOptions& options,
                                                          const std::string& data_dir,
                                                          const ServerCertificates& certificates);

}  // namespace coxswain::apiserver
