// coxctl store keys: shows and rotates the keys that encrypt Secrets.
#include <chrono>
#include <thread>

#include "cli/object_format.h"
#include "cli/store/store.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

constexpr const char* kKeysPath = "/store/v1/keys";
constexpr std::int64_t kKeysTimeoutMs = 90'000;
// If the api-server that re-encrypts the Secrets dies, another api-server continues after 15 s.
constexpr std::int64_t kStalledMs = 60'000;

long long newest_data_key(const json::Value& status) {
  const json::Array& keys = json::list_at(status, "dataKeys");
  return keys.empty() ? 0 : keys.back().get_int("number");
}

long long secrets_before_key(const json::Value& status, long long number) {
  long long count = status.get_int("plainSecrets") + status.get_int("secretsWithoutKey");
  for (const json::Value& key : json::list_at(status, "dataKeys"))
    if (key.get_int("number") < number) count += key.get_int("secrets");
  return count;
}

void say_keys(const json::Value& status) {
  if (newest_data_key(status) != 0) {
    sayf("%-10s %-22s %s\n", "DATA KEY", "CREATED", "OBJECTS");
    for (const json::Value& key : json::list_at(status, "dataKeys")) {
      sayf("%-10lld %-22s %lld\n", static_cast<long long>(key.get_int("number")),
           key.get_string("created").c_str(), static_cast<long long>(key.get_int("secrets")));
    }
    sayf("\nmaster key: %s\n", status.get_string("masterKey").c_str());
    if (const auto names = json::strings_in(json::list_at(status, "resources")); !names.empty())
      sayf("encrypted: %s%s\n", join(names, ", ").c_str(),
           status.get_int("dataKeyOfTokens") != 0 ? ", the key that signs tokens" : "");
  }
  if (const auto ids = json::strings_in(json::list_at(status, "erasingMembers")); !ids.empty())
    sayf("members that have yet to erase old versions from their files: %s\n", join(ids, ", ").c_str());
  const std::string master = status.get_string("masterKey");
  if (master.starts_with("kms:"))
    sayf("This KMS key is needed to decrypt the Secrets in a snapshot: keep it as long as the snapshot.\n");
  else
    sayf("key file: %s (a snapshot needs it: back it up)\n", status.get_string("keyFile").c_str());
  const std::vector<std::string> masters = json::strings_in(json::list_at(status, "masterKeys"));
  if (!master.empty() && !masters.empty() && masters[0] != master && status.get_string("problem").empty())
    sayf("The master key %s is not in use yet: run `coxctl store keys rotate`.\n", masters[0].c_str());
  if (const long long plain = status.get_int("plainSecrets"); plain > 0)
    sayf("Objects in plain text: %lld\n", plain);
  if (const long long lost = status.get_int("secretsWithoutKey"); lost > 0)
    sayf("Objects whose data key is lost: %lld\n", lost);
}

// Behind a load balancer, an answer may come from an api-server that does not have the new key yet.
int wait_for_rewriting(Session& session, long long number) {
  long long least = -1;
  std::int64_t moved_ms = system_clock().now_ms();
  std::string why;
  while (system_clock().now_ms() - moved_ms < kStalledMs) {
    const auto status = session.api->raw("GET", kKeysPath);
    if (!status.ok()) why = status.error().message;
    if (status.ok() && newest_data_key(*status) >= number) {
      const long long left = secrets_before_key(*status, number);
      if (left == 0) {
        sayf("all Secrets are encrypted with it\n");
        return 0;
      }
      why = std::to_string(left) + " Secrets do not have the new key yet";
      if (least < 0 || left < least) {
        least = left;
        moved_ms = system_clock().now_ms();
      }
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
  return fail(make_error(
      ErrorCode::kDeadlineExceeded,
      why + ". The api-servers continue the rotation: see `coxctl store keys status` and their logs"));
}

}  // namespace

int run_keys_status(const GlobalOptions& global, const StoreOptions& options) {
  auto session = connect(global, kKeysTimeoutMs);
  if (!session.ok()) return fail(session.error());
  const auto status = session->api->raw("GET", kKeysPath);
  if (!status.ok()) return fail_store(status.error());
  if (options.output.empty()) {
    say_keys(*status);
  } else {
    const Result<std::string> text = format_object(*status, options.output);
    if (!text.ok()) return fail(text.error());
    put(*text);
  }
  const std::string problem = status->get_string("problem");
  return problem.empty() ? 0 : fail(make_error(ErrorCode::kUnavailable, problem));
}

int run_keys_rotate(const GlobalOptions& global, const StoreOptions&) {
  auto session = connect(global, kKeysTimeoutMs);
  if (!session.ok()) return fail(session.error());
  const auto status = session->api->raw("POST", std::string(kKeysPath) + "/rotate", "{}");
  if (!status.ok()) return fail_store(status.error());
  const long long number = newest_data_key(*status);
  sayf("data key %lld is in use, under the master key %s\n", number, status->get_string("masterKey").c_str());
  return wait_for_rewriting(*session, number);
}

int run_keys_reset(const GlobalOptions& global, const StoreOptions& options) {
  auto session = connect(global, kKeysTimeoutMs);
  if (!session.ok()) return fail(session.error());
  const auto answer = session->api->raw("POST", std::string(kKeysPath) + "/reset",
                                        json::write(json::Value::object({{"delete", options.yes}})));
  if (!answer.ok()) return fail_store(answer.error());
  const long long count = answer->get_int("unreadableSecrets");
  if (options.yes) {
    sayf(
        "Secrets and other objects that were deleted: %lld. The log of the api-server names them. The "
        "cluster has a new key: "
        "back up the key file, unless you use a KMS.\n",
        count);
    return 0;
  }
  return fail(make_error(
      ErrorCode::kConflict,
      "Secrets and other objects that cannot be decrypted, and would be deleted: " + std::to_string(count) +
          ". Nothing was changed. If you cannot get the master key back, save a snapshot, and run "
          "this again with --yes"));
}

}  // namespace coxswain::cli
