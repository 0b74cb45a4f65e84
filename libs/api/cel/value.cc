#include "libs/api/cel/value.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdlib>

#include "libs/api/cel/times.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kMaxArenaBytes = 64 * 1024 * 1024;
constexpr int kMaxValueDepth = 100;  // values are compared and written by recursion
constexpr std::size_t kMaxErrorBytes = 1024;
constexpr std::uint64_t kHuge = std::uint64_t{1} << 40;  // above every limit, and far from an overflow

bool is_number(const Value& value) { return value.kind >= Kind::kInt && value.kind <= Kind::kDouble; }

double as_double(const Value& value) {
  if (value.kind == Kind::kDouble) return value.number;
  return value.kind == Kind::kInt ? static_cast<double>(value.integer) : static_cast<double>(value.natural);
}

template <typename T>
int order_of(const T& a, const T& b) {
  return a < b ? -1 : b < a ? 1 : 0;
}

std::optional<int> compare_numbers(const Value& a, const Value& b) {
  if (a.kind == Kind::kDouble || b.kind == Kind::kDouble) {
    if (std::isnan(as_double(a)) || std::isnan(as_double(b))) return std::nullopt;
    return order_of(as_double(a), as_double(b));
  }
  const auto wide = [](const Value& v) {
    return v.kind == Kind::kInt ? __int128{v.integer} : __int128{v.natural};
  };
  return order_of(wide(a), wide(b));
}

bool is_key(const Value& value) {
  return value.kind == Kind::kBool || value.kind == Kind::kInt || value.kind == Kind::kUint ||
         value.kind == Kind::kString;
}

// Keys are sorted: bools, then numbers, then strings.
int compare_keys(Machine& machine, const Value& a, const Value& b) {
  const std::optional<int> order = machine.compare(a, b);
  return order ? *order : order_of(a.kind, b.kind);
}

const Type* member_type(const Value& map, std::string_view name) {
  if (map.type == nullptr) return nullptr;
  const Field* field = map.is_object() ? map.type->find(name) : nullptr;
  return field != nullptr ? field->type.get() : map.type->element.get();
}

const json::Member& member_at(const Value& map, std::size_t index) {
  return *(map.document->as_object().begin() + static_cast<std::ptrdiff_t>(index));
}

Error failure(std::string_view message) {
  return make_error(ErrorCode::kInvalidArgument, std::string(message));
}

}  // namespace

Value integer_value(std::int64_t integer, Kind kind) {
  Value made{.kind = kind};
  made.integer = integer;
  return made;
}

Value double_value(double number) {
  Value made{.kind = Kind::kDouble};
  made.number = number;
  return made;
}

Value text_view(std::string_view text, Kind kind) {
  Value made{.kind = kind, .size = static_cast<std::uint32_t>(text.size())};
  made.chars = text.empty() ? "" : text.data();
  return made;
}

Value none() {
  Value made{.kind = Kind::kOptional};
  made.items = nullptr;
  return made;
}

std::string_view Arena::copy_text(std::string_view text) {
  const std::span<char> made = copy(std::span<const char>(text));
  return made.empty() ? "" : std::string_view(made.data(), made.size());
}

bool Machine::charge(std::uint64_t cost) {
  meter.cost += std::min(cost, kHuge);
  if (meter.cost > meter.limit) meter.stopped = true;
  return !meter.stopped;
}

bool Machine::work(std::uint64_t steps) {
  meter.steps += std::min(steps, kHuge);
  if (meter.steps / Meter::kStepsPerCost > meter.limit) meter.stopped = true;
  return !meter.stopped;
}

bool Machine::reserve(std::size_t bytes) {
  if (arena_.bytes() + bytes > kMaxArenaBytes) meter.stopped = true;
  return scan(bytes);
}

Value Machine::text(std::string_view text, Kind kind) { return text_view(keep(text), kind); }

Value Machine::error(std::string_view message) {
  return text(utf8_start(message, kMaxErrorBytes), Kind::kError);
}

Value Machine::container(Kind kind, std::span<const Value> items, std::size_t size) {
  int depth = 0;
  for (const Value& each : items) depth = std::max<int>(depth, each.depth);
  if (depth >= kMaxValueDepth) return fixed_error("the value has too many levels");
  if (!reserve(items.size_bytes())) return stop();
  Value made{
      .kind = kind, .depth = static_cast<std::uint8_t>(depth + 1), .size = static_cast<std::uint32_t>(size)};
  made.items = arena_.copy(items).data();
  return made;
}

Value Machine::list(std::span<const Value> items) { return container(Kind::kList, items, items.size()); }

Value Machine::some(const Value& value) {
  return value.is_error() ? value : container(Kind::kOptional, {&value, 1}, 1);
}

Value Machine::map(std::vector<Entry> entries, Repeated repeated) {
  std::uint64_t key_bytes = 0;
  for (const Entry& entry : entries) {
    if (!is_key(entry.first)) return error("unsupported key type: " + std::string(type_name(entry.first)));
    key_bytes += entry.first.size;
  }
  if (!scan(key_bytes)) return stop();
  std::stable_sort(entries.begin(), entries.end(),
                   [&](const Entry& a, const Entry& b) { return compare_keys(*this, a.first, b.first) < 0; });
  std::vector<Value> items;
  items.reserve(2 * entries.size());
  for (const auto& [key, value] : entries) {
    if (!items.empty() && compare_keys(*this, items[items.size() - 2], key) == 0) {
      if (repeated == Repeated::kFails)
        return error("insert failed: key " + *scalar_text(key) + " already exists");
      items.resize(items.size() - 2);
    }
    items.push_back(key);
    items.push_back(value);
  }
  return container(Kind::kMap, items, items.size() / 2);
}

Value Machine::read_text(const std::string& text, const Type* type) {
  const Kind kind = type != nullptr ? type->kind : Kind::kString;
  if (kind != Kind::kBytes && kind != Kind::kDuration && kind != Kind::kTimestamp) return text_view(text);
  if (!work(text.size())) return stop();
  if (kind == Kind::kBytes) {
    const std::optional<std::string> bytes = base64_decode(text);
    return bytes ? this->text(*bytes, Kind::kBytes) : error("Invalid byte formatted string " + text);
  }
  if (kind == Kind::kDuration) {
    const std::optional<Value> duration = parse_schema_duration(text);
    return duration ? *duration : error("Invalid duration " + text);
  }
  const std::optional<Value> time = parse_timestamp(text.size() == 10 ? text + "T00:00:00Z" : text);
  return time ? *time : error("Invalid date-time formatted string " + text);
}

Value Machine::read(const json::Value& document, const Type* type) {
  const Kind wanted = type != nullptr ? type->kind : Kind::kDyn;
  if (document.is_number() && wanted == Kind::kDouble) return double_value(document.as_double());
  Value made{.in_document = true};
  switch (document.type()) {
    case json::Type::kNull:
      return {};
    case json::Type::kBool:
      return bool_value(document.as_bool());
    case json::Type::kInt:
      return integer_value(document.as_int());
    case json::Type::kUint:
    case json::Type::kDouble: {
      const double number = document.as_double();
      const bool whole = wanted == Kind::kInt && std::abs(number) < 9e18 && std::trunc(number) == number;
      return whole ? integer_value(static_cast<std::int64_t>(number)) : double_value(number);
    }
    case json::Type::kString:
      return read_text(document.as_string(), type);
    case json::Type::kArray:
      made.kind = Kind::kList;
      made.size = static_cast<std::uint32_t>(document.as_array().size());
      made.type = wanted == Kind::kList ? type : nullptr;
      break;
    case json::Type::kObject:
      made.kind = Kind::kMap;
      made.size = static_cast<std::uint32_t>(document.as_object().size());
      made.type = wanted == Kind::kMap || wanted == Kind::kObject ? type : nullptr;
      break;
  }
  made.document = &document;
  return made;
}

Value Machine::item(const Value& list, std::size_t index) {
  if (!list.in_document) return list.items[index];
  return read(list.document->as_array()[index], list.type != nullptr ? list.type->element.get() : nullptr);
}

std::optional<Value> Machine::append_items(const Value& list, std::vector<Value>& to) {
  if (!scan(std::uint64_t{list.size} * sizeof(Value))) return stop();
  for (std::size_t i = 0; i < list.size; ++i) {
    to.push_back(item(list, i));
    if (to.back().is_error()) return to.back();
  }
  return std::nullopt;
}

Value Machine::key_at(const Value& map, std::size_t index) {
  return map.in_document ? text_view(member_at(map, index).first) : map.items[2 * index];
}

Value Machine::value_at(const Value& map, std::size_t index) {
  if (!map.in_document) return map.items[2 * index + 1];
  const json::Member& member = member_at(map, index);
  return read(member.second, member_type(map, member.first));
}

std::optional<Value> Machine::find_member(const Value& map, std::string_view name) {
  scan(name.size());
  const json::Value* member = map.document->find(name);
  if (member == nullptr) return std::nullopt;
  return read(*member, member_type(map, name));
}

std::optional<Value> Machine::find(const Value& map, const Value& key) {
  if (map.in_document) {
    if (key.kind != Kind::kString) return std::nullopt;
    std::optional<Value> found = find_member(map, key.text());
    // An object has only the fields of its schema, and a field that is null counts as absent.
    if (found && map.is_object() && (found->kind == Kind::kNull || map.type->find(key.text()) == nullptr))
      found.reset();
    return found;
  }
  if (!is_key(key) && !(key.kind == Kind::kDouble && !std::isnan(key.number))) return std::nullopt;
  for (std::size_t low = 0, high = map.size; low < high;) {
    const std::size_t middle = (low + high) / 2;
    const int order = compare_keys(*this, map.items[2 * middle], key);
    if (order == 0) return map.items[2 * middle + 1];
    if (order < 0) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return std::nullopt;
}

std::optional<int> Machine::compare(const Value& a, const Value& b) {
  work(1);
  if (is_number(a) && is_number(b)) return compare_numbers(a, b);
  if (a.kind != b.kind) return std::nullopt;
  switch (a.kind) {
    case Kind::kBool:
    case Kind::kDuration:
    case Kind::kTimestamp:
      return order_of(std::pair(a.integer, a.size), std::pair(b.integer, b.size));
    case Kind::kString:
    case Kind::kBytes:
      scan(std::min(a.size, b.size));
      return a.text().compare(b.text());
    default:
      return std::nullopt;
  }
}

bool Machine::equal_lists(const Value& a, const Value& b) {
  std::size_t same = 0;
  while (same < a.size && equal(item(a, same), item(b, same))) ++same;
  if (same == a.size) return true;
  if (a.type == nullptr || a.type->order == Type::Order::kAtomic) return false;
  ValueIndex index(*this);
  for (std::size_t i = same; i < a.size && !meter.stopped; ++i) index.add(item(a, i));
  std::vector<bool> seen(index.values().size());
  for (std::size_t i = same; i < b.size; ++i) {
    const std::optional<std::size_t> place = index.find(item(b, i));
    if (!place) return false;
    seen[*place] = true;
  }
  return !std::ranges::contains(seen, false);
}

bool Machine::equal_maps(const Value& a, const Value& b) {
  if (a.is_object() && b.is_object() && a.type->name != b.type->name) return false;
  for (std::size_t i = 0; i < a.size; ++i) {
    const Value key = key_at(a, i);
    const bool in_document = b.in_document && key.kind == Kind::kString;
    const std::optional<Value> other = in_document ? find_member(b, key.text()) : find(b, key);
    if (!other || !equal(value_at(a, i), *other)) return false;
  }
  return true;
}

bool Machine::equal(const Value& a, const Value& b) {
  if (!work(1)) return false;
  if (is_number(a) && is_number(b)) return compare_numbers(a, b) == 0;
  if (a.kind != b.kind || a.size != b.size) return false;
  switch (a.kind) {
    case Kind::kNull:
      return true;
    case Kind::kType:
      return a.text() == b.text();
    case Kind::kList:
      return equal_lists(a, b);
    case Kind::kMap:
      return equal_maps(a, b);
    case Kind::kOptional:
      return a.size == 0 || equal(*a.items, *b.items);
    case Kind::kOpaque:
      return a.type == b.type && scan(a.opaque->identity.size()) && a.opaque->identity == b.opaque->identity;
    default:
      return compare(a, b) == 0;
  }
}

Result<json::Value> Machine::map_to_json(const Value& map) {
  json::Object object;
  for (std::size_t i = 0; i < map.size; ++i) {
    const Value key = key_at(map, i);
    if (key.kind != Kind::kString) return failure("the keys of a JSON object must be strings");
    scan(sizeof(std::string) + key.size);
    COX_ASSIGN_OR_RETURN(json::Value member, to_json(value_at(map, i)));
    object.append(utf8_repaired(key.text()), std::move(member));
  }
  return json::Value(std::move(object));
}

Result<json::Value> Machine::to_json(const Value& value) {
  const bool is_text = value.kind == Kind::kString || value.kind == Kind::kBytes || value.kind == Kind::kType;
  if (!scan(sizeof(json::Value) + (is_text ? value.size : 0))) return failure(stop().text());
  switch (value.kind) {
    case Kind::kNull:
      return json::Value();
    case Kind::kBool:
      return json::Value(value.integer != 0);
    case Kind::kInt:
      return json::Value(value.integer);
    case Kind::kUint:
      return json::Value(value.natural);
    case Kind::kDouble:
      return std::isfinite(value.number) ? json::Value(value.number) : json::Value(double_text(value.number));
    case Kind::kString:
    case Kind::kType:
      return json::Value(utf8_repaired(value.text()));
    case Kind::kBytes:
      return json::Value(base64_encode(value.text()));
    case Kind::kDuration:
    case Kind::kTimestamp:
      return json::Value(*scalar_text(value));
    case Kind::kOptional:
      return to_json(value.size == 0 ? Value() : *value.items);
    case Kind::kMap:
      return map_to_json(value);
    case Kind::kList: {
      json::Array items;
      for (std::size_t i = 0; i < value.size; ++i) {
        COX_ASSIGN_OR_RETURN(json::Value each, to_json(item(value, i)));
        items.push_back(std::move(each));
      }
      return json::Value(std::move(items));
    }
    case Kind::kError:
      return failure(utf8_repaired(value.text()));
    default:
      return failure("a value of the type " + std::string(type_name(value)) + " cannot be the result");
  }
}

// Equal values have equal fingerprints, in whatever order their parts are.
std::size_t ValueIndex::fingerprint(const Value& value) {
  if (!machine_.work(4)) return 0;
  const auto mixed = [](std::uint64_t bits) {
    return hash_text({reinterpret_cast<const char*>(&bits), sizeof bits});
  };
  if (is_number(value)) return mixed(std::bit_cast<std::uint64_t>(as_double(value) + 0.0));
  std::size_t sum = value.size;
  switch (value.kind) {
    case Kind::kString:
    case Kind::kBytes:
      return machine_.scan(value.size) ? hash_text(value.text()) : 0;
    case Kind::kDuration:
    case Kind::kTimestamp:
      return mixed(static_cast<std::uint64_t>(value.integer) + sum);
    case Kind::kList:
      for (std::size_t i = 0; i < value.size && !machine_.meter.stopped; ++i)
        sum += fingerprint(machine_.item(value, i));
      return mixed(sum);
    case Kind::kMap:
      for (std::size_t i = 0; i < value.size && !machine_.meter.stopped; ++i) {
        sum += mixed(fingerprint(machine_.key_at(value, i)) + 3 * fingerprint(machine_.value_at(value, i)));
      }
      return sum;
    default:
      return 0;
  }
}

std::size_t& ValueIndex::slot_of(const Value& value, std::size_t print) {
  for (std::size_t at = print;; ++at) {
    std::size_t& slot = slots_[at % slots_.size()];
    machine_.work(1);
    if (slot == 0 || (prints_[slot - 1] == print && machine_.equal(values_[slot - 1], value))) return slot;
  }
}

std::optional<std::size_t> ValueIndex::find(const Value& value) {
  if (machine_.meter.stopped) return std::nullopt;
  const std::size_t slot = slot_of(value, fingerprint(value));
  return slot == 0 ? std::nullopt : std::optional(slot - 1);
}

std::size_t ValueIndex::add(const Value& value) {
  if (machine_.meter.stopped) return 0;
  if (2 * values_.size() >= slots_.size()) {
    slots_.assign(4 * slots_.size(), 0);
    for (std::size_t i = 0; i < values_.size(); ++i) {
      std::size_t at = prints_[i];
      while (slots_[at % slots_.size()] != 0) ++at;
      slots_[at % slots_.size()] = i + 1;
    }
  }
  const std::size_t print = fingerprint(value);
  std::size_t& slot = slot_of(value, print);
  if (slot == 0) {
    values_.push_back(value);
    prints_.push_back(print);
    slot = values_.size();
  }
  return slot - 1;
}

std::string_view type_name(const Value& value) {
  if (value.type != nullptr && !value.type->name.empty()) return value.type->name;
  constexpr std::string_view kNames[] = {"null_type",
                                         "bool",
                                         "int",
                                         "uint",
                                         "double",
                                         "string",
                                         "bytes",
                                         "google.protobuf.Duration",
                                         "google.protobuf.Timestamp",
                                         "list",
                                         "map",
                                         "optional_type",
                                         "type",
                                         "",
                                         "error"};
  return kNames[static_cast<std::size_t>(value.kind)];
}

std::string double_text(double number) {
  if (std::isnan(number)) return "NaN";
  if (std::isinf(number)) return number > 0 ? "+Inf" : "-Inf";
  const double size = std::abs(number);
  const bool plain = size == 0 || (size >= 1e-4 && size < 1e6);
  char text[40];
  const auto written = std::to_chars(text, text + sizeof text, number,
                                     plain ? std::chars_format::fixed : std::chars_format::scientific);
  return {text, written.ptr};
}

std::optional<std::string> scalar_text(const Value& value) {
  switch (value.kind) {
    case Kind::kBool:
      return value.integer != 0 ? "true" : "false";
    case Kind::kInt:
      return std::to_string(value.integer);
    case Kind::kUint:
      return std::to_string(value.natural);
    case Kind::kDouble:
      return double_text(value.number);
    case Kind::kString:
      return std::string(value.text());
    case Kind::kDuration:
      return duration_text(value);
    case Kind::kTimestamp:
      return timestamp_text(value);
    default:
      return std::nullopt;
  }
}

}  // namespace coxswain::api::cel
