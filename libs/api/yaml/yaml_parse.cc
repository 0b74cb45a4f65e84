// libyaml's events are written as JSON text, which json::parse reads. So YAML gets the same memory limits,
// duplicate key handling and depth limit as JSON. An anchor is kept as its text and copied at each alias. The
// generated text is limited to a few times the input size, so an alias bomb cannot exhaust memory.
#include <yaml.h>

#include <algorithm>
#include <map>
#include <new>
#include <utility>

#include "libs/api/yaml/plain_words.h"
#include "libs/api/yaml/repeated_keys.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/text_map.h"
#include "libs/common/base/utf8.h"

namespace coxswain::yaml {
namespace {

Error invalid(const std::string& message) { return make_error(ErrorCode::kInvalidArgument, message); }

// Converts a libyaml name or tag. Returns "" for null.
std::string_view text_of(const yaml_char_t* text) {
  return text == nullptr ? std::string_view() : reinterpret_cast<const char*>(text);
}

// Builds one document at a time. Its error messages have no position; parse_all() adds it.
class Builder {
 public:
  Builder(std::size_t text_bytes, const ParseOptions& options, bool plain_words)
      : options_(options), plain_words_(plain_words), max_bytes_(kFreeBytes + 4 * text_bytes) {}

  Result<void> add(const yaml_event_t& event) {
    switch (event.type) {
      case YAML_ALIAS_EVENT:
        return alias(text_of(event.data.alias.anchor));
      case YAML_SCALAR_EVENT:
        return scalar(event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE, text_of(event.data.scalar.tag),
                      text_of(event.data.scalar.anchor),
                      {reinterpret_cast<const char*>(event.data.scalar.value), event.data.scalar.length});
      case YAML_SEQUENCE_START_EVENT:
        return open(text_of(event.data.sequence_start.anchor), '[');
      case YAML_MAPPING_START_EVENT:
        return open(text_of(event.data.mapping_start.anchor), '{');
      case YAML_SEQUENCE_END_EVENT:
        return close(']');
      case YAML_MAPPING_END_EVENT:
        return close('}');
      default:
        return {};
    }
  }

  // The document as JSON text. The next event belongs to another document.
  std::string take_text() {
    anchors_.clear();
    return std::exchange(out_, {});
  }

 private:
  static constexpr std::size_t kFreeBytes = 128 * 1024;  // even a small input may expand to this size

  struct Frame {
    std::string anchor;
    std::size_t start = 0;  // the offset of this value's text in out_
    bool mapping = false;
    bool empty = true;
    bool has_key = false;
    bool merge_key = false;
    std::vector<std::string> merges;  // the values of `<<`, as JSON text
  };

  bool at_key() const { return !frames_.empty() && frames_.back().mapping && !frames_.back().has_key; }

  Result<void> charge(std::size_t bytes) {
    spent_ += bytes;
    if (spent_ > max_bytes_) return invalid("aliases make the document many times larger than its text");
    return {};
  }

  void separate() {
    if (frames_.empty()) return;
    if (!frames_.back().empty) out_ += ',';
    frames_.back().empty = false;
  }

  void take_key(std::string_view key, bool merge) {
    frames_.back().has_key = true;
    frames_.back().merge_key = merge;
    if (merge) return;
    separate();
    json::write_string(key, out_);
    out_ += ':';
  }

  // Where the value's text starts.
  std::size_t begin_value() {
    if (!frames_.empty() && !frames_.back().mapping) separate();
    return out_.size();
  }

  Result<void> end_value(std::string_view anchor, std::size_t start) {
    if (!anchor.empty()) COX_RETURN_IF_ERROR(keep(anchor, out_.substr(start)));
    if (frames_.empty() || !frames_.back().mapping) return {};
    Frame& top = frames_.back();
    top.has_key = false;
    if (!top.merge_key) return {};
    top.merge_key = false;
    if (out_[start] != '{' && out_[start] != '[')
      return invalid("map merge requires map or sequence of maps as the value");
    top.merges.push_back(out_.substr(start));
    out_.resize(start);
    return {};
  }

  Result<void> keep(std::string_view anchor, std::string text) {
    COX_RETURN_IF_ERROR(charge(text.size()));
    anchors_[std::string(anchor)] = std::move(text);
    return {};
  }

  Result<void> alias(std::string_view anchor) {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) return invalid("unknown anchor '" + std::string(anchor) + "'");
    const std::string& text = found->second;
    if (text.empty()) return invalid("anchor '" + std::string(anchor) + "' contains itself");
    COX_RETURN_IF_ERROR(charge(text.size()));
    if (at_key()) {
      COX_ASSIGN_OR_RETURN(const json::Value value, read(text, nullptr));
      COX_ASSIGN_OR_RETURN(const std::string key, mapping_key(value));
      take_key(key, false);
      return {};
    }
    const std::size_t start = begin_value();
    out_ += text;
    return end_value({}, start);
  }

  Result<void> scalar(bool plain, std::string_view tag, std::string_view anchor, std::string_view text) {
    if (plain && text == "<<" && (tag.empty() || tag == "tag:yaml.org,2002:merge") && at_key()) {
      take_key(text, true);
      return {};
    }
    json::Value value;
    if (!tag.empty()) {
      COX_ASSIGN_OR_RETURN(value, resolve_tagged(tag, text));
    } else {
      value = plain ? resolve_scalar(text) : json::Value(text);
      if (plain_words_ && value.is_bool() && text.size() < std::string_view("true").size()) value = text;
    }
    if (at_key()) {
      if (!anchor.empty()) COX_RETURN_IF_ERROR(keep(anchor, json::write(value)));
      COX_ASSIGN_OR_RETURN(const std::string key, mapping_key(value));
      take_key(key, false);
      return {};
    }
    const std::size_t start = begin_value();
    json::write_to(value, out_);
    COX_RETURN_IF_ERROR(charge(out_.size() - start));
    return end_value(anchor, start);
  }

  Result<void> open(std::string_view anchor, char bracket) {
    if (static_cast<int>(frames_.size()) >= options_.max_depth) return invalid("nested too deeply");
    if (at_key()) return invalid("mapping keys must be scalars");
    // Clears the anchor's text, so that an alias inside its own anchor cannot be resolved.
    if (!anchor.empty()) anchors_[std::string(anchor)].clear();
    Frame frame;
    frame.anchor = anchor;
    frame.start = begin_value();
    frame.mapping = bracket == '{';
    frames_.push_back(std::move(frame));
    out_ += bracket;
    return {};
  }

  Result<void> close(char bracket) {
    out_ += bracket;
    const Frame frame = std::move(frames_.back());
    frames_.pop_back();
    if (!frame.merges.empty()) COX_RETURN_IF_ERROR(merge(frame));
    return end_value(frame.anchor, frame.start);
  }

  Result<json::Value> read(const std::string& text, std::vector<std::string>* duplicates) {
    COX_RETURN_IF_ERROR(charge(text.size()));
    json::ParseOptions options;
    options.max_depth = options_.max_depth;
    options.max_values = json::max_values_of(text.size());
    options.duplicate_keys = duplicates;
    return json::parse(text, options);
  }

  // Explicit keys override merged keys, and earlier merges override later merges.
  Result<void> merge(const Frame& frame) {
    COX_ASSIGN_OR_RETURN(json::Value own, read(out_.substr(frame.start), options_.duplicate_keys));
    for (const std::string& text : frame.merges) {
      COX_ASSIGN_OR_RETURN(json::Value source, read(text, nullptr));
      if (!source.is_array()) source = json::Value::array({std::move(source)});
      for (json::Value& item : source.as_array()) {
        if (!item.is_object()) return invalid("map merge requires map or sequence of maps as the value");
        for (json::Member& member : item.as_object()) {
          if (own.find(member.first) == nullptr)
            own.as_object().append(std::move(member.first), std::move(member.second));
        }
      }
    }
    out_.resize(frame.start);
    json::write_to(own, out_);
    return charge(out_.size() - frame.start);
  }

  const ParseOptions& options_;
  const bool plain_words_;  // only true and false are booleans
  const std::size_t max_bytes_;
  std::size_t spent_ = 0;  // the bytes generated so far for all documents
  std::string out_;
  std::vector<Frame> frames_;
  // The JSON text of each anchor; empty while the anchor is being parsed.
  std::map<std::string, std::string, std::less<>> anchors_;
};

Error at(std::size_t line, std::size_t column, const std::string& message) {
  return invalid("yaml: line " + std::to_string(line + 1) + ", column " + std::to_string(column + 1) + ": " +
                 message);
}

struct Event {
  Event() = default;
  Event(const Event&) = delete;
  Event& operator=(const Event&) = delete;
  ~Event() { yaml_event_delete(&raw); }
  yaml_event_t raw{};
};

class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text) {
    if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
    if (text.empty()) text = "";  // libyaml aborts for a null pointer
    yaml_parser_set_input_string(&parser_, reinterpret_cast<const unsigned char*>(text.data()), text.size());
  }
  Parser(const Parser&) = delete;
  Parser& operator=(const Parser&) = delete;
  ~Parser() { yaml_parser_delete(&parser_); }

  Result<void> next(Event& event) {
    if (yaml_parser_parse(&parser_, &event.raw) == 1) return {};
    const std::string problem = parser_.problem == nullptr ? "out of memory" : parser_.problem;
    if (parser_.error != YAML_READER_ERROR)
      return at(parser_.problem_mark.line, parser_.problem_mark.column, problem);
    // An encoding error has only a byte offset.
    const std::string_view before = text_.substr(0, parser_.problem_offset);
    const std::size_t line_start = before.rfind('\n') + 1;  // 0 on the first line
    return at(static_cast<std::size_t>(std::count(before.begin(), before.end(), '\n')),
              before.size() - line_start, problem);
  }

 private:
  std::string_view text_;
  yaml_parser_t parser_{};
};

// Limits the number and length of %TAG directives. libyaml compares each directive and each tag with all
// earlier directives, and copies a directive's prefix for each tag that uses it.
Result<void> check_tag_lines(std::string_view text) {
  constexpr int kMost = 100;
  constexpr std::size_t kLongest = 256;
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";  // libyaml skips it
  constexpr std::string_view kName = "%TAG";
  constexpr std::string_view kEndsOfLines = "\n\r\x85\xa8\xa9";  // the last byte of each YAML line break
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  int lines = 0;
  for (std::size_t i = text.find(kName); i != std::string_view::npos; i = text.find(kName, i + 1)) {
    if (i != 0 && !kEndsOfLines.contains(text[i - 1])) continue;
    if (++lines > kMost) return invalid("yaml: too many %TAG lines");
    // Handles and prefixes are ASCII, so the first byte from kEndsOfLines ends the line.
    if (text.substr(i, kLongest + 1).find_first_of(kEndsOfLines) == std::string_view::npos &&
        text.size() - i > kLongest)
      return invalid("yaml: a %TAG line is longer than " + std::to_string(kLongest) + " bytes");
  }
  return {};
}

Result<std::vector<json::Value>> documents_of(std::string_view text, const ParseOptions& options,
                                              bool plain_words) {
  if (text.contains('\0')) return invalid("yaml: control characters are not allowed");
  COX_RETURN_IF_ERROR(check_tag_lines(text));
  std::vector<json::Value> documents;
  Parser parser(text);
  Builder builder(text.size(), options, plain_words);
  while (true) {
    Event event;
    COX_RETURN_IF_ERROR(parser.next(event));
    if (event.raw.type == YAML_STREAM_END_EVENT) return documents;
    if (const auto added = builder.add(event.raw); !added.ok())
      return at(event.raw.start_mark.line, event.raw.start_mark.column, added.error().message);
    if (event.raw.type != YAML_DOCUMENT_END_EVENT) continue;
    const std::string json_text = builder.take_text();
    json::ParseOptions bounds;
    bounds.max_depth = options.max_depth;
    bounds.max_values = std::min(options.max_values, json::max_values_of(json_text.size()));
    bounds.duplicate_keys = options.duplicate_keys;
    Result<json::Value> document = json::parse(json_text, bounds);
    if (!document.ok()) return invalid("yaml: " + document.error().message);
    if (!document->is_null()) documents.push_back(std::move(*document));
  }
}

}  // namespace

Result<std::vector<json::Value>> parse_all(std::string_view text, const ParseOptions& options) {
  return documents_of(text, options, false);
}

Result<std::vector<json::Value>> parse_all_with_plain_words(std::string_view text) {
  return documents_of(text, {}, true);
}

std::vector<RepeatedKey> repeated_keys(std::string_view text) {
  struct Frame {
    bool mapping = false;
    bool at_value = false;
    TextSet keys;
  };
  std::vector<Frame> frames(1);
  std::vector<RepeatedKey> found;
  Parser parser(text);
  while (found.size() < json::kMaxDuplicateKeys) {
    Event event;
    if (!parser.next(event).ok() || event.raw.type == YAML_STREAM_END_EVENT) break;
    const yaml_event_type_t type = event.raw.type;
    if (type == YAML_MAPPING_END_EVENT || type == YAML_SEQUENCE_END_EVENT) {
      frames.pop_back();
      continue;
    }
    Frame& top = frames.back();
    if (top.mapping && !std::exchange(top.at_value, !top.at_value) && type == YAML_SCALAR_EVENT) {
      const std::string_view key(reinterpret_cast<const char*>(event.raw.data.scalar.value),
                                 event.raw.data.scalar.length);
      if (key != "<<" && !top.keys.emplace(key).second)
        found.push_back({event.raw.start_mark.line + 1, std::string(utf8_start(key, 256))});
    }
    if (type == YAML_MAPPING_START_EVENT || type == YAML_SEQUENCE_START_EVENT)
      frames.push_back({.mapping = type == YAML_MAPPING_START_EVENT});
  }
  return found;
}

Result<json::Value> parse(std::string_view text, const ParseOptions& options) {
  COX_ASSIGN_OR_RETURN(std::vector<json::Value> documents, parse_all(text, options));
  if (documents.empty()) return json::Value();
  if (documents.size() > 1) {
    return make_error(ErrorCode::kInvalidArgument,
                      "yaml: expected a single document, found " + std::to_string(documents.size()));
  }
  return std::move(documents[0]);
}

}  // namespace coxswain::yaml
