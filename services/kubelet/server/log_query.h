// The query of /containerLogs and the truncation of log text. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"
#include "libs/http/server.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

struct LogQuery {
  LogOptions options;
  bool previous = false;
  std::string deleted_uid;                    // if it is set, the log is that of a deleted pod
  std::int64_t namespace_created_unix_s = 0;  // older pods belonged to another namespace of this name
  std::int64_t limit_bytes = -1;              // < 0: none
};

Result<LogQuery> parse_log_query(const http::Request& request, std::int64_t now_unix_ms);

}  // namespace coxswain::kubelet
