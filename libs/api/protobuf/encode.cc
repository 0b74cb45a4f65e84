#include "libs/api/protobuf/encode.h"

#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>

#include "libs/api/protobuf/protobuf.h"
#include "libs/api/protobuf/wire.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/compact_text.h"

namespace coxswain::api::protobuf {
namespace {

using schema::AnyKind;
using schema::Container;
using schema::Field;
using schema::Kind;

// Negative numbers take ten bytes, even in 32-bit fields.
void put_varint(std::uint64_t n, std::string& out) {
  for (; n >= 128; n >>= 7) out += static_cast<char>(n | 128);
  out += static_cast<char>(n);
}

void put_tag(int number, WireType type, std::string& out) {
  put_varint(static_cast<std::uint64_t>(number) << 3 | static_cast<std::uint64_t>(type), out);
}

void put_integer(int number, std::int64_t value, std::string& out) {
  put_tag(number, WireType::kVarint, out);
  put_varint(static_cast<std::uint64_t>(value), out);
}

void put_bytes(int number, std::string_view bytes, std::string& out) {
  put_tag(number, WireType::kBytes, out);
  put_varint(bytes.size(), out);
  out += bytes;
}

// Most messages are shorter than 128 bytes, so one byte is reserved for the length prefix. A longer message
// is shifted afterwards to fit its longer prefix.
template <typename Content>
void put_message(int number, std::string& out, const Content& put_content) {
  put_tag(number, WireType::kBytes, out);
  const std::size_t at = out.size();
  out += '\0';
  put_content();
  const std::size_t size = out.size() - at - 1;
  out[at] = static_cast<char>(size);
  if (size < 128) return;
  std::string length;
  put_varint(size, length);
  out.replace(at, 1, length);
}

void put_envelope_start(std::string_view api_version, std::string_view kind, std::string& out) {
  out += kMagic;
  put_message(1, out, [&] {
    put_bytes(1, api_version, out);
    put_bytes(2, kind, out);
  });
}

double leading_number(std::string_view text) {
  double number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// json::write() uses \u only for control characters.
void unescape(std::string_view written, std::string& out) {
  constexpr std::string_view kLetters = "nrtbf", kControls = "\n\r\t\b\f";
  out.clear();
  for (std::size_t at = written.find('\\'); at != std::string_view::npos && at + 1 < written.size();
       at = written.find('\\')) {
    out += written.substr(0, at);
    const char letter = written[at + 1];
    written.remove_prefix(at + 2);
    if (letter != 'u') {
      const std::size_t control = kLetters.find(letter);
      out += control == std::string_view::npos ? letter : kControls[control];
      continue;
    }
    const std::string_view digits = written.substr(0, 4);
    unsigned code = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
    written.remove_prefix(digits.size());
    out += static_cast<char>(code);
  }
  out += written;
}

// Each function reads the JSON value at the current position, and moves past it.
class Transcoder {
 public:
  Transcoder(std::string_view json, std::string& out) : json_(json), out_(out) {}

  void fields_of(const schema::Type& type) {
    each_member([&](std::string_view name) {
      const Field* known = type.find(name);
      if (known == nullptr || known->protobuf_number == 0 || next() == 'n') return skip();
      // A member of a Go struct that JSON shows flattened. Each one gets a message of its own, which is
      // valid, because decoders merge repeated messages.
      const int outer = known->protobuf_inline >> 8, inner = known->protobuf_inline & 255;
      if (inner == 0) return field(*known);
      const auto inlined = [&] { put_message(inner, out_, [&] { field(*known); }); };
      outer == 0 ? inlined() : put_message(outer, out_, inlined);
    });
  }

 private:
  char next() const { return at_ < json_.size() ? json_[at_] : '\0'; }
  bool take(char wanted) {
    if (next() != wanted) return false;
    ++at_;
    return true;
  }
  void skip() { at_ = json::behind_value(json_, at_); }
  std::string_view raw() {
    const std::size_t from = at_;
    skip();
    return json_.substr(from, at_ - from);
  }

  // The result is valid until the next call. A number counts as its text, and null as "".
  std::string_view text() {
    if (next() != '"') {
      const std::string_view word = raw();
      return word == "null" ? "" : word;
    }
    const std::size_t from = at_;
    std::string_view written = json_.substr(from + 1, json_.find('"', from + 1) - from - 1);
    const bool has_escapes = written.contains('\\');
    if (has_escapes) written = json::string_at(json_, from);
    at_ = std::min(json_.size(), from + written.size() + 2);
    if (!has_escapes) return written;
    unescape(written, unescaped_);
    return unescaped_;
  }

  template <typename Visit>
  void each_between(char open, char close, const Visit& visit) {
    if (depth_ >= json::kMaxDocumentDepth || !take(open)) return skip();
    if (take(close)) return;
    ++depth_;
    do visit();
    while (take(','));
    --depth_;
    take(close);
  }
  template <typename Visit>
  void each_item(const Visit& visit) {
    each_between('[', ']', visit);
  }
  template <typename Visit>
  void each_member(const Visit& visit) {
    each_between('{', '}', [&] {
      const std::string_view name = text();
      if (take(':')) visit(name);
    });
  }

  void field(const Field& f) {
    if (f.container == Container::kOne) return value(f.protobuf_number, f);
    if (f.container == Container::kList) return each_item([&] { value(f.protobuf_number, f); });
    each_member([&](std::string_view key) {
      put_message(f.protobuf_number, out_, [&] {
        put_bytes(1, key, out_);
        if (f.container == Container::kMap) return value(2, f);
        put_message(2, out_, [&] { each_item([&] { value(1, f); }); });
      });
    });
  }

  void value(int number, const Field& f) {
    switch (f.kind) {
      case Kind::kString:
        return put_bytes(number, text(), out_);
      case Kind::kBytes:
        return put_bytes(number, base64_decode(text()).value_or(""), out_);
      case Kind::kBool:
        return put_integer(number, raw() == "true", out_);
      case Kind::kInt32:
      case Kind::kInt64:
        return put_integer(number, integer(), out_);
      case Kind::kDouble: {
        put_tag(number, WireType::kFixed64, out_);
        const auto bits = std::bit_cast<std::uint64_t>(leading_number(raw()));
        for (int shift = 0; shift < 64; shift += 8) out_ += static_cast<char>(bits >> shift);
        return;
      }
      default:
        return put_message(number, out_, [&] { next() == 'n' ? skip() : message(f); });
    }
  }

  void message(const Field& f) {
    switch (f.kind) {
      case Kind::kStruct:
        return fields_of(*f.type);
      case Kind::kQuantity:
        return put_bytes(1, trim(text()), out_);
      case Kind::kIntOrString:
        put_integer(1, next() == '"', out_);
        return next() == '"' ? put_bytes(3, text(), out_) : put_integer(2, integer(), out_);
      case Kind::kDuration:  // only metrics have durations, and they are always in seconds: "15.003s"
        return put_integer(1, std::llround(leading_number(text()) * 1e9), out_);
      case Kind::kAny:
        return any(f);
      default:
        return time(f.kind == Kind::kMicroTime);
    }
  }

  std::int64_t integer() { return parse_int64(raw()).value_or(0); }

  void time(bool has_microseconds) {
    const std::string written(text());
    std::int64_t ms = 0;
    if (!parse_rfc3339(written, &ms)) return;
    put_integer(1, (ms < 0 ? ms - 999 : ms) / 1000, out_);
    const std::size_t dot = written.find('.');
    if (!has_microseconds || dot == std::string::npos) return;
    put_integer(2, std::llround(leading_number(written.substr(dot, 7)) * 1e6) * 1000, out_);
  }

  // The three unions in the schema of a CustomResourceDefinition have a field for each alternative.
  void any(const Field& f) {
    const auto schema = [&](int number) { put_message(number, out_, [&] { fields_of(*f.type); }); };
    switch (f.any) {
      case AnyKind::kJsonSchemaPropsOrBool:
        put_integer(1, next() != 'f', out_);
        return next() == '{' ? schema(2) : skip();
      case AnyKind::kJsonSchemaPropsOrArray:
        return next() == '{' ? schema(1) : each_item([&] { schema(2); });
      case AnyKind::kJsonSchemaPropsOrStringArray:
        return next() == '{' ? schema(1) : each_item([&] { put_bytes(2, text(), out_); });
      default:
        return put_bytes(1, raw(), out_);
    }
  }

  const std::string_view json_;
  std::string& out_;
  std::size_t at_ = 0;  // never past the end of json_
  int depth_ = 0;
  std::string unescaped_;
};

void put_struct(int number, const schema::Type* type, std::string_view json, std::string& out) {
  put_message(number, out, [&] {
    if (type != nullptr) Transcoder(json, out).fields_of(*type);
  });
}

constexpr std::size_t kEnvelopeBytes = 64;  // an estimate

}  // namespace

Encoder::Encoder(std::string_view api_version, std::string_view kind)
    : api_version_(api_version), kind_(kind), type_(type_of(api_version, kind)) {}

void Encoder::append_object(std::string_view json, std::string& out) const {
  out.reserve(json.size() + kEnvelopeBytes);
  put_envelope_start(api_version_, kind_, out);
  put_struct(2, type_, json, out);
}

std::string Encoder::object(std::string_view json) const {
  std::string out;
  append_object(json, out);
  return out;
}

// The frame has its length in four bytes, and then WatchEvent { type = 1, object = 2 { raw = 1 } }.
std::string Encoder::event(std::string_view event_type, std::string_view json) const {
  std::string out(4, '\0');
  put_bytes(1, event_type, out);
  put_message(2, out, [&] { put_message(1, out, [&] { append_object(json, out); }); });
  for (int i = 0; i < 4; ++i) out[i] = static_cast<char>((out.size() - 4) >> (24 - 8 * i));
  return out;
}

// All lists are the message { metadata = 1, items = 2 }.
void Encoder::append_item(std::string_view json, std::string& items) const {
  put_struct(2, type_, json, items);
}

std::string Encoder::list_start(std::string_view metadata_json, std::size_t items_bytes) const {
  std::string metadata, out;
  put_struct(1, schema::find_type("io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta"), metadata_json, metadata);
  put_envelope_start(api_version_, kind_ + "List", out);
  put_tag(2, WireType::kBytes, out);
  put_varint(metadata.size() + items_bytes, out);
  return out + metadata;
}

}  // namespace coxswain::api::protobuf
