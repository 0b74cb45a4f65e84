#include "cli/store/store.h"

#include <chrono>
#include <cstdio>
#include <thread>

#include "cli/object_format.h"
#include "cli/store/members_table.h"
#include "libs/common/base/strings.h"
#include "libs/store/membership/replace.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kChangeTimeoutMs = 90'000;  // the server gives up earlier
constexpr std::int64_t kHashTimeoutMs = 300'000;
constexpr int kHashTries = 20;  // attempts, half a second apart, while a member catches up

int print(const json::Value& document, const std::string& output) {
  const Result<std::string> text = format_object(document, output);
  if (!text.ok()) return fail(text.error());
  put(*text);
  return 0;
}

// Sends a request that changes the store. `report` prints the result.
int change(const GlobalOptions& global, std::string_view method, const std::string& path,
           const json::Value& body, const std::function<void(Session&, const json::Value&)>& report) {
  auto connection = connect(global, kChangeTimeoutMs);
  if (!connection.ok()) return fail(connection.error());
  auto answer = connection->api->raw(method, path, body.is_null() ? "" : json::write(body));
  if (!answer.ok()) return fail_store(answer.error());
  report(*connection, *answer);
  return 0;
}

std::string member_path(std::uint64_t id, const char* action = "") {
  return "/store/v1/members/" + std::to_string(id) + action;
}

// Requires --yes if the member id looks mistyped, because a removal cannot be cancelled. Returns an exit
// code.
int check_removal(const GlobalOptions& global, const StoreOptions& options,
                  std::string (*doubt_about)(const StoreMembers&, std::uint64_t)) {
  if (options.yes) return 0;
  auto connection = connect(global, 15'000);
  if (!connection.ok()) return fail(connection.error());
  const auto group =
      ask_members(*connection->api, connection->config.server, connector(connection->config, kAskTimeoutMs));
  if (!group.ok()) return fail_store(group.error());
  const std::string doubt = doubt_about(*group, options.member);
  if (doubt.empty()) return 0;
  return fail(make_error(ErrorCode::kConflict,
                         doubt + ". Nothing was changed. Check the id with `coxctl store status`. If it is "
                                 "right, add --yes; the removal cannot be cancelled"));
}

// Prints how to start the api-server of a new member. `answer` is the record of the member.
void say_flags(Session& connection, const json::Value& answer) {
  const std::string id = answer.get_string("id");
  auto list = connection.api->raw("GET", "/store/v1/members");
  const json::Value* members = list.ok() ? list->find("members") : nullptr;
  if (members == nullptr) {
    sayf("Its api-server needs the addresses of the other members: see `coxctl store member list`\n");
    return;
  }
  std::string cluster = initial_cluster(*members);
  const std::string self = id + "=" + answer.get_string("peerAddress");
  if (!("," + cluster + ",").contains("," + self + ",")) cluster += "," + self;
  sayf(
      "Make a new data directory, copy pki/ca.crt, pki/ca.key and pki/secrets.key of the cluster into it, "
      "and start "
      "the api-server:\n\n"
      "  api-server --data-dir DIR --member-id %s --initial-cluster %s \\\n"
      "    --initial-cluster-state existing --cluster-id %s\n",
      id.c_str(), cluster.c_str(), list->get_string("clusterId").c_str());
}

void say_added(Session& connection, const json::Value& answer) {
  const std::string id = answer.get_string("id");
  sayf("member %s (%s) is added as a learner: it copies all data, and does not vote yet\n\n", id.c_str(),
       answer.get_string("name").c_str());
  say_flags(connection, answer);
  sayf("\nWhen `coxctl store status` shows no lag for it, let it vote: coxctl store member promote %s\n",
       id.c_str());
  // Users and scripts copy the flags above, so no other output may look like a flag.
  sayf(
      "Then add it to the flag `--initial-cluster` of the other api-servers, too: a member that has lost its "
      "data contacts only the members in that flag\n");
}

// The data directory of the member that is replaced, when it is on this machine.
struct ReplacedData {
  store::ReplacedMember member;
  std::unique_ptr<store::FileLock> lock;
};

// Checks the data directory before the member is removed from the group: a member is removed only if it can
// be replaced.
Result<ReplacedData> prepare_replaced(Session& connection, const StoreOptions& options) {
  ReplacedData data;
  auto list = connection.api->raw("GET", "/store/v1/members");
  if (!list.ok()) return make_error(ErrorCode::kUnavailable, list.error().message);
  data.member.cluster = list->get_string("clusterId");
  data.member.dir = options.data_dir + "/store";
  data.member.old = options.member;
  if (const json::Value* members = list->find("members"))
    data.member.before = had_place_before(*members, options.member);
  COX_RETURN_IF_ERROR(store::posix_env().list(options.data_dir));
  COX_ASSIGN_OR_RETURN(data.lock, store::lock_replaced(store::posix_env(), data.member));
  return data;
}

int replace_here(const ReplacedData& data, const StoreOptions& options, const json::Value& answer) {
  const std::uint64_t fresh = parse_uint64(answer.get_string("id")).value_or(0);
  const auto kept = store::replace_directory(store::posix_env(), data.member, fresh);
  if (!kept.ok()) {
    return fail(make_error(
        kept.error().code,
        kept.error().message + "; member " + std::to_string(fresh) +
            " will replace the old member when you have fixed this error and run the command again"));
  }
  if (!kept->empty()) sayf("The old data is in %s: delete it when you no longer need it.\n", kept->c_str());
  sayf(
      "Start its api-server with the same flags as before: --data-dir %s --member-id ... It copies all data "
      "from "
      "the other members, and votes when it has caught up.\n",
      options.data_dir.c_str());
  return 0;
}

// Waits a moment for a member that has not reached the revision yet.
HashAnswer ask_hash(const MemberReport& member, const ConnectTo& connect, std::int64_t revision) {
  HashAnswer out{member.record, nullptr, member.error};
  if (!member.reachable()) return out;
  const auto api = connect(member.endpoint);
  if (!api.ok()) {
    out.error = api.error().message;
    return out;
  }
  for (int i = 0; i < kHashTries; ++i) {
    auto answer = (*api)->raw("GET", "/store/v1/hash?revision=" + std::to_string(revision));
    if (answer.ok()) {
      out.answer = *std::move(answer);
      return out;
    }
    out.error = answer.error().message;
    if (answer.error().code != 504 && answer.error().code != 429) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
  return out;
}

}  // namespace

int fail_store(const api::Status& status) {
  const int code = fail(status);
  const char* hint = nullptr;
  if (client::is_connection_error(status))
    hint =
        "Is the api-server running? You can ask another member with --kubeconfig DIR/kubeconfig/admin.conf";
  else if (status.code == 401 || status.code == 403)
    hint = "Use the kubeconfig of the administrator: --kubeconfig DIR/kubeconfig/admin.conf";
  else if (status.code == 404 && status.kind.empty())
    hint = "This server has no /store/v1: it is not an api-server of Coxswain, or an older release";
  else if (status.code == 503)
    hint =
        "See which members are running with `coxctl store status`, then try again. If a majority of them is "
        "lost permanently: coxctl store member force-alone";
  else if (status.code == 504)
    hint = "Before you try again, run `coxctl store status` to see whether the change was made or is pending";
  else if (status.code == 410)
    hint = "Choose a newer revision: `coxctl store status -o json` shows the oldest one";
  if (hint != nullptr) complain(std::string(hint) + "\n");
  return code;
}

int run_store_status(const GlobalOptions& global, const StoreOptions& options) {
  auto connection = connect(global, 15'000);
  if (!connection.ok()) return fail(connection.error());
  const auto group =
      ask_members(*connection->api, connection->config.server, connector(connection->config, kAskTimeoutMs));
  if (!group.ok()) return fail_store(group.error());
  if (!options.output.empty()) return print(status_document(*group), options.output);
  say(status_table(*group));
  return 0;
}

int run_member_list(const GlobalOptions& global, const StoreOptions& options) {
  auto connection = connect(global, 15'000);
  if (!connection.ok()) return fail(connection.error());
  auto answer = connection->api->raw("GET", "/store/v1/members");
  if (!answer.ok()) return fail_store(answer.error());
  if (!options.output.empty()) return print(*answer, options.output);
  const json::Value* members = answer->find("members");
  say(member_table(members != nullptr ? *members : json::Value()));
  return 0;
}

int run_member_add(const GlobalOptions& global, const StoreOptions& options) {
  return change(global, "POST", "/store/v1/members",
                json::Value::object({{"name", options.name}, {"peerAddress", options.peer_address}}),
                say_added);
}

int run_member_promote(const GlobalOptions& global, const StoreOptions& options) {
  return change(global, "POST", member_path(options.member, "/promote"), nullptr,
                [](Session&, const json::Value& answer) {
                  sayf("member %s (%s) has a vote now\n", answer.get_string("id").c_str(),
                       answer.get_string("name").c_str());
                });
}

int run_member_remove(const GlobalOptions& global, const StoreOptions& options) {
  if (const int code = check_removal(global, options, doubt_about_removal); code != 0) return code;
  return change(
      global, "DELETE", member_path(options.member), nullptr, [](Session&, const json::Value& answer) {
        sayf(
            "member %s (%s) is removed permanently: stop its api-server, disable its service so that it "
            "does not start at the next boot, and delete its data directory\n",
            answer.get_string("id").c_str(), answer.get_string("name").c_str());
      });
}

int run_member_replace(const GlobalOptions& global, const StoreOptions& options) {
  auto connection = connect(global, kChangeTimeoutMs);
  if (!connection.ok()) return fail(connection.error());
  Result<ReplacedData> data = ReplacedData();
  if (!options.data_dir.empty()) data = prepare_replaced(*connection, options);
  if (!data.ok()) return fail(data.error());
  if (const int code = check_removal(global, options, doubt_about_replacement); code != 0) return code;
  const auto answer = connection->api->raw("POST", member_path(options.member, "/replace"));
  if (!answer.ok()) return fail_store(answer.error());
  sayf("member %llu (%s) is removed, and member %s takes its place\n",
       static_cast<unsigned long long>(options.member), answer->get_string("name").c_str(),
       answer->get_string("id").c_str());
  if (!options.data_dir.empty()) return replace_here(*data, options, *answer);
  say_flags(*connection, *answer);
  sayf("\nIt votes as soon as it has caught up.\n");
  return 0;
}

int run_transfer_leader(const GlobalOptions& global, const StoreOptions& options) {
  json::Value body = json::Value::object();
  if (options.member != 0) body.set("member", std::to_string(options.member));
  return change(global, "POST", "/store/v1/leader", body, [](Session&, const json::Value& answer) {
    sayf("member %s leads now\n", answer.get_string("leader").c_str());
  });
}

int run_store_compact(const GlobalOptions& global, const StoreOptions& options) {
  return change(global, "POST", "/store/v1/compact", json::Value::object({{"revision", options.revision}}),
                [](Session&, const json::Value& answer) {
                  sayf("compacted to revision %lld; the store is at %lld\n",
                       static_cast<long long>(answer.get_int("compactedRevision")),
                       static_cast<long long>(answer.get_int("revision")));
                });
}

int run_store_hash(const GlobalOptions& global, const StoreOptions& options) {
  auto connection = connect(global, 15'000);
  if (!connection.ok()) return fail(connection.error());
  const auto group =
      ask_members(*connection->api, connection->config.server, connector(connection->config, kAskTimeoutMs));
  if (!group.ok()) return fail_store(group.error());
  const std::int64_t revision = options.revision > 0 ? options.revision : group->first.get_int("revision");
  std::vector<HashAnswer> answers(group->members.size());
  {
    const ConnectTo connect = connector(connection->config, kHashTimeoutMs);
    std::vector<std::jthread> asking;
    for (std::size_t i = 0; i < answers.size(); ++i)
      asking.emplace_back([&, i] { answers[i] = ask_hash(group->members[i], connect, revision); });
  }
  const HashVerdict verdict = judge_hashes(answers, revision);
  say(verdict.table);
  (verdict.equal ? say : complain)(verdict.said + "\n");
  return verdict.equal ? 0 : 1;
}

}  // namespace coxswain::cli
