#include "services/api-server/certificate_renewal.h"

#include <filesystem>

#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/log/log.h"
#include "libs/common/metrics/metrics.h"

namespace coxswain::apiserver {
namespace {

constexpr std::int64_t kEveryMs = 3600 * 1000;
constexpr std::int64_t kDayMs = 24LL * 3600 * 1000;
constexpr std::int64_t kWarnDays = 14;

// This machine's certificates have been renewed by now. So any that expire soon belong to other nodes or to
// the CA.
void tell_end(const std::filesystem::path& certificate) {
  const Result<std::int64_t> end_unix_ms = pki::certificate_end_unix_ms(certificate.string());
  if (!end_unix_ms.ok()) return;
  const std::int64_t days = (*end_unix_ms - system_clock().unix_ms()) / kDayMs;
  metrics::set_certificate_days_left(certificate.stem().string(), days);
  if (days >= kWarnDays) return;
  log_warning("a certificate expires soon", {{"certificate", certificate.string()},
                                             {"days", std::to_string(days)},
                                             {"help", "docs/operations.md, \"Certificates\""}});
}

void tell_ends(const std::string& data_dir) {
  std::error_code failed;
  for (std::filesystem::directory_iterator at(data_dir + "/pki", failed), last; !failed && at != last;
       at.increment(failed)) {
    if (at->path().extension() == ".crt") tell_end(at->path());
  }
}

}  // namespace

void renew_certificates(const CertificateOptions& server, const CertificateOptions& users,
                        const std::stop_token& stop) {
  // Parsing all certificates would compete with the startup for the CPU.
  if (!sleep_for_ms(200, stop)) return;
  tell_ends(server.data_dir);  // run() has just renewed this machine's certificates
  std::int64_t renewed_ms = system_clock().unix_ms();
  // Certificates expire by the wall clock, which keeps running while a machine sleeps. So the clock is
  // checked often.
  while (sleep_for_ms(60'000, stop)) {
    const std::int64_t now_ms = system_clock().unix_ms();
    // Renews at once if the clock was set back: certificates from an earlier release may not be valid yet.
    if (now_ms >= renewed_ms && now_ms - renewed_ms < kEveryMs) continue;
    renewed_ms = now_ms;
    const Result<ServerCertificates> own = ensure_server_certificates(server);
    if (!own.ok()) log_error("cannot renew the server's certificates", {{"error", own.error().message}});
    const Result<void> others = ensure_users(users);
    if (!others.ok()) log_error("cannot renew users' certificates", {{"error", others.error().message}});
    tell_ends(server.data_dir);
  }
}

}  // namespace coxswain::apiserver
