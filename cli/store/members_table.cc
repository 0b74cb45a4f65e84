#include "cli/store/members_table.h"

#include <algorithm>
#include <cstdio>
#include <set>
#include <thread>

#include "cli/printer.h"
#include "cli/session.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/store/replica/disk_damage.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostMembers = 16;  // the maximum number of members to query

std::string number_text(const json::Value& object, std::string_view key) {
  return object.find(key) == nullptr ? "-" : std::to_string(object.get_int(key));
}

void ask(MemberReport& report, const std::string& cluster, const ConnectTo& connect) {
  if (report.endpoint.empty()) {
    report.error = "it has not reported the address of its api-server yet";
    return;
  }
  const auto api = connect(report.endpoint);
  if (!api.ok()) {
    report.error = api.error().message;
    return;
  }
  auto status = (*api)->raw("GET", "/store/v1/status");
  report.other_cluster = status.ok() && status->get_string("clusterId") != cluster;
  if (!status.ok())
    report.error = status.error().message;
  else if (report.other_cluster)
    report.error =
        "an api-server with the data of another cluster answers at this address. If its machine was rolled "
        "back, stop that api-server: writes sent to it do not reach this cluster";
  else if (status->get_string("member") != report.record.get_string("id"))
    report.error = "member " + status->get_string("member") + " answers there";
  else
    report.status = *std::move(status);
}

std::string role_of(const MemberReport& report) {
  if (report.reachable()) return report.status.get_string("role");
  return report.record.get_bool("votes") ? "voter" : "learner";
}

// How many entries of the log the member has not applied yet.
std::string lag_of(const StoreMembers& group, const MemberReport& report) {
  std::int64_t committed = 0;
  std::int64_t last = 0;
  for (const MemberReport& one : group.members) {
    committed = std::max(committed, one.status.is_object() ? one.status.get_int("committedIndex") : 0);
    if (one.reachable() && one.status.get_string("role") == "leader") last = one.status.get_int("lastIndex");
  }
  if (report.reachable())
    return std::to_string(std::max<std::int64_t>(0, committed - report.status.get_int("appliedIndex")));
  // For members that do not answer, the leader knows how much of the log they have.
  for (const MemberReport& one : group.members) {
    if (!one.reachable() || one.status.get_string("role") != "leader") continue;
    for (const json::Value& member : json::list_at(one.status, "members")) {
      if (member.get_string("id") == report.record.get_string("id") && member.find("matchIndex") != nullptr)
        return std::to_string(std::max<std::int64_t>(0, last - member.get_int("matchIndex")));
    }
  }
  return "-";
}

struct Health {
  std::string word;
  std::string why;
};

Health health_of(const MemberReport& report) {
  if (!report.reachable()) return {report.other_cluster ? "other-cluster" : "unreachable", report.error};
  const json::Value& status = report.status;
  const std::string alarm = status.get_string("alarm");
  const auto with_alarm = [&](const std::string& reason) {
    return !reason.contains(alarm) ? reason + "\n  alarm: " + alarm : reason;
  };
  if (status.get_bool("readOnly")) return {"read-only", with_alarm(status.get_string("readOnlyReason"))};
  if (!status.get_bool("serving")) return {"not-serving", with_alarm(status.get_string("notServingReason"))};
  if (!alarm.empty()) return {"alarm", alarm};
  if (status.get_string("leader") == "0")
    return {"no-leader", "it knows no leader: check whether a majority of the members is running"};
  return {"ok", ""};
}

bool is_leaving(const MemberReport& report) { return report.record.get_string("role") == "removed"; }

// Returns nullptr if the group has no such member, or has already accepted its removal.
const MemberReport* find_staying(const StoreMembers& group, std::uint64_t id) {
  for (const MemberReport& report : group.members)
    if (report.record.get_string("id") == std::to_string(id) && !is_leaving(report)) return &report;
  return nullptr;
}

// Shows the group's feature level, and the members that keep it from rising (docs/store.md).
std::string level_text(const json::Value& status) {
  const json::Value* members = status.find("members");
  const std::int64_t level = status.get_int("level");
  if (level == 0 || members == nullptr || !members->is_array())
    return "";  // an api-server of an older release
  std::int64_t newest = level;
  for (const json::Value& member : members->as_array()) newest = std::max(newest, member.get_int("level"));
  std::string behind;
  for (const json::Value& member : members->as_array()) {
    if (member.find("level") == nullptr || member.get_int("level") >= newest) continue;
    behind += (behind.empty() ? "member " : ", member ") + member.get_string("id");
  }
  const std::string text = "level: " + std::to_string(level) + "\n";
  if (behind.empty()) return text;
  return text + "level " + std::to_string(newest) + " waits for " + behind +
         ": install the new release there, too, or remove members that are gone\n";
}

}  // namespace

std::string human_bytes(std::int64_t bytes) {
  static constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB"};
  double value = static_cast<double>(bytes);
  std::size_t unit = 0;
  while (value >= 1024 && unit + 1 < std::size(kUnits)) {
    value /= 1024;
    ++unit;
  }
  char text[32];
  std::snprintf(text, sizeof text, unit == 0 ? "%.0f %s" : "%.1f %s", value, kUnits[unit]);
  return text;
}

ConnectTo connector(const SessionConfig& config, std::int64_t timeout_ms) {
  return [config, timeout_ms](const std::string& url) { return connect_to(config, url, timeout_ms, 3'000); };
}

client::ApiResult<StoreMembers> ask_members(client::ApiClient& api, const std::string& server,
                                            const ConnectTo& connect) {
  auto first = api.raw("GET", "/store/v1/status");
  if (!first.ok()) return std::move(first).error();
  StoreMembers group;
  group.first = *std::move(first);
  for (const json::Value& record : json::list_at(group.first, "members")) {
    if (group.members.size() >= kMostMembers) break;
    if (record.get_string("role") == "removed" && !record.get_bool("inGroup")) continue;
    MemberReport report{record, record.get_string("clientUrl"), nullptr, ""};
    if (record.get_string("id") == group.first.get_string("member")) {
      report.status = group.first;
      if (report.endpoint.empty()) report.endpoint = server;
    }
    group.members.push_back(std::move(report));
  }
  const std::string cluster = group.first.get_string("clusterId");
  std::vector<std::jthread> asking;
  for (MemberReport& report : group.members)
    if (!report.reachable())
      asking.emplace_back([&report, &cluster, &connect] { ask(report, cluster, connect); });
  asking.clear();  // waits for all answers
  return group;
}

std::string status_table(const StoreMembers& group) {
  std::vector<std::vector<std::string>> rows = {
      {"ID", "NAME", "ROLE", "TERM", "REVISION", "LAG", "DB-SIZE", "LOG-SIZE", "HEALTH", "ENDPOINT"}};
  std::string notes;
  for (const MemberReport& report : group.members) {
    const Health health = health_of(report);
    const auto size = [&](std::string_view key) {
      return report.reachable() ? human_bytes(report.status.get_int(key)) : std::string("-");
    };
    const json::Value none = json::Value::object();
    const json::Value& status = report.reachable() ? report.status : none;
    rows.push_back({report.record.get_string("id"), report.record.get_string("name"), role_of(report),
                    number_text(status, "term"), number_text(status, "revision"), lag_of(group, report),
                    size("stateBytes"), size("logBytes"), health.word,
                    report.endpoint.empty() ? "<unknown>" : report.endpoint});
    if (health.word != "ok")
      notes += "member " + report.record.get_string("id") + ": " + health.word + ": " + health.why + "\n";
    if (is_leaving(report)) {
      notes += "member " + report.record.get_string("id") +
               " will be removed as soon as a majority of the remaining voters is running and up to date. "
               "Keep it running until then\n";
    }
  }
  return align(rows) + notes + level_text(group.first);
}

json::Value status_document(const StoreMembers& group) {
  json::Value members = json::Value::array();
  for (const MemberReport& report : group.members) {
    const Health health = health_of(report);
    json::Value member = json::Value::object({{"id", report.record.get_string("id")},
                                              {"name", report.record.get_string("name")},
                                              {"role", role_of(report)},
                                              {"endpoint", report.endpoint},
                                              {"reachable", report.reachable()},
                                              {"health", health.word}});
    if (!health.why.empty()) member.set("reason", health.why);
    if (report.reachable()) member.set("status", report.status);
    members.push_back(std::move(member));
  }
  return json::Value::object({{"clusterId", group.first.get_string("clusterId")},
                              {"level", group.first.get_int("level")},
                              {"members", std::move(members)}});
}

std::string doubt_about_removal(const StoreMembers& group, std::uint64_t id) {
  const MemberReport* const target = find_staying(group, id);
  if (target == nullptr || !target->record.get_bool("votes") || !group.first.get_bool("serving")) return "";
  std::size_t remaining = 0, serving = 0;
  std::string down;
  for (const MemberReport& report : group.members) {
    if (&report == target || is_leaving(report) || !report.record.get_bool("votes")) continue;
    ++remaining;
    if (report.status.get_string("alarm").starts_with(store::kDiskDamageAlarm))
      down += "; member " + report.record.get_string("id") + " has a damaged disk";
    else if (report.reachable() && report.status.get_bool("serving"))
      ++serving;
    else
      down += "; member " + report.record.get_string("id") + " is " + health_of(report).word;
  }
  if (remaining == 0 || 2 * serving > remaining) return "";
  return "without member " + std::to_string(id) + ", the group would have no working majority" + down;
}

std::string doubt_about_replacement(const StoreMembers& group, std::uint64_t id) {
  if (std::string doubt = doubt_about_removal(group, id); !doubt.empty()) return doubt;
  const MemberReport* const target = find_staying(group, id);
  const bool healthy = target != nullptr && health_of(*target).word == "ok";
  return healthy ? "member " + std::to_string(id) + " is running and healthy" : "";
}

std::string member_table(const json::Value& members) {
  std::vector<std::vector<std::string>> rows = {{"ID", "NAME", "ROLE", "PEER-ADDRESS", "CLIENT-URL"}};
  if (members.is_array()) {
    for (const json::Value& member : members.as_array()) {
      const std::string url = member.get_string("clientUrl");
      // Such a member may still be needed for a majority, so its data must not be deleted yet.
      const bool removing = member.get_string("role") == "removed" && member.get_bool("inGroup");
      rows.push_back({member.get_string("id"), member.get_string("name"),
                      removing ? "removing" : member.get_string("role"), member.get_string("peerAddress"),
                      url.empty() ? "<unknown>" : url});
    }
  }
  return align(rows);
}

HashVerdict judge_hashes(const std::vector<HashAnswer>& answers, std::int64_t revision) {
  std::vector<std::vector<std::string>> rows = {{"ID", "NAME", "REVISION", "KEYS", "HASH"}};
  std::string notes;
  std::set<std::string> hashes;
  std::size_t asked = 0;
  for (const HashAnswer& one : answers) {
    const std::string id = one.record.get_string("id");
    const bool answered = one.answer.is_object();
    if (!answered) notes += "member " + id + ": " + one.error + "\n";
    const json::Value& answer = answered ? one.answer : json::Value::object();
    rows.push_back({id, one.record.get_string("name"), number_text(answer, "revision"),
                    number_text(answer, "keys"), answered ? answer.get_string("hash") : "-"});
    asked += answered ? 1 : 0;
    if (answered) hashes.insert(answer.get_string("hash"));
  }
  HashVerdict verdict{hashes.size() == 1 && asked == answers.size(), align(rows) + notes, ""};
  const std::string at = " at revision " + std::to_string(revision);
  if (verdict.equal) {
    verdict.said = "equal: " + std::to_string(asked) + (asked == 1 ? " member" : " members") + at;
  } else if (hashes.size() > 1) {
    verdict.said = "error: members differ" + at +
                   ": save a snapshot of each member with --local, then replace the member that differs";
  } else {
    verdict.said = "error: " + std::to_string(answers.size() - asked) + " of " +
                   std::to_string(answers.size()) + " members could not be asked" + at +
                   "; the reasons are above";
  }
  return verdict;
}

std::string initial_cluster(const json::Value& members) {
  std::string out;
  if (!members.is_array()) return out;
  for (const json::Value& member : members.as_array()) {
    if (member.get_string("role") == "removed" || member.get_string("peerAddress").empty()) continue;
    out += (out.empty() ? "" : ",") + member.get_string("id") + "=" + member.get_string("peerAddress");
  }
  return out;
}

std::vector<std::uint64_t> had_place_before(const json::Value& members, std::uint64_t id) {
  std::vector<std::uint64_t> out;
  if (!members.is_array()) return out;
  std::string address;
  for (const json::Value& member : members.as_array())
    if (member.get_string("id") == std::to_string(id)) address = member.get_string("peerAddress");
  if (address.empty()) return out;
  for (const json::Value& member : members.as_array()) {
    const std::uint64_t other = parse_uint64(member.get_string("id")).value_or(0);
    if (other != 0 && other != id && member.get_string("role") == "removed" &&
        member.get_string("peerAddress") == address)
      out.push_back(other);
  }
  return out;
}

}  // namespace coxswain::cli
