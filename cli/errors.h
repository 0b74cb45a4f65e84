// The wording of errors, as in kubectl, because scripts search in it. Pure.
#pragma once

#include <string>

#include "libs/api/meta/status.h"

namespace coxswain::cli {

// An error that coxctl has found itself, for functions that also return errors of the server.
api::Status own_error(std::string message);

// The lines for standard error: `Error from server (NotFound): ...`, `The Pod "x" is invalid: ...`, or
// `error: ...` when the error does not come from a server.
std::string error_text(const api::Status& status);

// Names the file that an object came from: `error when creating "a.yaml": ...`. `doing` is "creating".
// Changes nothing when `source` is empty.
api::Status with_source(api::Status status, const std::string& doing, const std::string& source);

}  // namespace coxswain::cli
