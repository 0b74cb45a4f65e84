// Tells systemd that a daemon has started and is still alive, as sd_notify(3) describes.
#pragma once

#include <functional>
#include <thread>

namespace coxswain {

// Sends READY=1 if NOTIFY_SOCKET is set. If WATCHDOG_USEC is set, too, the returned thread calls `is_alive`
// three times in each such interval, and sends WATCHDOG=1 whenever it returns true.
//
// The variables stay in the environment, because restart_process() needs them again. Child programs inherit
// them, but with NotifyAccess=main, systemd ignores their messages.
std::jthread notify_systemd(std::function<bool()> is_alive);

}  // namespace coxswain
