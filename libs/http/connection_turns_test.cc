// One client with many busy connections, and another client that sends a single request. The tests run the
// I/O thread themselves, and count requests instead of measuring time.
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>
#include <catch2/catch.hpp>

#include "libs/http/connection.h"
#include "libs/http/http2_client_session.h"

using namespace coxswain;
using namespace coxswain::http;

namespace {

struct Sender {
  std::string address;
  std::string user{};  // empty: unauthenticated
  Rank rank = Rank::kUser;
};

std::string request(const std::string& path, const Sender& sender) {
  return "GET " + path + " HTTP/1.1\r\nHost: h\r\nUser: " + sender.user +
         "\r\nRank: " + std::to_string(index_of(sender.rank)) + "\r\n\r\n";
}

// HTTP/2 without TLS.
class PlainHttp2 final : public Transport {
 public:
  explicit PlainHttp2(int socket) : plain_(plain_transport(socket)) {}
  Status handshake() override { return Status::kOk; }
  Status read(char* into, std::size_t size, std::size_t& taken) override {
    return plain_->read(into, size, taken);
  }
  Status write(std::string_view bytes, std::size_t& taken) override { return plain_->write(bytes, taken); }
  bool pending() const override { return false; }
  void close_notify() override {}
  PeerIdentity peer() const override { return {}; }
  bool uses_http2() const override { return true; }
  bool has_answered() const override { return true; }
  std::uint64_t moved_bytes() const override { return plain_->moved_bytes(); }

 private:
  const std::unique_ptr<Transport> plain_;
};

// Refuses /refused, answers /later and /large after other work of the thread, and all else at once.
class Thread {
 public:
  Thread()
      : shared_(
            ServerOptions(), 1000,
            [this](std::shared_ptr<Exchange> exchange) { answer(std::move(exchange)); },
            [this](Request& head) { return judge(head); }, payer_of),
        loop_(shared_) {}
  ~Thread() {
    for (const auto& connection : connections_) connection->close();
    run();
    for (const int socket : clients_) ::close(socket);
  }

  // Returns the socket of the client.
  int connect(const std::string& address, bool uses_http2 = false) {
    int ends[2];
    REQUIRE(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends) == 0);
    clients_.push_back(ends[1]);
    connections_.push_back(std::make_shared<Connection>(
        loop_, boost::asio::ip::tcp::socket(loop_.io, boost::asio::ip::tcp::v4(), ends[0]),
        uses_http2 ? std::make_unique<PlainHttp2>(ends[0]) : plain_transport(ends[0]),
        Connection::Client{shared_.places.arrive(address), address + ":1", address}));
    connections_.back()->start();
    return ends[1];
  }

  // Runs until `requests` requests in total or /wanted have passed the gate, or until the thread is idle.
  void run(std::size_t requests = static_cast<std::size_t>(-1)) {
    loop_.io.restart();
    has_seen_wanted = false;
    while (judged < requests && !has_seen_wanted && loop_.io.poll_one() > 0) {
    }
  }

  // Whether a flood was noticed since the last call.
  bool has_seen_flood() { return shared_.floods.latest.exchange(0) != 0; }

  std::size_t judged = 0;
  bool has_seen_wanted = false;

 private:
  static NamedPayer payer_of(const Request& head) {
    const std::string_view rank = find_header(head.headers, "Rank");
    return {find_header(head.headers, "User"), rank.empty() ? Rank::kUser : static_cast<Rank>(rank[0] - '0')};
  }
  GateDecision judge(const Request& head) {
    ++judged;
    has_seen_wanted = has_seen_wanted || head.path == "/wanted";
    GateDecision verdict;
    if (head.path == "/refused") verdict.refusal = Response{401, {}, {}};
    return verdict;
  }
  static void answer(std::shared_ptr<Exchange> exchange) {
    static const std::string large(1 << 20, 'x');
    if (exchange->request().path == "/flood") {
      Response response{200, {}, {Chunk::literal(large), Chunk::literal(large)}};
      response.is_of_flood = true;
      return exchange->respond(std::move(response));
    }
    if (exchange->request().path == "/large")
      return exchange->post(0, [exchange] { exchange->respond({200, {}, {Chunk::literal(large)}}); });
    if (exchange->request().path != "/later") return exchange->respond({});
    exchange->post(0, [exchange] { exchange->respond({}); });
  }

  Shared shared_;
  IoLoop loop_;
  std::vector<std::shared_ptr<Connection>> connections_;
  std::vector<int> clients_;
};

void send_all(int socket, const std::string& bytes) {
  REQUIRE(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(bytes.size()));
}

std::size_t answers_at(int socket) {
  char buffer[4096];
  const ssize_t size = recv(socket, buffer, sizeof(buffer), 0);
  const std::string text(buffer, size > 0 ? static_cast<std::size_t>(size) : 0);
  std::size_t count = 0;
  for (std::size_t at = text.find("HTTP/1.1 "); at != std::string::npos; at = text.find("HTTP/1.1 ", at + 1))
    ++count;
  return count;
}

bool has_begun(int socket) {
  int bytes = 0;
  return ioctl(socket, FIONREAD, &bytes) == 0 && bytes > 4096;
}

// Runs ConnectionTurns without sockets. Pauses end only when the test says so.
struct PacedThread {
  using Tasks = std::deque<ConnectionTurns::Task>;
  void add_parts(const Payer& payer, std::size_t count) {
    const auto part = [this, payer] {
      ++parts;
      turns.end_batch(payer);
    };
    while (count-- > 0) turns.add(payer.rank, payer.name, part);
  }
  static void run(Tasks& tasks, int most = 1'000) {
    for (; most > 0 && !tasks.empty(); --most, tasks.pop_front()) tasks.front()();
  }

  ManualClock clock;
  Floods floods;
  Tasks ready, paused;
  ConnectionTurns turns{[this](auto task) { ready.push_back(task); },
                        [this](auto task) { paused.push_back(task); }, clock, floods};
  std::size_t parts = 0;
};

}  // namespace

TEST_CASE("many connections of one client do not delay the request of another client") {
  constexpr std::size_t kConnections = 300, kRequests = 4;
  const Sender stranger{"10.0.0.1"}, pod{"10.0.0.1", "pod"}, node{"10.0.0.1", "node", Rank::kNode};
  const Sender admin{"10.0.0.1", "admin", Rank::kControlPlane};
  struct Row {
    const char* name;
    Sender busy;
    const char* path;
    Sender other;
    bool has_asked;  // the other client has already used its connection
    std::size_t most_before;
  };
  const Row rows[] = {
      {"made-up tokens, and an administrator", stranger, "/refused", admin, true, 32},
      {"made-up tokens, and a pod", stranger, "/refused", pod, true, 32},
      {"made-up tokens, and a new pod at the same address", stranger, "/refused", pod, false, 32},
      {"public paths, and a node", stranger, "/livez", node, true, 32},
      {"public paths, and a health check", stranger, "/livez", {"10.0.0.2"}, true, 32},
      {"public paths, and a new health check at the same address", stranger, "/livez", stranger, false, 32},
      {"a pod, and another one", pod, "/refused", {"10.0.0.1", "other"}, true, 128},
      {"a pod whose answers come later, and a node", pod, "/later", node, true, 128},
      {"a node, and another one", node, "/now", {"10.0.0.1", "other", Rank::kNode}, true, 128},
  };
  for (const Row& row : rows) {
    INFO(row.name);
    Thread thread;
    std::vector<int> busy;
    for (std::size_t i = 0; i < kConnections; ++i) {
      busy.push_back(thread.connect(row.busy.address));
      send_all(busy.back(), request("/now", row.busy));
    }
    const int other = thread.connect(row.other.address);
    if (row.has_asked) send_all(other, request("/now", row.other));
    thread.run();

    std::string burst;
    for (std::size_t i = 0; i < kRequests; ++i) burst += request(row.path, row.busy);
    for (const int socket : busy) send_all(socket, burst);
    thread.run(thread.judged + kConnections);
    const std::size_t before = thread.judged;
    send_all(other, request("/wanted", row.other));
    thread.run();
    CHECK(thread.has_seen_wanted);
    CHECK(thread.judged - before <= row.most_before);

    // All requests of the busy client are still handled: it may be many legitimate pods with expired tokens.
    thread.run();
    std::size_t answers = 0;
    for (const int socket : busy) answers += answers_at(socket);
    CHECK(answers == kConnections * (1 + kRequests));
  }
}

TEST_CASE("a request waits for a few parts of another user's large answers, not for all of them") {
  const Sender greedy{"10.0.0.1", "greedy"}, modest{"10.0.0.1", "modest"};
  Thread thread;
  std::vector<int> busy(30);
  for (int& socket : busy) send_all(socket = thread.connect(greedy.address), request("/now", greedy));
  const int other = thread.connect(modest.address);
  send_all(other, request("/now", modest));
  thread.run();
  // The first requests came in a burst, and this test is about a user who is not paced.
  std::this_thread::sleep_for(std::chrono::milliseconds(ConnectionTurns::kFloodMs + 1));
  const auto begun = [&] { return std::ranges::count_if(busy, has_begun); };
  for (const int socket : busy) send_all(socket, request("/large", greedy));
  thread.run(thread.judged + busy.size());
  const auto before = begun();
  send_all(other, request("/wanted", modest));
  thread.run();
  CHECK(thread.has_seen_wanted);
  CHECK(begun() - before <= 4);
  thread.run();
  CHECK(begun() == 30);
}

TEST_CASE("a user's small request does not wait behind that user's large answers") {
  const Sender user{"10.0.0.1", "user"};
  Thread thread;
  std::vector<int> sockets(21);
  for (int& socket : sockets) send_all(socket = thread.connect(user.address), request("/now", user));
  thread.run();
  for (int i = 1; i <= 20; ++i) send_all(sockets[i], request("/large", user));
  thread.run(thread.judged + 20);
  const auto begun = [&] { return std::ranges::count_if(sockets, has_begun); };
  const auto before = begun();
  send_all(sockets[0], request("/now", user) + request("/now", user) + request("/wanted", user));
  thread.run();
  CHECK(thread.has_seen_wanted);
  CHECK(begun() - before <= 8);
}

TEST_CASE("an answer over HTTP/2 still belongs to a flood after it has waited for the client's window") {
  Thread thread;
  const int socket = thread.connect("10.0.0.1", true);
  Http2ClientSession client;
  const auto ask = [&client](const char* path) {
    client.open(
        {{":method", "GET"}, {":scheme", "https"}, {":authority", "h"}, {":path", path}, {"user", "greedy"}});
  };
  // The server gets no window update until it has used up the window.
  const auto sends_flood = [&] {
    send_all(socket, client.take_output());
    std::string bytes(1 << 20, '\0');
    for (ssize_t size = 1; size > 0;) {
      thread.run();
      size = recv(socket, bytes.data(), bytes.size(), 0);
      if (size > 0) client.feed({bytes.data(), static_cast<std::size_t>(size)});
    }
    client.take_events();
    return thread.has_seen_flood();
  };
  ask("/flood");
  CHECK(sends_flood());
  CHECK(sends_flood());
  sends_flood();  // the client may not have opened the whole window
  ask("/large");
  CHECK_FALSE(sends_flood());
}

TEST_CASE("only a payer with many waiting connections is paced, and only while another payer is active") {
  struct Row {
    Payer busy;
    std::size_t connections;
    Payer active;
    bool is_paced;
  };
  const Row rows[] = {
      {{"greedy"}, 100, {"other"}, true},
      {{"node", Rank::kNode}, 100, {"admin", Rank::kControlPlane}, true},
      {{"few"}, 30, {"other"}, false},
      {{"alone"}, 100, {"alone"}, false},
      {{"attacked"}, 100, {"10.0.0.1", Rank::kStranger}, false},
      {{"admin", Rank::kControlPlane}, 100, {"other"}, false},
  };
  for (const Row& row : rows) {
    INFO(row.busy.name);
    PacedThread thread;
    thread.add_parts(row.busy, row.connections);
    thread.run(thread.ready, 1);
    thread.turns.take_turn_now(row.active);
    thread.run(thread.ready);
    CHECK(thread.parts == (row.is_paced ? 2 : row.connections));
    thread.run(thread.paused);
    CHECK(thread.parts == row.connections);
    thread.clock.advance_ms(ConnectionTurns::kFloodMs);
    CHECK(!thread.turns.is_paced(row.busy));
  }
}

TEST_CASE("the answer of a flood is paced although no other connection waits") {
  const bool is_flood = GENERATE(false, true);
  const Payer greedy{"greedy"};
  PacedThread thread;
  thread.turns.end_batch(greedy, is_flood);
  CHECK(!thread.turns.is_paced(greedy));
  thread.turns.take_turn_now({"other"});
  CHECK(thread.turns.is_paced(greedy) == is_flood);
}

TEST_CASE("a burst of first requests is paced although no connection waits") {
  struct Row {
    Payer busy;
    std::size_t requests;
    std::int64_t gap_ms;
    bool is_paced;
  };
  const Row rows[] = {
      {{"greedy"}, ConnectionTurns::kBurstRequests + 1, 0, true},
      {{"few"}, ConnectionTurns::kBurstRequests, 0, false},
      {{"steady"}, 100, 1, false},
      {{"admin", Rank::kControlPlane}, 100, 0, false},
      {{"10.0.0.1", Rank::kStranger}, 100, 0, false},
  };
  for (const Row& row : rows) {
    INFO(row.busy.name);
    PacedThread thread;
    for (std::size_t i = 0; i < row.requests; ++i) {
      thread.clock.advance_ms(row.gap_ms);
      thread.turns.count_first_request(row.busy);
    }
    thread.turns.take_turn_now({"other"});
    CHECK(thread.turns.is_paced(row.busy) == row.is_paced);
    CHECK(thread.turns.has_many_waiting(row.busy) == row.is_paced);
    thread.clock.advance_ms(ConnectionTurns::kBurstMs);
    CHECK(!thread.turns.has_many_waiting(row.busy));
  }
}

TEST_CASE("a paced HTTP/2 connection does not wait for all other answers of its payer") {
  const Payer greedy{"greedy"};
  PacedThread thread;
  thread.add_parts(greedy, 100);
  CHECK(thread.turns.has_many_waiting(greedy));
  CHECK(!thread.turns.has_many_waiting({"other"}));
  thread.run(thread.ready, 1);
  thread.turns.take_turn_now({"other"});
  thread.run(thread.ready);
  bool has_run = false;
  thread.turns.add_paced_apart(greedy, [&] { has_run = true; });
  CHECK(!has_run);
  thread.run(thread.paused, 3);
  CHECK(has_run);
}

TEST_CASE("a paced payer gets one turn after each pause, and other payers do not wait for it") {
  const Payer greedy{"greedy"}, other{"other"};
  PacedThread thread;
  thread.add_parts(greedy, 100);
  thread.run(thread.ready, 1);
  thread.turns.take_turn_now(other);
  thread.run(thread.ready);
  thread.run(thread.paused, 3);
  CHECK(thread.parts == 5);
  CHECK(thread.turns.take_turn_now(other));
  thread.add_parts(other, 10);
  thread.run(thread.ready);
  CHECK(thread.parts == 15);

  thread.turns.reserve_turns(greedy, 7);  // the client does not read this answer
  thread.run(thread.paused, 8);
  CHECK(thread.parts == 16);
  thread.run(thread.paused);
  CHECK(thread.parts == 110);
}
