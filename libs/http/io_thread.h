// A thread that runs an io_context until stop(), and calls a function about twice a second.
#pragma once

#include <functional>
#include <thread>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

namespace coxswain::http {

class IoThread {
 public:
  explicit IoThread(boost::asio::io_context& io);
  void start(std::function<void()> sweep);
  // Runs `last` on the thread, then the tasks that it has queued. Waits until the thread has ended.
  void stop(std::function<void()> last);

 private:
  void run();
  void sweep();

  boost::asio::io_context& io_;
  boost::asio::steady_timer timer_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_;
  std::function<void()> sweep_;
  bool timer_set_ = false;
  std::thread thread_;
};

}  // namespace coxswain::http
