#include "tests/bench/readers.h"

#include <sys/epoll.h>
#include <unistd.h>

#include <chrono>
#include <utility>

namespace coxswain::bench {
namespace {

constexpr std::string_view kStamp = "\"sent\":\"";  // the key of the write time in each object's data

}  // namespace

void fail(const std::string& why) {
  std::fprintf(stderr, "%s: %s\n", program_invocation_short_name, why.c_str());
  std::exit(1);
}

std::int64_t now_ns() {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(
             std::chrono::steady_clock::now().time_since_epoch())
      .count();
}

std::string stamped_map(const std::string& name, int padding) {
  return R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":")" + name +
         R"("},"data":{"padding":")" + std::string(static_cast<std::size_t>(padding), 'x') + "\"," +
         std::string(kStamp) + std::to_string(now_ns()) + "\"}}";
}

double percentile(const std::vector<double>& sorted, double part) {
  return sorted[static_cast<std::size_t>(part * static_cast<double>(sorted.size() - 1))];
}

Readers::Readers() : poll_(epoll_create1(EPOLL_CLOEXEC)) {}

Readers::~Readers() {
  stopping_ = true;
  if (thread_.joinable()) thread_.join();
  ::close(poll_);
}

void Readers::add(const Target& target, const std::string& request, bool measured) {
  auto reader = std::make_unique<Reader>(target, measured);
  const int fd = reader->connection.open_stream(request);
  epoll_event event{};
  event.events = EPOLLIN;
  event.data.ptr = reader.get();
  epoll_ctl(poll_, EPOLL_CTL_ADD, fd, &event);
  const std::lock_guard lock(mutex_);
  readers_.push_back(std::move(reader));
}

void Readers::start() {
  thread_ = std::thread([this] { run(); });
  for (int tries = 0; answered_ < readers_.size(); ++tries) {
    if (tries > 6000) fail("not every watch was answered");
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  (void)take();
}

std::vector<double> Readers::take() {
  const std::lock_guard lock(mutex_);
  received_ = 0;
  return std::exchange(latencies_ms_, {});
}

void Readers::run() {
  std::vector<epoll_event> events(1024);
  while (!stopping_) {
    const std::int64_t since = now_ns();
    const int n = epoll_wait(poll_, events.data(), static_cast<int>(events.size()), 100);
    idle_ns_ += now_ns() - since;
    for (int i = 0; i < n; ++i) read(*static_cast<Reader*>(events[static_cast<std::size_t>(i)].data.ptr));
  }
}

void Readers::read(Reader& reader) {
  if (!reader.connection.drain(&reader.unread))
    fail("the server has closed the watch of a client that reads");
  const std::int64_t now = now_ns();
  if (!reader.answered && reader.unread.contains("\r\n\r\n")) {
    if (!reader.unread.starts_with("HTTP/1.1 200")) fail("a watch was answered: " + reader.unread);
    reader.answered = true;
    ++answered_;
  }
  const std::size_t end = reader.unread.rfind('\n');
  if (end == std::string::npos) return;
  if (reader.measured) note(std::string_view(reader.unread).substr(0, end), now);
  reader.unread.erase(0, end + 1);
}

void Readers::note(std::string_view lines, std::int64_t now) {
  const std::lock_guard lock(mutex_);
  for (std::size_t at = 0; (at = lines.find(kStamp, at)) != std::string_view::npos;) {
    at += kStamp.size();
    const std::int64_t sent = std::strtoll(lines.data() + at, nullptr, 10);
    latencies_ms_.push_back(static_cast<double>(now - sent) / 1e6);
  }
  received_ = latencies_ms_.size();
}

}  // namespace coxswain::bench
