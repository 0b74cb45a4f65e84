#include "libs/http/shown_ca.h"

#include <curl/curl.h>

#include <memory>

#include "libs/http/curl_server.h"

namespace coxswain::http {
namespace {

// libcurl describes each certificate with lines of the form NAME:VALUE. The line with the PEM comes last.
Result<std::string> last_issuer_of(CURL* handle, const std::string& server) {
  constexpr std::string_view kLabel = "Cert:";
  curl_certinfo* chain = nullptr;
  std::string_view line;
  if (curl_easy_getinfo(handle, CURLINFO_CERTINFO, &chain) == CURLE_OK && chain->num_of_certs > 1) {
    for (const curl_slist* at = chain->certinfo[chain->num_of_certs - 1]; at != nullptr; at = at->next)
      line = at->data;
  }
  if (line.starts_with(kLabel)) return std::string(line.substr(kLabel.size()));
  return make_error(ErrorCode::kNotFound, server + " does not show its CA in the TLS handshake");
}

}  // namespace

Result<std::string> ask_for_ca(const ClientOptions& options) {
  const CurlServer server(options);
  char message[CURL_ERROR_SIZE] = {};
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle(curl_easy_init(), curl_easy_cleanup);
  if (!handle) return make_error(ErrorCode::kResourceExhausted, "out of memory for a connection");
  server.configure(handle.get());
  offer_to_take_ca(handle.get());
  curl_easy_setopt(handle.get(), CURLOPT_URL, options.base_url.c_str());
  curl_easy_setopt(handle.get(), CURLOPT_CONNECT_ONLY, 1L);
  curl_easy_setopt(handle.get(), CURLOPT_CERTINFO, 1L);
  curl_easy_setopt(handle.get(), CURLOPT_ERRORBUFFER, message);
  if (const CURLcode code = curl_easy_perform(handle.get()); code != CURLE_OK)
    return server.error_of(code, message);
  return last_issuer_of(handle.get(), server.name());
}

}  // namespace coxswain::http
