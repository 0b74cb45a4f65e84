#include "libs/http/io_thread.h"

#include <chrono>
#include <utility>
#include <boost/asio/post.hpp>

#include "libs/common/base/crash.h"
#include "libs/common/log/contain.h"

namespace coxswain::http {

IoThread::IoThread(boost::asio::io_context& io)
    : io_(io), timer_(io), work_(boost::asio::make_work_guard(io)) {}

void IoThread::start(std::function<void()> sweep) {
  sweep_ = std::move(sweep);
  thread_ = std::thread([this] { run(); });
}

void IoThread::stop(std::function<void()> last) {
  boost::asio::post(io_, [this, last = std::move(last)] {
    timer_.cancel();
    last();
    work_.reset();
    boost::asio::post(io_, [this] { io_.stop(); });
  });
  if (thread_.joinable()) thread_.join();
}

// Connections catch their own exceptions. Any other exception ends one task, not this thread.
void IoThread::run() {
  report_stack_overflows();
  const auto serve = [this] {
    if (!timer_set_) sweep();
    io_.run();
  };
  while (!contain("I/O thread", serve)) std::this_thread::sleep_for(std::chrono::milliseconds(10));
}

void IoThread::sweep() {
  timer_set_ = false;
  sweep_();
  timer_.expires_after(std::chrono::milliseconds(500));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error) sweep();
  });
  timer_set_ = true;
}

}  // namespace coxswain::http
