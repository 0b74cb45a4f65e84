// One `kubectl exec` or `kubectl attach`: the client's side of the streams of a program.
#pragma once

#include <memory>
#include <string>

#include "libs/common/threads/byte_queue.h"
#include "libs/http/blocking_stream.h"
#include "services/kubelet/runtime/process_streams.h"
#include "services/kubelet/server/command_wire.h"

namespace coxswain::kubelet {

// Parses the requested streams from the query. kInvalidArgument: no stream at all.
Result<ProcessStreams::Wanted> parse_wanted_streams(const http::Request& request);

// A thread of its own calls open(), passes this object to the runtime, and then calls finish().
class CommandSession final : public ProcessStreams, public std::enable_shared_from_this<CommandSession> {
 public:
  // kInvalidArgument, kPermissionDenied: see accept_command(). kResourceExhausted.
  static Result<std::shared_ptr<CommandSession>> make(std::shared_ptr<http::Exchange> exchange);

  // Answers 101 and waits until the client has opened its streams. Returns false if the client does not open
  // them, or is gone.
  bool open();
  // Sends the command's result to the client, and ends the connection.
  void finish(const Result<int>& exit_code);
  void leave();  // callable from any thread; the client is gone or must go

  const Wanted& wanted() const override { return wanted_; }
  int fd() const override { return sent_->fd(); }
  Input take() override;
  bool gone() const override { return client_->token().stop_requested(); }
  bool give(Output output, std::string_view bytes) override;

 private:
  CommandSession(std::shared_ptr<http::Exchange> exchange, const Wanted& wanted, AcceptedWire accepted,
                 std::shared_ptr<ByteQueue> sent);
  void read();
  void take_size(std::string_view bytes);

  const std::shared_ptr<http::Exchange> exchange_;
  const std::shared_ptr<http::BlockingStream> client_;
  const Wanted wanted_;
  AcceptedWire accepted_;
  const std::shared_ptr<ByteQueue> sent_;  // the raw bytes that the client has sent
  Input input_;                            // input that the program has not received yet
  std::string size_text_;                  // an incomplete message with the terminal's size
};

// The Status object that clients expect at the end of a command.
std::string command_status(const Result<int>& exit_code);

}  // namespace coxswain::kubelet
