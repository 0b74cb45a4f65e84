// Reads Docker's list of all containers while it arrives. The list has the whole command line of each
// container, so it may be larger than the memory: only the members that from_docker_summary() and the caller
// use are kept. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::kubelet {

class ContainerListReader {
 public:
  // `bytes` is the size of the container's entry in the list.
  using OnContainer = std::function<void(const json::Value& container, std::size_t bytes)>;
  explicit ContainerListReader(OnContainer on_container) : on_container_(std::move(on_container)) {}

  bool feed(std::string_view bytes);  // false: this is not a list of containers
  bool complete() const { return complete_; }

 private:
  bool take(char c);
  bool finish();
  void end_key();

  const OnContainer on_container_;
  std::string text_;       // the current container's JSON, without the unused members
  std::size_t bytes_ = 0;  // the size of that JSON, including the unused members
  std::size_t key_at_ = 0;
  int depth_ = 0;  // 1: in the list, 2: in a container
  bool complete_ = false;
  bool in_string_ = false, escaped_ = false;
  bool at_key_ = false;  // the reader is at a key of a container's object
  bool wanted_ = false;  // the member is kept
};

}  // namespace coxswain::kubelet
