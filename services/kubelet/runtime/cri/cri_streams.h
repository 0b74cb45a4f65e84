// A CRI runtime answers Exec and Attach with the URL of a server of its own, which speaks the protocol of
// `kubectl exec`. This is its client. It uses SPDY, because the WebSocket of containerd 1.6 cannot close the
// stdin of a command.
#pragma once

#include <string>

#include "libs/common/base/result.h"
#include "services/kubelet/runtime/process_streams.h"

namespace coxswain::kubelet::cri {

// Passes the streams on until the program ends; the result is its exit code. `asked`: the streams that the
// runtime was asked for. kCancelled: the client is gone.
Result<int> pass_streams(const std::string& url, const ProcessStreams::Wanted& asked, ProcessStreams& client);

}  // namespace coxswain::kubelet::cri
