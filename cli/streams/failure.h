// The streaming commands mix errors of the server with local ones. Both travel as an Error.
#pragma once

#include "libs/api/meta/status.h"

namespace coxswain::cli::streams {

// The code is kUnavailable if another attempt may succeed, kNotFound for 404, and else kPermissionDenied.
Error server_error(const api::Status& status);
// "cannot WHAT: " and the text of errno.
Error system_error(const std::string& what);
inline Error refusal(std::string message) { return {ErrorCode::kInvalidArgument, std::move(message)}; }

template <typename T>
Result<T> or_error(api::ApiResult<T> answer) {
  if (!answer.ok()) return server_error(answer.error());
  return *std::move(answer);
}

// Prints the error as fail() does, and returns 1.
int report(const Error& error);
// Returns the exit code of a remote command. If it is not 0, prints it as kubectl does.
int report(const Result<int>& exit_code);

}  // namespace coxswain::cli::streams
