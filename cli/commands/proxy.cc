#include "cli/streams/proxy.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cstdio>

#include "cli/command.h"
#include "cli/connection/access.h"
#include "cli/streams/failure.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/http/browser.h"
#include "libs/http/client.h"

namespace coxswain::cli {
namespace {

using namespace streams;

constexpr std::int64_t kDefaultProxyPort = 8001;
constexpr const char* kFromOtherPage =
    "Forbidden: other web pages may not use this proxy. If you have followed a link that you trust, enter "
    "its address yourself.";

struct ProxyFlags {
  ProxyPatterns patterns;
  std::string address = "127.0.0.1", unix_socket;
  std::int64_t port = kDefaultProxyPort;
  std::string api_prefix = "/", www, www_prefix = "/static/", keep_alive = "0s";
  bool disable_filter = false, append_server_path = false;
};

std::string content_type_of(std::string_view name) {
  constexpr std::pair<std::string_view, const char*> kTypes[] = {{".html", "text/html; charset=utf-8"},
                                                                 {".css", "text/css; charset=utf-8"},
                                                                 {".js", "text/javascript; charset=utf-8"},
                                                                 {".mjs", "text/javascript; charset=utf-8"},
                                                                 {".txt", "text/plain; charset=utf-8"},
                                                                 {".json", "application/json"},
                                                                 {".svg", "image/svg+xml"},
                                                                 {".png", "image/png"},
                                                                 {".jpg", "image/jpeg"},
                                                                 {".wasm", "application/wasm"}};
  for (const auto& [ending, type] : kTypes)
    if (name.ends_with(ending)) return type;
  return "application/octet-stream";
}

// No link leads out of the folder.
http::Response static_file(int folder, std::string name) {
  if (name.empty() || name.ends_with('/')) name += "index.html";
  const Descriptor file = open_inside(folder, name, O_PATH, Inside::kFolder);
  struct stat facts;
  if (!file || ::fstat(file.get(), &facts) != 0 || !S_ISREG(facts.st_mode))
    return text_response(404, "404 page not found");
  Result<std::string> content = read_file(path_of_descriptor(file));
  if (!content.ok()) return text_response(403, "Forbidden");
  return {200, {{"Content-Type", content_type_of(name)}}, {http::Chunk::of(*std::move(content))}};
}

struct ProxyRouter {
  const ProxyFlags& flags;
  ProxyFilter filter;
  Descriptor www;
  std::string server_path;  // "/k8s/clusters/a" if the server is "https://example.com/k8s/clusters/a"
  bool impersonates = false;

  std::optional<http::Response> check(http::Request& request) const {
    const auto strip = [&](const std::string& prefix) {
      const bool has_it = request.path.starts_with(prefix);
      if (has_it) request.path.erase(0, prefix.size() - 1);
      return has_it;
    };
    if (!flags.disable_filter && !filter.accepts_sender(request))
      return text_response(403, http::is_caused_by_other_origin(request) ? kFromOtherPage : "Forbidden");
    const bool is_for_api =
        request.path.starts_with(flags.api_prefix) && flags.api_prefix.size() > flags.www_prefix.size();
    if (www && !is_for_api && strip(flags.www_prefix))
      return static_file(www.get(), plain_path(request.path).value_or("/").substr(1));
    // A prefix such as /api/ selects a part of the API, and any other one moves all of it.
    if (flags.api_prefix.starts_with("/api") ? !request.path.starts_with(flags.api_prefix)
                                             : !strip(flags.api_prefix))
      return text_response(404, "404 page not found");
    if (!flags.append_server_path && !server_path.empty())
      strip(server_path + "/");  // the session adds it again
    if (!flags.disable_filter && !filter.accepts_call(request)) return text_response(403, "Forbidden");
    for (const auto& [name, value] : request.headers) {
      if (impersonates && to_lower(name).starts_with("impersonate-"))
        return text_response(403, "Forbidden: this proxy acts as another user already");
    }
    // Without this header, the api-server would put the pages of pods into a sandbox (decision 0095).
    if (!http::is_forwarded(request)) request.headers.emplace_back("X-Forwarded-For", "unknown");
    return std::nullopt;
  }
};

Outcome<int> run_proxy(const GlobalOptions& global, ProxyFlags flags) {
  if (flags.port != kDefaultProxyPort && !flags.unix_socket.empty())
    return refusal("cannot set --unix-socket and --port at the same time");
  if (flags.port < 0 || flags.port > 65535) return refusal("--port must be a number from 0 to 65535");
  const auto keep_alive_ms = parse_duration_ms(flags.keep_alive == "0" ? "0s" : flags.keep_alive);
  if (!keep_alive_ms) return refusal("--keepalive must be a duration such as 30s");
  for (std::string* prefix : {&flags.api_prefix, &flags.www_prefix}) {
    if (!prefix->starts_with('/')) prefix->insert(0, "/");
    if (!prefix->ends_with('/')) *prefix += '/';
  }
  ProxyRouter router{flags};
  COX_ASSIGN_OR_RETURN(router.filter, ProxyFilter::compile(flags.patterns));
  if (!flags.www.empty())
    router.www = Descriptor(::open(flags.www.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!flags.www.empty() && !router.www) return system_error("serve the folder " + flags.www);
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  session.config.access->send_no_command_id();
  // This shows what the session adds to requests. It also lets a credential plugin ask the user now.
  http::ClientRequest probe{.target = "/"};
  COX_RETURN_IF_ERROR(session.prepare(probe));
  router.server_path = probe.target.substr(0, probe.target.size() - 1);
  router.impersonates = !http::find_header(probe.headers, "Impersonate-User").empty();
  COX_ASSIGN_OR_RETURN(const Listening listening,
                       flags.unix_socket.empty()
                           ? listen_on_port(flags.address == "localhost" ? "127.0.0.1" : flags.address,
                                            static_cast<std::uint16_t>(flags.port))
                           : listen_on_path(flags.unix_socket));
  if (flags.disable_filter && flags.unix_socket.empty())
    complain("Warning: without the filter, every web page in your browser can use the cluster as you\n");
  say("Starting to serve on " + listening.address + "\n");
  std::fflush(stdout);
  const ProxyOptions options{[&](http::Request& request) { return router.check(request); },
                             static_cast<int>(std::min<std::int64_t>((*keep_alive_ms + 999) / 1000, 32767))};
  COX_RETURN_IF_ERROR(serve_proxy(session, listening, options));
  return 0;
}

}  // namespace

Command proxy_command() {
  auto o = std::make_shared<ProxyFlags>();
  const Rules shown = {.show_default = true};
  return {
      .name = "proxy",
      .summary = "Serve the API on a local port, with your identity",
      .examples =
          "Examples:\n"
          "  coxctl proxy --port=0\n"
          "  coxctl proxy --unix-socket=api.sock --reject-methods='POST,PUT,PATCH,DELETE'",
      .arguments = {{"-p,--port", &o->port, "The local port; 0 chooses a free one", shown},
                    {"--address", &o->address, "The IP address to listen on", shown},
                    {"-u,--unix-socket",
                     &o->unix_socket,
                     "Listen on this socket, which only you can use",
                     {.offer = Offer::kFiles}},
                    {"--accept-hosts", &o->patterns.accept_hosts,
                     "Regular expressions for the headers Host and Origin", shown},
                    {"--accept-paths", &o->patterns.accept_paths, "Regular expressions for the allowed paths",
                     shown},
                    {"--reject-paths", &o->patterns.reject_paths,
                     "Regular expressions for paths that are refused all the same", shown},
                    {"--reject-methods", &o->patterns.reject_methods,
                     "Regular expressions for refused methods", shown},
                    {"--disable-filter", &o->disable_filter,
                     "Accept every request. Web pages can then use the port, too"},
                    {"--api-prefix", &o->api_prefix, "The path at which the API is served", shown},
                    {"-w,--www", &o->www, "Also serve the files in this folder", {.offer = Offer::kFiles}},
                    {"-P,--www-prefix", &o->www_prefix, "The path at which the files are served", shown},
                    {"--keepalive", &o->keep_alive,
                     "The time between TCP probes on upgraded connections to the server"},
                    {"--append-server-path", &o->append_server_path,
                     "Add the path of the server's URL also to requests that begin with it"}},
      .run = [o](const GlobalOptions& global) { return report(run_proxy(global, *o)); }};
}

}  // namespace coxswain::cli
