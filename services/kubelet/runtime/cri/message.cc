#include "services/kubelet/runtime/cri/message.h"

#include "libs/grpc/protobuf.h"

namespace coxswain::kubelet::cri {

Writer& Writer::text(std::uint32_t field, std::string_view text) {
  if (!text.empty()) grpc::put_field(&bytes_, field, text);
  return *this;
}

Writer& Writer::texts(std::uint32_t field, const std::vector<std::string>& texts) {
  for (const std::string& text : texts) grpc::put_field(&bytes_, field, text);
  return *this;
}

Writer& Writer::number(std::uint32_t field, std::int64_t number) {
  grpc::put_field(&bytes_, field, number);
  return *this;
}

Writer& Writer::numbers(std::uint32_t field, const std::vector<std::int64_t>& numbers) {
  for (const std::int64_t number : numbers) grpc::put_field(&bytes_, field, number, /*always=*/true);
  return *this;
}

Writer& Writer::child(std::uint32_t field, const Writer& message) {
  grpc::put_field(&bytes_, field, message.bytes_);
  return *this;
}

Writer& Writer::map(std::uint32_t field, const TextMap& entries) {
  for (const auto& [key, value] : entries) child(field, Writer().text(1, key).text(2, value));
  return *this;
}

bool Reader::is_whole() const {
  grpc::FieldReader fields(bytes_);
  while (fields.next()) {
  }
  return fields.ok();
}

std::int64_t Reader::number(std::uint32_t field) const {
  std::int64_t last = 0;
  for (grpc::FieldReader fields(bytes_); fields.next();)
    if (fields.field() == field) last = fields.integer();
  return last;
}

Reader Reader::child(std::uint32_t field) const {
  std::string_view last;
  for (grpc::FieldReader fields(bytes_); fields.next();)
    if (fields.field() == field) last = fields.bytes();
  return Reader(last);
}

std::vector<Reader> Reader::all(std::uint32_t field) const {
  std::vector<Reader> out;
  for (grpc::FieldReader fields(bytes_); fields.next();)
    if (fields.field() == field) out.emplace_back(fields.bytes());
  return out;
}

TextMap Reader::map(std::uint32_t field) const {
  TextMap out;
  for (const Reader& entry : all(field)) out[entry.text(1)] = entry.text(2);
  return out;
}

}  // namespace coxswain::kubelet::cri
