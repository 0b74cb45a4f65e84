#include "cli/raw_request.h"

#include <cstdio>

#include "cli/colour.h"
#include "cli/objects.h"
#include "libs/http/async_client.h"

namespace coxswain::cli {

int send_raw_request(const GlobalOptions& global, const std::string& method, const std::string& path,
                     const std::vector<std::string>& files) {
  if (!path.starts_with('/')) return fail_usage("--raw must be a path such as /version");
  if (files.size() > 1) return fail_usage("--raw can send only one file");
  http::ClientRequest request;
  request.method = method;
  request.target = path;
  request.timeout_ms = 0;
  request.headers.emplace_back("Accept", "application/json, */*");
  if (!files.empty()) {
    Result<std::string> body = read_input(files[0]);
    if (!body.ok()) return fail(body.error());
    request.body = *std::move(body);
    request.headers.emplace_back("Content-Type", "application/json");
  }
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const auto answer = session->api->transport()->stream(
      request, [](int, const http::Headers&) {},
      [](std::string_view data) {
        stdout_is_terminal() ? say(data) : put(data);
        return std::fflush(stdout) == 0;
      });
  if (!answer.ok()) return fail(answer.error());
  if (answer->status < 300) return 0;
  // Paths such as /readyz explain a failure in plain text.
  if (!answer->body.starts_with('{'))
    return fail(api::Status(answer->status, answer->status == 404 ? "NotFound" : "", answer->body));
  return fail(status_of(*answer));
}

}  // namespace coxswain::cli
