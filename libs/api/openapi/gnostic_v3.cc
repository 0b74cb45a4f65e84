// OpenAPI v3 in protobuf. Users write the schemas of custom kinds, so a member of an unexpected type is left
// out.
#include <span>

#include "libs/api/openapi/gnostic.h"
#include "libs/api/openapi/gnostic_message.h"

namespace coxswain::api::openapi {
namespace v3 {
namespace {

using gnostic::any, gnostic::Message, gnostic::named, gnostic::wrap;

using Encode = Message (*)(const json::Value& value);
// Adds a JSON value to a message as the field with this number.
using Add = void (*)(std::uint32_t number, const json::Value& value, Message& out);

struct Field {
  std::string_view name;
  std::uint32_t number;
  Add add;
};

void text(std::uint32_t number, const json::Value& value, Message& out) {
  if (value.is_string()) out.add_bytes(number, value.as_string());
}
void boolean(std::uint32_t number, const json::Value& value, Message& out) {
  if (value.is_bool()) out.add_bool(number, value.as_bool());
}
void integer(std::uint32_t number, const json::Value& value, Message& out) {
  if (value.is_integer()) out.add_integer(number, value.as_int());
}
void real(std::uint32_t number, const json::Value& value, Message& out) {
  if (value.is_number()) out.add_double(number, value.as_double());
}
template <Encode kEncode>
void message(std::uint32_t number, const json::Value& value, Message& out) {
  out.add(number, kEncode(value));
}
template <Add kAdd>
void repeated(std::uint32_t number, const json::Value& value, Message& out) {
  if (!value.is_array()) return;
  for (const json::Value& item : value.as_array()) kAdd(number, item, out);
}
// A JSON object as a message whose field `kNumber` has the members with their names.
template <Encode kEncode, std::uint32_t kNumber = 1>
Message by_name(const json::Value& value) {
  Message out;
  if (!value.is_object()) return out;
  for (const json::Member& member : value.as_object())
    out.add(kNumber, named(member.first, kEncode(member.second)));
  return out;
}
// The messages `...OrReference`.
template <Encode kEncode>
Message or_reference(const json::Value& value) {
  if (value.find("$ref") == nullptr) return wrap(1, kEncode(value));
  Message reference;
  reference.add_bytes(1, value.get_string("$ref"));
  return wrap(2, reference);
}

// `extension` is the number of the field for the members that begin with "x-".
Message encode(const json::Value& value, std::uint32_t extension, std::span<const Field> fields) {
  Message out;
  if (!value.is_object()) return out;
  for (const json::Member& member : value.as_object()) {
    if (member.first.starts_with("x-")) out.add(extension, named(member.first, any(member.second)));
    for (const Field& field : fields) {
      if (field.name == member.first) field.add(field.number, member.second, out);
    }
  }
  return out;
}

Message schema(const json::Value& value);
constexpr Encode kSchema = or_reference<schema>;

Message items(const json::Value& value) { return wrap(1, kSchema(value)); }

Message additional_properties(const json::Value& value) {
  if (!value.is_bool()) return wrap(1, kSchema(value));
  Message out;
  boolean(2, value, out);
  return out;
}

// The format has no place for a default that is a list or an object.
Message default_value(const json::Value& value) {
  Message out;
  real(1, value, out);
  boolean(2, value, out);
  text(3, value, out);
  return out;
}

Message schema(const json::Value& value) {
  static constexpr Field kFields[] = {{"nullable", 1, boolean},
                                      {"example", 7, message<any>},
                                      {"title", 9, text},
                                      {"multipleOf", 10, real},
                                      {"maximum", 11, real},
                                      {"exclusiveMaximum", 12, boolean},
                                      {"minimum", 13, real},
                                      {"exclusiveMinimum", 14, boolean},
                                      {"maxLength", 15, integer},
                                      {"minLength", 16, integer},
                                      {"pattern", 17, text},
                                      {"maxItems", 18, integer},
                                      {"minItems", 19, integer},
                                      {"uniqueItems", 20, boolean},
                                      {"maxProperties", 21, integer},
                                      {"minProperties", 22, integer},
                                      {"required", 23, repeated<text>},
                                      {"enum", 24, repeated<message<any>>},
                                      {"type", 25, text},
                                      {"allOf", 26, repeated<message<kSchema>>},
                                      {"oneOf", 27, repeated<message<kSchema>>},
                                      {"anyOf", 28, repeated<message<kSchema>>},
                                      {"not", 29, message<schema>},
                                      {"items", 30, message<items>},
                                      {"properties", 31, message<by_name<kSchema>>},
                                      {"additionalProperties", 32, message<additional_properties>},
                                      {"default", 33, message<default_value>},
                                      {"description", 34, text},
                                      {"format", 35, text}};
  return encode(value, 36, kFields);
}

template <std::uint32_t kExtension, const auto& kFields>
Message with(const json::Value& value) {
  return encode(value, kExtension, kFields);
}

constexpr Field kMediaType[] = {{"schema", 1, message<kSchema>}};
constexpr Add kContent = message<by_name<with<5, kMediaType>>>;
constexpr Field kParameter[] = {{"name", 1, text},
                                {"in", 2, text},
                                {"description", 3, text},
                                {"required", 4, boolean},
                                {"schema", 10, message<kSchema>}};
constexpr Add kParameters = repeated<message<or_reference<with<14, kParameter>>>>;
constexpr Field kBody[] = {{"description", 1, text}, {"content", 2, kContent}, {"required", 3, boolean}};
constexpr Field kResponse[] = {{"description", 1, text}, {"content", 3, kContent}};
constexpr Field kOperation[] = {{"tags", 1, repeated<text>},
                                {"description", 3, text},
                                {"operationId", 5, text},
                                {"parameters", 6, kParameters},
                                {"requestBody", 7, message<or_reference<with<4, kBody>>>},
                                {"responses", 8, message<by_name<or_reference<with<5, kResponse>>, 2>>}};
constexpr Add kMethod = message<with<13, kOperation>>;
constexpr Field kPath[] = {
    {"get", 4, kMethod},     {"put", 5, kMethod},  {"post", 6, kMethod},   {"delete", 7, kMethod},
    {"options", 8, kMethod}, {"head", 9, kMethod}, {"patch", 10, kMethod}, {"parameters", 13, kParameters}};
constexpr Field kInfo[] = {{"title", 1, text}, {"description", 2, text}, {"version", 6, text}};
constexpr Field kComponents[] = {{"schemas", 1, message<by_name<kSchema>>}};
constexpr Field kDocument[] = {{"openapi", 1, text},
                               {"info", 2, message<with<7, kInfo>>},
                               {"paths", 4, message<by_name<with<14, kPath>>>},
                               {"components", 5, message<with<10, kComponents>>}};

}  // namespace
}  // namespace v3

std::string openapi_v3_protobuf(const json::Value& document) {
  return v3::encode(document, 9, v3::kDocument).take();
}

}  // namespace coxswain::api::openapi
