// The network side of `coxctl ui`. It works on threads of its own, so a key never waits for a server.
#pragma once

#include <condition_variable>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <stop_token>

#include "cli/session.h"
#include "cli/ui/state.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::cli::ui {

// Carries changes of the state to the thread that owns it. A sender waits while the mailbox is full.
class Mailbox {
 public:
  using Letter = std::function<void(State&)>;
  Mailbox();
  int fd() const { return event_.get(); }  // readable while there are letters
  // The letter is dropped if `stop` is requested before it is delivered.
  void post(Letter letter, std::stop_token stop = {});
  void deliver(State& state);

 private:
  const Descriptor event_;
  std::mutex mutex_;
  std::condition_variable_any emptied_;
  std::vector<std::pair<Letter, std::stop_token>> letters_;
};

// Threads that are joined when they have ended. Its destructor waits for the others.
class Workers {
 public:
  void start(std::function<void()> work);
  bool are_busy();

 private:
  std::vector<std::future<void>> running_;
};

struct Link {
  GlobalOptions global;  // names the context, even if the user has not
  Session session;
  std::shared_ptr<Mailbox> mailbox;
};

// Keeps the data of one page up to date, and tries again after errors. The destructor does not wait.
class Feed {
 public:
  Feed(Workers& workers, const Link& link, const Source& source, const Window& window);
  ~Feed();
  Feed(const Feed&) = delete;
  Feed& operator=(const Feed&) = delete;

  const Source& source() const;
  void show(const Window& window);

 private:
  class Loader;
  const std::shared_ptr<Loader> loader_;
};

// Starts kListKinds, kPreviewDeletion, kDelete or kRun. The result arrives in the mailbox.
void start_in_background(Workers& workers, const Link& link, const Effect& effect);

}  // namespace coxswain::cli::ui
