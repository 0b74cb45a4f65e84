// An admission webhook that allows everything. api_goals.py uses it, because a webhook in Python would take
// more time than the api-server.
#include <unistd.h>

#include <cstdio>

#include "libs/common/flags/command_line.h"
#include "libs/common/json/json.h"
#include "libs/http/payer.h"

namespace {

using namespace coxswain;

void allow(const std::shared_ptr<http::Exchange>& exchange) {
  const Result<json::Value> review = json::parse(exchange->request().body);
  if (!review.ok()) return exchange->respond({.status = 400});
  const std::string uid = json::write(review->get_string_path({"request", "uid"}));
  exchange->respond(
      {.headers = {{"Content-Type", "application/json"}},
       .body = {http::Chunk::of(
           R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":)" + uid +
           R"(,"allowed":true}})")}});
}

}  // namespace

int main(int argc, char** argv) {
  http::ServerOptions options{.io_threads = 1};
  int port = 0;
  bool only_http1 = false;
  CommandLine line("allowing_webhook is an admission webhook on loopback that allows every request");
  line.add_option("--port", port, "Port to listen on").required();
  line.add_option("--certificate", options.tls.certificate_pem_path, "Serving certificate").required();
  line.add_option("--key", options.tls.key_pem_path, "Key of the certificate").required();
  line.add_flag("--only-http1", only_http1, "Do not offer HTTP/2");
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  options.port = static_cast<std::uint16_t>(port);
  // Over HTTP/2, the server allows an unnamed client only four streams.
  const auto payer = [](const http::Request&) { return http::NamedPayer{"api-server"}; };
  const auto gate = [](http::Request&) { return http::GateDecision{}; };
  const auto server = http::serve(options, allow, gate, payer,
                                  only_http1 ? http::Protocols::kHttp1 : http::Protocols::kHttp1AndHttp2);
  if (!server.ok()) {
    std::fprintf(stderr, "%s\n", server.error().message.c_str());
    return 1;
  }
  pause();
  return 0;
}
