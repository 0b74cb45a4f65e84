#include "libs/registry/read/list_writer.h"

#include <utility>

#include "libs/api/yaml/yaml.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kPieceBytes = 64 * 1024;

// Appends `text`, and indents each line but the first by `spaces`. This is safe, because JSON strings contain
// no raw line breaks.
void append_indented(const std::string& text, std::size_t spaces, std::string& out) {
  for (const char c : text) {
    out += c;
    if (c == '\n') out.append(spaces, ' ');
  }
}

}  // namespace

json::Value as_list_item(const api::schema::Resource& resource, json::Value object) {
  if (resource.custom || object.get_string("kind") != resource.kind) return object;
  for (const char* field : {"kind", "apiVersion"}) object.erase(field);
  return object;
}

std::string omitted_start_of_items(const api::schema::Resource& resource) {
  if (resource.custom) return "{";
  return "{\"kind\":\"" + std::string(resource.kind) + "\",\"apiVersion\":\"" + api_version(resource) + "\",";
}

ListWriter::ListWriter(http::Exchange& exchange, const Output& output, const json::Value& head,
                       std::string_view field, std::size_t held_bytes)
    : exchange_(exchange), output_(output), field_(field), held_bytes_(held_bytes) {
  if (output_.type == BodyType::kProtobuf) {
    const std::string kind = head.get_string("kind");
    encoder_.emplace(head.get_string("apiVersion"), kind.substr(0, kind.rfind("List")));
    if (const json::Value* metadata = head.find("metadata")) metadata_ = json::write(*metadata);
    if (encoder_->knows_kind()) return;
    encoder_.reset();
    output_.type = BodyType::kJson;
  }
  if (output_.type == BodyType::kYaml) {
    piece_ = yaml::write(head);
    return;
  }
  piece_ = output_.pretty ? json::write_pretty(head) : json::write(head);
  piece_.resize(piece_.size() - (output_.pretty ? 2 : 1));  // removes the closing bracket
  piece_ += output_.pretty ? ",\n  \"" + field_ + "\": [" : ",\"" + field_ + "\":[";
}

bool ListWriter::add(json::Value object) {
  if (encoder_) return add_text(json::write(object));
  const bool first = objects_++ == 0;
  if (output_.type == BodyType::kYaml) {
    json::Value list;
    list[field_].push_back(std::move(object));
    const std::string text = yaml::write(list);
    const std::size_t name_bytes = field_.size() + 2;  // "items:" and a line break, written only once
    piece_ += first ? std::string_view(text) : std::string_view(text).substr(name_bytes);
  } else {
    if (!first) piece_ += ',';
    if (output_.pretty) {
      piece_ += "\n    ";
      append_indented(json::write_pretty(object), 4, piece_);
    } else {
      json::write_to(object, piece_);
    }
  }
  return piece_.size() < kPieceBytes || end_piece();
}

bool ListWriter::add_text(std::string_view object) {
  if (encoder_) {
    encoder_->append_item(object, piece_);
  } else {
    if (objects_++ > 0) piece_ += ',';
    piece_ += object;
  }
  return piece_.size() < kPieceBytes || end_piece();
}

bool ListWriter::end_piece() {
  held_bytes_ += piece_.size();
  piece_.shrink_to_fit();
  pieces_.push_back(http::Chunk::of(std::exchange(piece_, {})));
  return exchange_.hold_answer(held_bytes_);
}

http::Response ListWriter::finish() {
  if (encoder_) {
    std::size_t bytes = piece_.size();
    for (const http::Chunk& piece : pieces_) bytes += piece.bytes.size();
    pieces_.insert(pieces_.begin(), http::Chunk::of(encoder_->list_start(metadata_, bytes)));
  } else if (output_.type == BodyType::kYaml) {
    if (objects_ == 0) piece_ += field_ + ": []\n";
  } else {
    piece_ += !output_.pretty ? "]}\n" : objects_ == 0 ? "]\n}\n" : "\n  ]\n}\n";
  }
  pieces_.push_back(http::Chunk::of(std::exchange(piece_, {})));
  http::Response response;
  response.headers.emplace_back("Content-Type", content_type_of(output_.type));
  response.body = std::move(pieces_);
  return response;
}

api::Status no_room() {
  return api::too_many_requests(
      "too many answers are being built or have not been read yet; ask for a list in pages "
      "(limit=500), or try again later",
      5);
}

}  // namespace coxswain::registry
