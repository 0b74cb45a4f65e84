// Reads Docker's list of containers or images while it arrives. The list has whole command lines and labels,
// so it may be larger than the memory: only the members that the kubelet uses are kept.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::kubelet {

inline constexpr std::string_view kContainerMembers[] = {"Id",      "Names",  "Image", "ImageID",
                                                         "Created", "Labels", "State"};
inline constexpr std::string_view kImageMembers[] = {"Id", "RepoTags", "RepoDigests", "Size"};

// Pure.
class ListReader {
 public:
  // `bytes` is the size of the item's entry in the list.
  using OnItem = std::function<void(const json::Value& item, std::size_t bytes)>;
  ListReader(std::span<const std::string_view> members, OnItem on_item)
      : members_(members), on_item_(std::move(on_item)) {}

  bool feed(std::string_view bytes);  // false: this is not a list of objects
  bool complete() const { return complete_; }

 private:
  bool take(char c);
  bool finish();
  void end_key();

  const std::span<const std::string_view> members_;
  const OnItem on_item_;
  std::string text_;       // the current item's JSON, without the unused members
  std::size_t bytes_ = 0;  // the size of that JSON, including the unused members
  std::size_t key_at_ = 0;
  int depth_ = 0;  // 1: in the list, 2: in an item
  bool complete_ = false;
  bool in_string_ = false, escaped_ = false;
  bool at_key_ = false;  // the reader is at a key of an item's object
  bool wanted_ = false;  // the member is kept
};

class DockerClient;

// Asks the Engine for the list at `path`, and gives it to `reader`.
Result<void> read_list(const DockerClient& client, const std::string& path, ListReader& reader);

}  // namespace coxswain::kubelet
