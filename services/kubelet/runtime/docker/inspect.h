// Asks Docker to describe a container. The description repeats the command and the environment, which a pod
// can make so long that they would take 20 MiB as a json::Value. They are dropped while the answer arrives.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"
#include "services/kubelet/runtime/docker/docker_client.h"

namespace coxswain::kubelet {

// Copies JSON, but empties the lists "Args", "Cmd", "Entrypoint" and "Env", which hold only strings. Pure.
class CommandRemover {
 public:
  void feed(std::string_view bytes);
  const std::string& text() const { return text_; }

 private:
  bool is_after_command_key() const;

  std::string text_;
  bool in_string_ = false, escaped_ = false;
  bool in_command_ = false;
};

// `container` is an id, or a name that is encoded for a URL. The errors are those of DockerClient::call().
Result<json::Value> inspect_container(const DockerClient& client, const std::string& container,
                                      std::int64_t timeout_ms = DockerClient::kCallTimeoutMs);

}  // namespace coxswain::kubelet
