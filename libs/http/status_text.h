// The words for an HTTP status.
#pragma once

namespace coxswain::http {

const char* reason_phrase(int status);  // "Not Found"

}  // namespace coxswain::http
