// Encodes answers in Kubernetes protobuf (protobuf.h describes the format). The input is compact JSON, as the
// store has it. It is converted in one pass without building a document, so fields keep the order of the
// text. Members that the schema lacks are left out, and the types of values are not checked. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "libs/api/schema/schema.h"

namespace coxswain::api::protobuf {

// Encodes the objects of one kind.
class Encoder {
 public:
  // `kind` is the kind of one object, and not of its list.
  Encoder(std::string_view api_version, std::string_view kind);
  bool knows_kind() const { return type_ != nullptr; }  // objects of an unknown kind are encoded as empty

  std::string object(std::string_view json) const;
  // One frame of a watch. `event_type` is "ADDED", for example.
  std::string event(std::string_view event_type, std::string_view json) const;

  // An encoded list is a prefix followed by its items. The prefix is built last, because it contains the
  // total size.
  void append_item(std::string_view json, std::string& items) const;
  std::string list_start(std::string_view metadata_json, std::size_t items_bytes) const;

 private:
  void append_object(std::string_view json, std::string& out) const;
  std::string api_version_, kind_;
  const schema::Type* type_;
};

}  // namespace coxswain::api::protobuf
