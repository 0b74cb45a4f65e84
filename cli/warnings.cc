#include "cli/warnings.h"

#include <mutex>
#include <set>

#include "cli/session.h"
#include "libs/common/base/strings.h"
#include "libs/http/async_client.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostWarnings = 10'000;
std::mutex warnings_mutex;
std::set<std::uint64_t> printed_warnings;  // hashes of the texts; guarded by warnings_mutex

void print_warnings(const http::Headers& headers) {
  for (const auto& [name, value] : headers) {
    if (!iequals(name, "Warning")) continue;
    const std::lock_guard lock(warnings_mutex);
    for (const std::string& text : warning_texts(value)) {
      if (printed_warnings.size() < kMostWarnings && printed_warnings.insert(fnv1a_64(text)).second)
        complain("Warning: " + text + "\n");
    }
  }
}

class WarningClient : public http::AsyncClient {
 public:
  using Answer = Result<http::ClientResponse>;
  explicit WarningClient(std::shared_ptr<http::AsyncClient> inner) : inner_(std::move(inner)) {}

  Answer send(const http::ClientRequest& request, std::stop_token stop) override {
    Answer answer = inner_->send(request, std::move(stop));
    if (answer.ok()) print_warnings(answer->headers);
    return answer;
  }

  Answer stream(const http::ClientRequest& request, OnHeaders on_headers, OnData on_data,
                std::stop_token stop) override {
    const auto printing = [&on_headers](int status, const http::Headers& headers) {
      print_warnings(headers);
      if (on_headers) on_headers(status, headers);
    };
    return inner_->stream(request, printing, std::move(on_data), std::move(stop));
  }

  void begin(http::CallLoop& loop, http::ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    auto printing = [on_done = std::move(on_done)](Answer answer) {
      if (answer.ok()) print_warnings(answer->headers);
      on_done(std::move(answer));
    };
    inner_->begin(loop, std::move(request), std::move(on_data), std::move(printing), std::move(stop));
  }

 private:
  const std::shared_ptr<http::AsyncClient> inner_;
};

}  // namespace

std::shared_ptr<http::AsyncClient> printing_warnings(std::shared_ptr<http::AsyncClient> client) {
  return std::make_shared<WarningClient>(std::move(client));
}

std::size_t warnings_printed() {
  const std::lock_guard lock(warnings_mutex);
  return printed_warnings.size();
}

std::vector<std::string> warning_texts(std::string_view header) {
  std::vector<std::string> texts;
  for (std::size_t at = header.find('"'); at != std::string_view::npos; at = header.find('"')) {
    std::string_view before = trim(header.substr(0, at));
    if (before.starts_with(',')) before = trim(before.substr(1));
    std::string text;
    for (++at; at < header.size() && header[at] != '"'; ++at) {
      if (header[at] == '\\' && at + 1 < header.size()) ++at;
      text += header[at];
    }
    if (at == header.size()) break;
    if (before.starts_with("299 ") && !text.empty()) texts.push_back(std::move(text));
    header.remove_prefix(at + 1);
  }
  return texts;
}

}  // namespace coxswain::cli
