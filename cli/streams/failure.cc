#include "cli/streams/failure.h"

#include <cerrno>
#include <cstring>

#include "cli/errors.h"
#include "cli/session.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {

Failure server_error(const api::Status& status) {
  const ErrorCode code = status.code >= 500 || status.code == 429 ? ErrorCode::kUnavailable
                         : status.code == 404                     ? ErrorCode::kNotFound
                                                                  : ErrorCode::kPermissionDenied;
  constexpr std::string_view kLabel = "error: ";
  const std::string text = error_text(status);
  Failure failure(Error{
      code, std::string(trim(std::string_view(text).substr(text.starts_with(kLabel) ? kLabel.size() : 0)))});
  failure.status = status;
  return failure;
}

Error system_error(const std::string& what) {
  return {ErrorCode::kIo, "cannot " + what + ": " + std::strerror(errno)};
}

int report(const Failure& failure) {
  return failure.status ? fail(*failure.status) : fail(Error{failure.code, failure.message});
}

int report(const Outcome<int>& exit_code) {
  if (!exit_code.ok()) return report(exit_code.error());
  if (*exit_code != 0) complain("command terminated with exit code " + std::to_string(*exit_code) + "\n");
  return *exit_code;
}

}  // namespace coxswain::cli::streams
