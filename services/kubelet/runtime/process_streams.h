// The input and output of a program while a client of the API uses them: `kubectl exec` and `kubectl attach`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace coxswain::kubelet {

struct TerminalSize {
  int width = 0;
  int height = 0;
};

// The client's side of the streams. Only the thread that runs the program may use it.
class ProcessStreams {
 public:
  struct Wanted {
    bool input = false, output = false, errors = false;
    bool terminal = false;  // the program gets a terminal, which merges stderr into stdout
  };
  struct Input {
    std::string bytes;
    bool ended = false;                // the client sends no more, so the program reads end-of-file
    std::optional<TerminalSize> size;  // set if the terminal was resized
  };
  enum class Output { kStdout, kStderr };

  virtual ~ProcessStreams() = default;
  virtual const Wanted& wanted() const = 0;
  virtual int fd() const = 0;  // readable when take() has new input, or the client is gone
  virtual Input take() = 0;    // once `ended` is true, it stays true
  virtual bool gone() const = 0;
  // Waits for a client that reads slowly. Returns false if the client is gone.
  virtual bool give(Output output, std::string_view bytes) = 0;
};

}  // namespace coxswain::kubelet
