// Prints the Warning headers of a server's answers to standard error, each text once: "Warning: ...".
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::http {
class AsyncClient;
}

namespace coxswain::cli {

// Returns a client that does what `client` does, and prints the warnings.
std::shared_ptr<http::AsyncClient> printing_warnings(std::shared_ptr<http::AsyncClient> client);

// How many different warnings this process has printed.
std::size_t warnings_printed();

// The texts in one header: `299 - "one", 299 - "two"` (RFC 7234). Other codes are not from Kubernetes. Pure.
std::vector<std::string> warning_texts(std::string_view header);

}  // namespace coxswain::cli
