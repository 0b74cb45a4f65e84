// The signals that terminate a daemon, and the names of all signals.
#pragma once

#include <csignal>
#include <optional>
#include <string>

namespace coxswain {

// Blocks SIGTERM and SIGINT: they stay pending until the process reads them with sigwait() or a signalfd.
// SIGPIPE is ignored, so that a write to a connection that was closed fails like any other. Call it in main
// before there are other threads, which inherit this. Returns SIGTERM and SIGINT.
sigset_t block_stop_signals();

std::optional<int> signal_number(const std::string& name);  // "SIGUSR1", "SIGRTMIN+3"

}  // namespace coxswain
