// The current position of a walk over a document: a linked list on the C++ stack, which becomes text only
// when there is something to report. Building the text during the walk would copy the path for every value,
// and a client chooses the length of keys.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::registry {

struct DocumentPath {
  enum class Step : std::uint8_t { kRoot, kName, kIndex, kKey };

  const DocumentPath* parent = nullptr;
  Step step = Step::kRoot;
  std::string_view name;  // used by kName and kKey
  std::size_t index = 0;  // used by kIndex

  DocumentPath member(std::string_view key) const { return {this, Step::kName, key}; }
  DocumentPath element(std::size_t at) const { return {this, Step::kIndex, {}, at}; }
  DocumentPath entry(std::string_view key) const { return {this, Step::kKey, key}; }

  std::string text() const {
    json::PathText out;
    write(out);
    return out.take();
  }

 private:
  void write(json::PathText& out) const {
    if (parent != nullptr) parent->write(out);
    if (step == Step::kName) out.name(name);
    if (step == Step::kIndex) out.index(index);
    if (step == Step::kKey) out.key(name);
  }
};

}  // namespace coxswain::registry
