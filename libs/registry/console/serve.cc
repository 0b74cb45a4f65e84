#include "libs/registry/console/serve.h"

#include <algorithm>
#include <atomic>

#include "libs/registry/console/files.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

std::atomic<ConsoleAudience> audience_of_console = ConsoleAudience::kAuthenticated;

// Trusted Types without a policy make the browser refuse innerHTML and every other way from text to code.
constexpr const char* kConsolePolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; "
    "trusted-types 'none'";

api::ApiResult<http::Response> console_response(const http::Request& request) {
  constexpr std::string_view kFolder = "/console/";
  if (console_audience() == ConsoleAudience::kNone)
    return api::Status(404, "NotFound",
                       "the console is turned off; start the api-server without --console=off");
  if (request.method != "GET" && request.method != "HEAD")
    return api::Status(405, "MethodNotAllowed", "use GET for the files of the console");
  if (!request.path.starts_with(kFolder)) return http::Response{302, {{"Location", "console/"}}, {}};
  const std::string_view name = std::string_view(request.path).substr(kFolder.size());
  const std::span<const ConsoleFile> files = console_files();
  const auto file = std::ranges::find(files, name.empty() ? "index.html" : name, &ConsoleFile::name);
  if (file == files.end()) return api::page_not_found();
  http::Response response{.may_pack = false};
  response.headers = {{"Content-Type", std::string(file->type)},
                      {"ETag", std::string(file->etag)},
                      // A browser fetches the icon again for each new address.
                      {"Cache-Control", file->name == "icon.svg" ? "max-age=86400" : "no-cache"},
                      {"Vary", "Accept-Encoding"},
                      {"Content-Security-Policy", kConsolePolicy},
                      {"Cross-Origin-Opener-Policy", "same-origin"},
                      {"Cross-Origin-Resource-Policy", "same-origin"},
                      {"Referrer-Policy", "same-origin"},
                      {"X-Content-Type-Options", "nosniff"}};
  if (http::find_header(request.headers, "If-None-Match").contains(file->etag)) {
    response.status = 304;
  } else if (http::find_header(request.headers, "Accept-Encoding").contains("gzip")) {
    response.headers.emplace_back("Content-Encoding", "gzip");
    response.body.push_back(http::Chunk::literal(file->gzipped));
  } else {
    // The files are so small that this takes less than a millisecond.
    http::Request packed{.headers = {{"Content-Encoding", "gzip"}}, .body = std::string(file->gzipped)};
    if (const Result<void> unpacked = http::unpack_body(packed, 1 << 20); !unpacked.ok())
      return api::internal_error(unpacked.error().message);
    response.body.push_back(http::Chunk::of(std::move(packed.body)));
  }
  return response;
}

}  // namespace

void set_console_audience(ConsoleAudience audience) { audience_of_console = audience; }

ConsoleAudience console_audience() { return audience_of_console; }

void handle_console(const CallPtr& call) {
  api::ApiResult<http::Response> response = console_response(call->request());
  if (!response.ok()) return respond_status(call, response.error());
  respond_raw(call, *std::move(response));
}

}  // namespace coxswain::registry
