// The streaming commands mix errors of the server with local ones. Both travel as a Failure.
#pragma once

#include <optional>
#include <string>

#include "libs/api/meta/status.h"

namespace coxswain::cli::streams {

// It does not convert to an Error, so the Status cannot get lost on the way to report().
struct Failure {
  Failure(Error error) : code(error.code), message(std::move(error.message)) {}

  ErrorCode code;
  std::string message;                // for use inside of another message
  std::optional<api::Status> status;  // set if the server has refused a request
};

// A Result with a Failure. A function that returns one may also return an Error.
template <typename T>
struct [[nodiscard]] Outcome : Result<T, Failure> {
  using Result<T, Failure>::Result;
  Outcome(Error error) : Result<T, Failure>(Failure(std::move(error))) {}
};

// The code is kUnavailable if another attempt may succeed, kNotFound for 404, and else kPermissionDenied.
Failure server_error(const api::Status& status);
// "cannot WHAT: " and the text of errno.
Error system_error(const std::string& what);
inline Error refusal(std::string message) { return {ErrorCode::kInvalidArgument, std::move(message)}; }

template <typename T>
Outcome<T> or_error(api::ApiResult<T> answer) {
  if (!answer.ok()) return server_error(answer.error());
  return *std::move(answer);
}

// Prints the error as fail() does, and returns 1.
int report(const Failure& failure);
// Returns the exit code of a remote command. If it is not 0, prints it as kubectl does.
int report(const Outcome<int>& exit_code);

}  // namespace coxswain::cli::streams
