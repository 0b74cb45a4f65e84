#include "libs/common/json/json.h"

#include <bit>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <optional>

#include "rapidjson/error/en.h"
#include "rapidjson/memorystream.h"
#include "rapidjson/prettywriter.h"
#include "rapidjson/reader.h"
#include "rapidjson/writer.h"

#include "libs/common/base/utf8.h"
#include "libs/common/json/escapes.h"

// RapidJSON calls this function to copy the part of a string that has no escapes. Its own version for a
// MemoryStream does nothing, and the parser then takes one byte at a time.
template <>
template <>
inline void rapidjson::Reader::ScanCopyUnescapedString(MemoryStream& in, StackStream<char>& out) {
  const std::size_t bytes = coxswain::json::bytes_before_escape({in.src_, in.end_});
  if (bytes == 0) return;
  std::memcpy(out.Push(static_cast<SizeType>(bytes)), in.src_, bytes);
  in.src_ += bytes;
}

namespace coxswain::json {

const char* to_string(Type type) {
  switch (type) {
    case Type::kNull:
      return "null";
    case Type::kBool:
      return "boolean";
    case Type::kInt:
    case Type::kUint:
      return "integer";
    case Type::kDouble:
      return "number";
    case Type::kString:
      return "string";
    case Type::kArray:
      return "array";
    case Type::kObject:
      return "object";
  }
  return "unknown";
}

Value::Value(unsigned long n)
    : type_(n <= static_cast<unsigned long>(INT64_MAX) ? Type::kInt : Type::kUint),
      int_(static_cast<std::int64_t>(n)) {}
Value::Value(const char* s) : type_(Type::kString), string_(s) {}
Value::Value(std::string_view s) : type_(Type::kString), string_(s) {}
Value::Value(std::string s) : type_(Type::kString), string_(std::move(s)) {}
Value::Value(Array a) : type_(Type::kArray), array_(std::move(a)) {}
Value::Value(Object o) : type_(Type::kObject), object_(std::move(o)) {}

Value::Value(const Value& other) {
  // The type is set last, so that a failed copy leaves nothing to destroy.
  switch (other.type_) {
    case Type::kString:
      std::construct_at(&string_, other.string_);
      break;
    case Type::kArray:
      std::construct_at(&array_, other.array_);
      break;
    case Type::kObject:
      std::construct_at(&object_, other.object_);
      break;
    case Type::kDouble:
      double_ = other.double_;
      break;
    default:
      int_ = other.int_;
  }
  type_ = other.type_;
}
Value::Value(Value&& other) noexcept { take(other); }
Value& Value::operator=(const Value& other) { return *this = Value(other); }
Value& Value::operator=(Value&& other) noexcept {
  if (type_ < Type::kString) {
    if (this != &other) take(other);
    return *this;
  }
  Value taken(std::move(other));  // `other` may be this value or be nested in it
  destroy();
  take(taken);
  return *this;
}

void Value::take(Value& other) noexcept {
  type_ = other.type_;
  switch (type_) {
    case Type::kString:
      std::construct_at(&string_, std::move(other.string_));
      return;
    case Type::kArray:
      std::construct_at(&array_, std::move(other.array_));
      return;
    case Type::kObject:
      std::construct_at(&object_, std::move(other.object_));
      return;
    case Type::kDouble:
      double_ = other.double_;
      return;
    default:
      int_ = other.int_;
  }
}

void Value::destroy() noexcept {
  if (type_ == Type::kString)
    std::destroy_at(&string_);
  else if (type_ == Type::kArray)
    std::destroy_at(&array_);
  else
    std::destroy_at(&object_);
}

Value Value::array(std::initializer_list<Value> items) { return Value(Array(items)); }
Value Value::object() { return Value(Object()); }

Value Value::object(std::initializer_list<std::pair<std::string_view, Value>> members) {
  Object object;
  object.reserve(std::bit_ceil(members.size()));  // callers often add more
  for (const auto& [key, value] : members) object.set(key, value);
  return Value(std::move(object));
}

bool Value::as_bool() const {
  COX_CHECK(is_bool());
  return int_ != 0;
}

std::int64_t Value::as_int() const {
  COX_CHECK(type() == Type::kInt);
  return int_;
}

std::uint64_t Value::as_uint() const {
  COX_CHECK(type() == Type::kUint);
  return static_cast<std::uint64_t>(int_);
}

double Value::as_double() const {
  if (type() == Type::kInt) return static_cast<double>(int_);
  if (type() == Type::kUint) return static_cast<double>(static_cast<std::uint64_t>(int_));
  COX_CHECK(type() == Type::kDouble);
  return double_;
}

const std::string& Value::as_string() const {
  COX_CHECK(is_string());
  return string_;
}
std::string& Value::as_string() {
  COX_CHECK(is_string());
  return string_;
}
const Array& Value::as_array() const {
  COX_CHECK(is_array());
  return array_;
}
Array& Value::as_array() {
  COX_CHECK(is_array());
  return array_;
}
const Object& Value::as_object() const {
  COX_CHECK(is_object());
  return object_;
}
Object& Value::as_object() {
  COX_CHECK(is_object());
  return object_;
}

const Value* Value::find(std::string_view key) const { return is_object() ? object_.find(key) : nullptr; }
Value* Value::find(std::string_view key) { return is_object() ? object_.find(key) : nullptr; }

const Value* Value::find_path(std::initializer_list<std::string_view> path) const {
  const Value* at = this;
  for (const std::string_view key : path) {
    at = at->find(key);
    if (at == nullptr) return nullptr;
  }
  return at;
}
Value* Value::find_path(std::initializer_list<std::string_view> path) {
  return const_cast<Value*>(static_cast<const Value*>(this)->find_path(path));
}

Value& Value::set(std::string_view key, Value value) { return (*this)[key] = std::move(value); }

Value& Value::operator[](std::string_view key) {
  if (is_null()) *this = Object();
  return as_object()[key];
}

bool Value::erase(std::string_view key) { return is_object() && as_object().erase(key); }

std::string Value::get_string(std::string_view key, std::string_view fallback) const {
  const Value* value = find(key);
  return value != nullptr && value->is_string() ? value->as_string() : std::string(fallback);
}

std::int64_t Value::get_int(std::string_view key, std::int64_t fallback) const {
  const Value* value = find(key);
  return value != nullptr && value->type() == Type::kInt ? value->as_int() : fallback;
}

bool Value::get_bool(std::string_view key, bool fallback) const {
  const Value* value = find(key);
  return value != nullptr && value->is_bool() ? value->as_bool() : fallback;
}

std::string Value::get_string_path(std::initializer_list<std::string_view> path) const {
  const Value* value = find_path(path);
  return value != nullptr && value->is_string() ? value->as_string() : std::string();
}

Value& Value::push_back(Value value) {
  if (is_null()) *this = Array();
  Array& items = as_array();
  items.push_back(std::move(value));
  return items.back();
}

bool operator==(const Value& a, const Value& b) {
  if (a.is_number() && b.is_number()) {
    if (a.is_integer() && b.is_integer()) return a.type_ == b.type_ && a.int_ == b.int_;
    return a.as_double() == b.as_double();
  }
  if (a.type() != b.type()) return false;
  if (a.is_array()) return a.as_array() == b.as_array();
  if (!a.is_object()) {
    if (a.is_null()) return true;
    return a.is_bool() ? a.as_bool() == b.as_bool() : a.as_string() == b.as_string();
  }
  const Object& left = a.as_object();
  const Object& right = b.as_object();
  if (left.size() != right.size()) return false;
  auto mirror = right.begin();
  for (const Member& member : left) {
    // Most often both sides have the same order; fall back to a search.
    const Value* other = mirror->first == member.first ? &mirror->second : right.find(member.first);
    ++mirror;
    if (other == nullptr || !(member.second == *other)) return false;
  }
  return true;
}

namespace {

// The initial capacity of the stacks, which is enough for most documents.
constexpr std::size_t kUsualDepth = 8;

// The number of members or elements of every container of a text, in the order in which they open. The parser
// uses them to reserve the exact capacity. Vectors that grow by doubling would take up to three times as much
// memory, plus the time to move their elements. Invalid JSON gives meaningless numbers, but never larger ones
// than a text of this size could hold.
class ContainerSizes {
 public:
  explicit ContainerSizes(std::string_view text) : text_(text) {
    open_.reserve(kUsualDepth);
    sizes_.reserve(4 * kUsualDepth);
    for (std::size_t at = 0; at < text.size(); ++at) {
      const char c = text[at];
      if (c == ',') {
        if (!open_.empty()) ++open_.back().commas;
      } else if (c == '"') {
        at = end_of_string(at);
      } else if (c == '[' || c == '{') {
        if (open_.size() >= kMaxOpen) return;
        open_.push_back({sizes_.size(), at, 0});
        sizes_.push_back(0);
      } else if ((c == ']' || c == '}') && !open_.empty()) {
        close(at);
      }
    }
  }

  std::size_t next() { return next_ < sizes_.size() ? sizes_[next_++] : 0; }

 private:
  struct Open {
    std::size_t container;
    std::size_t start;
    std::size_t commas;
  };
  static constexpr std::size_t kMaxOpen = 1000;

  std::size_t end_of_string(std::size_t start) const {
    for (std::size_t at = start + 1;; ++at) {
      at = text_.find('"', at);
      if (at == std::string_view::npos) return text_.size();
      std::size_t backslashes = 0;
      while (text_[at - 1 - backslashes] == '\\') ++backslashes;
      if (backslashes % 2 == 0) return at;
    }
  }

  void close(std::size_t end) {
    const Open open = open_.back();
    open_.pop_back();
    std::size_t last = end - 1;
    while (is_space(text_[last])) --last;
    if (last == open.start) return;  // empty
    // A member takes five bytes at least, an element two.
    const std::size_t most = (end - open.start) / (text_[open.start] == '{' ? 5 : 2) + 1;
    sizes_[open.container] = static_cast<std::uint32_t>(std::min(open.commas + 1, most));
  }

  static bool is_space(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }

  std::string_view text_;
  std::vector<Open> open_;
  std::vector<std::uint32_t> sizes_;
  std::size_t next_ = 0;
};

// RapidJSON 1.1.0 turns a lone "\udc00" into three bytes that are not UTF-8. Go reads it as U+FFFD, which has
// the same length.
std::string without_low_surrogates(std::string_view text) {
  std::string out(text);
  for (std::size_t i = 0; i + 2 < out.size(); ++i) {
    if (out[i] == '\xed' && (out[i + 1] & 0xf0) == 0xb0 && (out[i + 2] & 0xc0) == 0x80)
      out.replace(i, 3, "\xef\xbf\xbd");
  }
  return out;
}

// JavaScript writes a lone "\ud83d" for a text that was cut inside an emoji. RapidJSON refuses that, and Go
// reads it as U+FFFD.
std::string without_lone_high_surrogates(std::string_view text) {
  const auto is_escape = [text](std::size_t at, std::string_view second_digits) {
    return at + 6 <= text.size() && text.substr(at, 2) == "\\u" && (text[at + 2] | 0x20) == 'd' &&
           second_digits.contains(text[at + 3]) &&
           text.substr(at + 4, 2).find_first_not_of("0123456789abcdefABCDEF") == text.npos;
  };
  std::string out(text);
  for (std::size_t at = text.find('\\'); at != text.npos; at = text.find('\\', at + 2)) {
    if (is_escape(at, "89abAB") && !is_escape(at + 6, "cdefCDEF")) out.replace(at, 6, "\\ufffd");
  }
  return out;
}

// Builds a Value from RapidJSON's SAX events. Each value is constructed in place. An open container does not
// move, because its parent grows only after it is closed.
class Builder {
 public:
  Builder(std::string_view text, bool has_unicode_escapes, const ParseOptions& options)
      : options_(options), sizes_(text), has_unicode_escapes_(has_unicode_escapes) {
    stack_.reserve(kUsualDepth);
  }

  bool Null() { return add(Value()); }
  bool Bool(bool b) { return add(Value(b)); }
  bool Int(int n) { return add(Value(n)); }
  bool Uint(unsigned n) { return add(Value(n)); }
  bool Int64(std::int64_t n) { return add(Value(static_cast<long>(n))); }
  bool Uint64(std::uint64_t n) { return add(Value(static_cast<unsigned long>(n))); }
  bool Double(double d) {
    if (!std::isfinite(d)) {
      failure_ = "number too big to be stored in double";
      return false;
    }
    return add(Value(d));
  }
  // RapidJSON 1.1.0 must not convert numbers: for a tiny one, it reads outside of its tables. `text` ends
  // with NUL.
  bool RawNumber(const char* text, rapidjson::SizeType size, bool) {
    const auto fits = [&](auto& number) {
      const std::from_chars_result read = std::from_chars(text, text + size, number);
      return read.ec == std::errc() && read.ptr == text + size;
    };
    if (std::int64_t number = 0; fits(number)) return Int64(number);
    if (std::uint64_t number = 0; fits(number)) return Uint64(number);
    double number = 0;
    return Double(fits(number) ? number : std::strtod(text, nullptr));  // strtod tells zero from infinity
  }
  bool String(const char* text, rapidjson::SizeType size, bool) { return add(valid_text({text, size})); }
  bool StartObject() {
    Object object;
    object.reserve(room());
    return open(std::move(object));
  }
  bool StartArray() {
    Array array;
    array.reserve(room());
    return open(std::move(array));
  }
  bool EndArray(rapidjson::SizeType) { return close(); }
  bool EndObject(rapidjson::SizeType) { return close(); }

  bool Key(const char* text, rapidjson::SizeType size, bool) {
    Frame& frame = stack_.back();
    Object& object = frame.container->as_object();
    const std::string_view key = valid_text({text, size});
    frame.member = object.find(key);
    if (frame.member == nullptr) {
      frame.member = &object.append(std::string(key), Value());
      frame.repeated_key.reset();
      return true;
    }
    *frame.member = nullptr;
    frame.repeated_key = key;
    if (options_.duplicate_keys != nullptr && options_.duplicate_keys->size() < kMaxDuplicateKeys)
      options_.duplicate_keys->push_back(path());
    return true;
  }

  Value take() { return std::move(root_); }
  const std::string& failure() const { return failure_; }

 private:
  struct Frame {
    Value* container = nullptr;
    Value* member = nullptr;                  // the member being read
    std::optional<std::string> repeated_key;  // that member's key, if it is a duplicate
  };

  // The result is valid until the next call.
  std::string_view valid_text(std::string_view text) {
    if (!has_unicode_escapes_ || !text.contains('\xed')) return text;
    return repaired_ = without_low_surrogates(text);
  }

  // The capacity to reserve for the container that opens; never more than max_values still allows.
  std::size_t room() { return std::min(sizes_.next(), options_.max_values - values_); }

  template <typename Container>
  bool open(Container container) {
    if (stack_.size() >= static_cast<std::size_t>(options_.max_depth)) {
      failure_ = "exceeded max depth of " + std::to_string(options_.max_depth);
      return false;
    }
    if (!count()) return false;
    Value* const placed = place(std::move(container));
    stack_.emplace_back().container = placed;
    return true;
  }

  bool close() {
    stack_.pop_back();
    return true;
  }

  template <typename Scalar>
  bool add(Scalar scalar) {
    if (!count()) return false;
    place(std::move(scalar));
    return true;
  }

  bool count() {
    if (++values_ <= options_.max_values) return true;
    failure_ = "document has too many values";
    return false;
  }

  template <typename Part>
  Value* place(Part part) {
    if (!stack_.empty() && stack_.back().container->is_array())
      return &stack_.back().container->as_array().emplace_back(std::move(part));
    Value& target = stack_.empty() ? root_ : *stack_.back().member;
    return &(target = Value(std::move(part)));
  }

  std::string path() const {
    PathText text;
    for (const Frame& frame : stack_) {
      if (frame.container->is_array())
        text.index(frame.container->as_array().size() - 1);
      else
        text.name(frame.repeated_key ? *frame.repeated_key : (frame.container->as_object().end() - 1)->first);
    }
    return text.take();
  }

  const ParseOptions& options_;
  ContainerSizes sizes_;
  const bool has_unicode_escapes_;
  std::string repaired_;
  std::vector<Frame> stack_;
  std::size_t values_ = 0;
  Value root_;
  std::string failure_;
};

class StringStream {  // RapidJSON output stream over std::string
 public:
  using Ch = char;
  explicit StringStream(std::string& out, std::size_t max_bytes = SIZE_MAX)
      : out_(out), max_bytes_(max_bytes) {}
  void Put(char c) {
    if (out_.size() < max_bytes_) out_ += c;
  }
  void Flush() {}

 private:
  std::string& out_;
  const std::size_t max_bytes_;
};

void emit(const Value& value, rapidjson::PrettyWriter<StringStream>& writer) {
  switch (value.type()) {
    case Type::kNull:
      writer.Null();
      return;
    case Type::kBool:
      writer.Bool(value.as_bool());
      return;
    case Type::kInt:
      writer.Int64(value.as_int());
      return;
    case Type::kUint:
      writer.Uint64(value.as_uint());
      return;
    case Type::kDouble:
      writer.Double(value.as_double());
      return;
    case Type::kString: {
      const std::string& text = value.as_string();
      writer.String(text.data(), static_cast<rapidjson::SizeType>(text.size()));
      return;
    }
    case Type::kArray:
      writer.StartArray();
      for (const Value& item : value.as_array()) emit(item, writer);
      writer.EndArray();
      return;
    case Type::kObject:
      writer.StartObject();
      for (const Member& member : value.as_object()) {
        writer.Key(member.first.data(), static_cast<rapidjson::SizeType>(member.first.size()));
        emit(member.second, writer);
      }
      writer.EndObject();
      return;
  }
}

}  // namespace

void PathText::add(std::string_view part) {
  if (text_.size() > kMaxBytes) return;
  const std::string_view shown = utf8_start(part, kMaxBytes - text_.size());
  text_ += shown;
  if (shown.size() < part.size()) text_ += std::string(kMaxBytes + 3 - text_.size(), '.');
}

void PathText::name(std::string_view name) {
  if (!text_.empty()) add(".");
  add(name);
}

void PathText::index(std::size_t position) { add("[" + std::to_string(position) + "]"); }

void PathText::key(std::string_view key) {
  add("[");
  add(key);
  add("]");
}

bool is_utf8(std::string_view text) {
  const auto word = [text](std::size_t at) {
    std::uint64_t bytes = 0;
    std::memcpy(&bytes, text.data() + at, sizeof bytes);
    return bytes;
  };
  for (std::size_t i = 0; i < text.size();) {
    constexpr std::uint64_t kHighBits = 0x8080808080808080u;
    while (text.size() - i > 32 && ((word(i) | word(i + 8) | word(i + 16) | word(i + 24)) & kHighBits) == 0)
      i += 32;
    while (text.size() - i > 8 && (word(i) & kHighBits) == 0) i += 8;  // most text is ASCII
    const auto lead = static_cast<unsigned char>(text[i]);
    if (lead < 0x80) {
      ++i;
      continue;
    }
    const std::size_t size = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
    if (lead < 0xc2 || lead > 0xf4 || text.size() - i < size) return false;
    for (std::size_t k = 1; k < size; ++k) {
      if ((static_cast<unsigned char>(text[i + k]) & 0xc0) != 0x80) return false;
    }
    const auto second = static_cast<unsigned char>(text[i + 1]);
    if (lead == 0xe0 && second < 0xa0) return false;  // overlong
    if (lead == 0xed && second > 0x9f) return false;  // surrogate
    if (lead == 0xf0 && second < 0x90) return false;  // overlong
    if (lead == 0xf4 && second > 0x8f) return false;  // above U+10FFFF
    i += size;
  }
  return true;
}

Result<Value> parse(std::string_view text, const ParseOptions& options) {
  constexpr unsigned kFlags = rapidjson::kParseIterativeFlag | rapidjson::kParseNumbersAsStringsFlag;
  if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);  // byte order mark
  // Unpaired low surrogates are tolerated, because earlier releases stored objects that contain them.
  const bool is_valid = is_utf8(text);
  std::string repaired;
  if (!is_valid) text = repaired = without_low_surrogates(text);
  const bool has_unicode_escapes = text.contains("\\u");
  if (has_unicode_escapes && (text.contains("\\ud") || text.contains("\\uD")))
    text = repaired = without_lone_high_surrogates(text);
  rapidjson::MemoryStream stream(text.data(), text.size());
  rapidjson::Reader reader;
  Builder builder(text, has_unicode_escapes, options);
  // Checking the whole text is much faster than the parser's check of each character. The parser checks only
  // an invalid text, to report the position of the wrong byte.
  const rapidjson::ParseResult result =
      is_valid ? reader.Parse<kFlags>(stream, builder)
               : reader.Parse<kFlags | rapidjson::kParseValidateEncodingFlag>(stream, builder);
  if (result.IsError()) {
    std::string message = builder.failure();
    if (message.empty()) message = rapidjson::GetParseError_En(result.Code());
    return make_error(ErrorCode::kInvalidArgument,
                      message + " (at byte " + std::to_string(result.Offset()) + ")");
  }
  // The parser takes a NUL for the end of the text.
  if (stream.Tell() != text.size()) {
    return make_error(ErrorCode::kInvalidArgument,
                      "The document root must not be followed by other values (at byte " +
                          std::to_string(stream.Tell()) + ")");
  }
  return builder.take();
}

int depth(const Value& value) {
  int deepest = 0;
  if (value.is_array()) {
    for (const Value& item : value.as_array()) deepest = std::max(deepest, depth(item));
  } else if (value.is_object()) {
    for (const Member& member : value.as_object()) deepest = std::max(deepest, depth(member.second));
  } else {
    return 0;
  }
  return deepest + 1;
}

std::string write_pretty(const Value& value) {
  // Deep in a document, the indentation is many times the size of a value. Such a document is written
  // compactly instead.
  constexpr std::size_t kFreeBytes = 256 << 10, kMostBytes = 16 << 20, kMostGrowth = 8;
  std::string out;
  const auto fits_in = [&](std::size_t bytes) {
    out.clear();
    StringStream stream(out, bytes);
    rapidjson::PrettyWriter<StringStream> writer(stream);
    writer.SetIndent(' ', 2);
    emit(value, writer);
    return out.size() < bytes;
  };
  if (fits_in(kFreeBytes)) return out;
  std::string compact = write(value);
  return fits_in(std::min(kMostBytes, kFreeBytes + kMostGrowth * compact.size())) ? out : compact;
}

}  // namespace coxswain::json
