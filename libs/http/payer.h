// A payer is the client that a server charges for a request: for its connection, for the memory of the
// request and of its answer, and for its stream's time on the I/O thread. The HTTP layer knows only
// certificates and addresses. A server whose clients have other credentials, such as tokens, tells it who
// pays.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "libs/http/protocols.h"
#include "libs/http/server.h"

namespace coxswain::http {

// A client's priority class. Each rank has reserved memory and connection slots that lower ranks cannot take:
// see byte_budget.h and connection_table.h.
enum class Rank : std::uint8_t {
  kStranger,  // an unauthenticated client
  kUser,
  kNode,          // a daemon that runs on every node, where an attacker may get its key
  kControlPlane,  // also administrators
};
inline constexpr std::size_t kRanks = 4;
constexpr std::size_t index_of(Rank rank) { return static_cast<std::size_t>(rank); }

// Payers of different ranks are distinct, even if they have the same name.
struct Payer {
  std::string name;  // the source address if the client is unauthenticated
  Rank rank = Rank::kUser;
};

struct NamedPayer {
  std::string_view name;  // lives as long as the request; empty: unauthenticated, charged by address
  Rank rank = Rank::kUser;
};

// Called on an I/O thread for each request after the gate, so it can use Request::decided. The connection
// belongs to this payer until the header of its next request has passed the gate. Also called after the
// handshake, with a request that has only `peer`.
using PayerOf = std::function<NamedPayer(const Request& head)>;

// The serve() in server.h charges the user of the certificate. This overload asks a PayerOf function instead.
Result<std::unique_ptr<Server>> serve(const ServerOptions& options, Handler handler, Gate gate,
                                      PayerOf payer_of, Protocols protocols = Protocols::kHttp1);

}  // namespace coxswain::http
