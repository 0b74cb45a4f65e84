// Asks all members of the store for their status and compares the answers.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "cli/session.h"

namespace coxswain::cli {

// The status of one member, as the contacted member sees it and as the member itself reports it.
struct MemberReport {
  json::Value record;          // from the member list of the contacted member: id, name, role, ...
  std::string endpoint;        // the URL of its api-server; "": unknown
  json::Value status;          // its answer to GET /store/v1/status; null when it did not answer
  std::string error;           // why it did not answer
  bool other_cluster = false;  // an api-server with other data answers at its address
  bool reachable() const { return status.is_object(); }
};

// All members that have not been removed.
struct StoreMembers {
  json::Value first;  // the status of the member that was asked first
  std::vector<MemberReport> members;
};
using ConnectTo = std::function<Result<std::shared_ptr<client::ApiClient>>(const std::string& url)>;
// Asks the member behind `api` for the list of members, then all of them at the same time.
client::ApiResult<StoreMembers> ask_members(client::ApiClient& api, const std::string& server,
                                            const ConnectTo& connect);

// Connects to other members with the credentials of `config`.
ConnectTo connector(const SessionConfig& config, std::int64_t timeout_ms);
// The timeout is short, so that a hung member does not delay the command.
inline constexpr std::int64_t kAskTimeoutMs = 5'000;

// A table of the members, and a line for each member that is not healthy.
std::string status_table(const StoreMembers& group);
json::Value status_document(const StoreMembers& group);  // the same for -o json and -o yaml
// These functions return why the operator has probably named the wrong member. The text is empty if the
// change looks right, or if the server will refuse it anyway.
std::string doubt_about_removal(const StoreMembers& group, std::uint64_t id);
std::string doubt_about_replacement(const StoreMembers& group, std::uint64_t id);
// The table of `coxctl store member list`.
std::string member_table(const json::Value& members);

// The hash of all data of a member at one revision.
struct HashAnswer {
  json::Value record;  // the member's record
  json::Value answer;  // its answer to GET /store/v1/hash; null when it did not answer
  std::string error;   // why it did not answer
};
struct HashVerdict {
  bool equal = false;  // all members answered, with the same hash
  std::string table;   // the answers, and a line for each member that did not answer
  std::string said;    // the result in one line
};
HashVerdict judge_hashes(const std::vector<HashAnswer>& answers, std::int64_t revision);

std::string human_bytes(std::int64_t bytes);  // "12.3 MiB"
// The value of --initial-cluster: 1=HOST:PORT,2=HOST:PORT of all members that have not been removed.
std::string initial_cluster(const json::Value& members);
// Returns the removed members that had the address of member `id`.
std::vector<std::uint64_t> had_place_before(const json::Value& members, std::uint64_t id);

}  // namespace coxswain::cli
