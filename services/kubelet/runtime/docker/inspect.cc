#include "services/kubelet/runtime/docker/inspect.h"

namespace coxswain::kubelet {

void CommandRemover::feed(std::string_view bytes) {
  for (const char c : bytes) {
    if (in_string_) {
      in_string_ = escaped_ || c != '"';
      escaped_ = !escaped_ && c == '\\';
    } else if (c == '"') {
      in_string_ = true;
    } else if (c == ']') {
      in_command_ = false;
    } else if (c == '[' && !in_command_ && is_after_command_key()) {
      text_ += c;
      in_command_ = true;
    }
    if (!in_command_) text_ += c;
  }
}

// Docker writes no spaces around a colon.
bool CommandRemover::is_after_command_key() const {
  for (const std::string_view key : {R"("Args":)", R"("Cmd":)", R"("Entrypoint":)", R"("Env":)"})
    if (text_.ends_with(key)) return true;
  return false;
}

Result<json::Value> inspect_container(const DockerClient& client, const std::string& container,
                                      std::int64_t timeout_ms) {
  http::ClientRequest request;
  request.target = "/containers/" + container + "/json";
  request.timeout_ms = timeout_ms;
  CommandRemover remover;
  const auto take = [&](std::string_view bytes) {
    remover.feed(bytes);
    return remover.text().size() <= DockerClient::kMostAnswerBytes;
  };
  COX_RETURN_IF_ERROR(client.stream(request, take));
  return remover.text().empty() ? json::Value() : json::parse(remover.text());
}

}  // namespace coxswain::kubelet
