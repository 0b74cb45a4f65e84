#include "tests/cost/requests.h"

#include <algorithm>
#include <memory>
#include <string>

#include "libs/api/patch/patch.h"
#include "libs/api/protobuf/encode.h"
#include "libs/api/protobuf/protobuf.h"
#include "libs/api/rules/selector.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/check.h"
#include "libs/http/gzip.h"
#include "libs/http/request_reader.h"
#include "libs/registry/backends/links.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/metadata_rules.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/documents/zero_structs.h"
#include "libs/registry/kinds/kinds.h"

namespace coxswain::cost {

std::string number(std::size_t i) { return std::to_string(100'000 + i); }

std::string fill(std::size_t bytes, const std::string& head, const Element& element,
                 const std::string& tail) {
  std::string text = head;
  for (std::size_t i = 0; text.size() + tail.size() < bytes; ++i) text += (i == 0 ? "" : ",") + element(i);
  return text + tail;
}

namespace {

using registry::BodyType;
using registry::Causes;
using registry::FieldValidation;

Element always(const std::string& text) {
  return [text](std::size_t) { return text; };
}

// Returns 32-character strings that have the same hash in libstdc++. Its hash (MurmurHash64A) has a constant
// seed and reads eight bytes at a time, so for any eight bytes, the next eight can be computed that lead to
// `kEnd`.
std::string colliding_text(std::size_t index) {
  using Word = std::uint64_t;
  constexpr Word kFactor = 0xc6a4a7935bd1e995u;
  constexpr Word kEnd = 0x123456789abcdefu;
  constexpr std::size_t kHalves = 400;  // the number of variants for each half of the text
  const auto halves_from = [](Word start) {
    const auto mix = [](Word word) { return word ^ (word >> 47); };
    Word inverse = kFactor;
    for (int i = 0; i < 6; ++i) inverse *= 2 - kFactor * inverse;
    std::vector<std::string> found;
    for (Word count = 0; found.size() < kHalves; ++count) {
      Word words[2] = {};
      Word digits = count;
      for (int i = 0; i < 8; ++i, digits /= 26) words[0] |= ('a' + digits % 26) << (8 * i);
      const Word between = (start ^ mix(words[0] * kFactor) * kFactor) * kFactor;
      words[1] = mix((kEnd * inverse ^ between) * inverse) * inverse;
      const std::string text(reinterpret_cast<const char*>(words), sizeof(words));
      const bool is_plain = std::all_of(text.begin(), text.end(),
                                        [](char c) { return c > ' ' && c < 0x7f && c != '"' && c != '\\'; });
      if (is_plain) found.push_back(text);
    }
    return found;
  };
  static const std::vector<std::string> first = halves_from(0xc70f6907u ^ (32 * kFactor));
  static const std::vector<std::string> second = halves_from(kEnd);
  return first[index % kHalves] + second[index / kHalves];
}

// --- parsers ---------------------------------------------------------------------------------------

Work parse_body(std::string body, BodyType type, std::string_view plural = "configmaps") {
  auto text = std::make_shared<std::string>(std::move(body));
  return {text->size(), [text, type, plural] {
            const api::schema::Resource* resource = api::schema::find_resource("", "v1", plural);
            std::vector<std::string> warnings;
            const auto object =
                registry::decode_object(*resource, *text, type, FieldValidation::kWarn, &warnings);
            if (!object.ok()) (void)object.error().to_json();
          }};
}

Row json_row(std::string_view name, std::string head, Element element, std::string tail,
             std::string_view plural = "configmaps") {
  return {name, [=](std::size_t bytes) {
            return parse_body(fill(bytes, head, element, tail), BodyType::kJson, plural);
          }};
}

// A row whose input is YAML: `line` is repeated without commas in between.
Row yaml_row(std::string_view name, std::string head, Element line) {
  return {name, [=](std::size_t bytes) {
            std::string text = head;
            for (std::size_t i = 0; text.size() < bytes; ++i) text += line(i);
            return parse_body(std::move(text), BodyType::kYaml);
          }};
}

std::string varint(std::size_t n) {
  std::string out;
  for (; n >= 128; n >>= 7) out += static_cast<char>((n & 127) | 128);
  return out + static_cast<char>(n);
}
std::string field(int tag, const std::string& bytes) {
  return static_cast<char>(tag << 3 | 2) + varint(bytes.size()) + bytes;
}
Row protobuf_row(std::string_view name, std::string kind, std::string_view plural, int outer,
                 Element element) {
  return {name, [=](std::size_t bytes) {
            std::string raw;
            for (std::size_t i = 0; raw.size() < bytes; ++i) raw += element(i);
            if (outer != 0) raw = field(outer, raw);
            return parse_body(
                std::string("k8s\0", 4) + field(1, field(1, "v1") + field(2, kind)) + field(2, raw),
                BodyType::kProtobuf, plural);
          }};
}

std::string aliases(std::size_t i) {
  const std::string before = i == 0 ? "x" : "*a" + std::to_string(i - 1);
  std::string text = "a" + std::to_string(i) + ": &a" + std::to_string(i) + " [" + before;
  for (int k = 0; k < 8; ++k) text += "," + before;
  return text + "]\n";
}

std::string short_anchor(std::size_t i) {
  std::string text = "&";
  for (std::size_t rest = i; text.size() == 1 || rest > 0; rest /= 26)
    text += static_cast<char>('a' + rest % 26);
  return text;
}

void add_parsers(std::vector<Row>& rows) {
  rows.push_back(json_row("JSON: small numbers", R"({"data":[)", always("0"), "]}"));
  rows.push_back(json_row("JSON: empty lists", R"({"data":[)", always("[]"), "]}"));
  rows.push_back(json_row("JSON: lists in lists", R"({"data":[)", always("[[[[[0]]]]]"), "]}"));
  rows.push_back(json_row("JSON: small objects", R"({"data":[)", always(R"({"":0})"), "]}"));
  rows.push_back(json_row(
      "JSON: small members", R"({"data":{)", [](std::size_t i) { return "\"" + number(i) + "\":\"\""; },
      "}}"));
  rows.push_back(json_row("JSON: one key again and again", R"({"data":{)", always(R"("a":"")"), "}}"));
  rows.push_back({"JSON: duplicates below a long key", [](std::size_t bytes) {
                    return parse_body(fill(bytes, "{\"data\":{\"" + std::string(bytes / 2, 'k') + "\":{",
                                           always(R"("a":"")"), "}}}"),
                                      BodyType::kJson);
                  }});
  rows.push_back(json_row(
      "unknown fields", "{", [](std::size_t i) { return "\"" + number(i) + "\":0"; }, "}"));
  rows.push_back(json_row(
      "YAML's JSON", R"({"data":{)", [](std::size_t i) { return "\"" + number(i) + "\": \"\""; }, "}}"));
  rows.push_back(
      yaml_row("YAML: mapping", "data:\n", [](std::size_t i) { return "  k" + number(i) + ": v\n"; }));
  rows.push_back(yaml_row("YAML: sequence", "data:\n", always("- 0\n")));
  rows.push_back(yaml_row("YAML: aliases of aliases", "", aliases));
  rows.push_back(yaml_row("YAML: aliases of a long text", "a: &a " + std::string(10'000, 'x') + "\nl:\n",
                          always("- *a\n")));
  const auto one_line = [&](std::string_view name, const std::string& head, Element element,
                            const std::string& tail) {
    rows.push_back({name, [=](std::size_t bytes) {
                      return parse_body(fill(bytes, head, element, tail), BodyType::kYaml);
                    }});
  };
  one_line("YAML: one line of a flow sequence", "data: [", always("10"), "]");
  one_line("YAML: a flow sequence that may be a key", "[", always("a"), "]");
  one_line("YAML: lists in lists on one line", "[", always("[[[[[]]]]]"), "]");
  one_line("YAML: small objects on one line", R"({"data":[)", always(R"({"":0})"), "]}");
  one_line("YAML: anchors on one line", "[", short_anchor, "]");
  rows.push_back(
      yaml_row("YAML: %TAG lines", "", [](std::size_t i) { return "%TAG !" + number(i) + "! x\n"; }));
  rows.push_back(yaml_row("YAML: tags that use a long %TAG line",
                          "%TAG !t! " + std::string(240, 'x') + "\n---\n", always("- !t!a b\n")));
  rows.push_back(yaml_row("YAML: a %TAG line that fills the body", "%TAG !t! x", always("x")));
  rows.push_back(yaml_row("YAML: documents", "", always("--- a\n")));
  rows.push_back(yaml_row("YAML: a long plain scalar", "a: b", always(" b")));
  rows.push_back(yaml_row("YAML: line breaks in a plain scalar", "a: b", always("\n")));
  rows.push_back(yaml_row("YAML: nested sequences", "", always("- ")));
  rows.push_back(yaml_row("YAML: merge keys", "a: &a {b: c}\nl:\n", always("- <<: *a\n")));
  rows.push_back(
      yaml_row("YAML: one mapping with many merge keys", "a: &a {b: c}\nl:\n", always(" <<: *a\n")));
  rows.push_back({"gzip", [](std::size_t bytes) {
                    auto packed = std::make_shared<std::string>(http::gzip(std::string(bytes, ' ')));
                    return Work{bytes, [packed, bytes] { COX_CHECK(http::gunzip(*packed, bytes).ok()); }};
                  }});
  rows.push_back(protobuf_row("protobuf: empty containers", "Pod", "pods", 2, always(field(2, ""))));
  rows.push_back(
      protobuf_row("protobuf: objects with one member", "Pod", "pods", 2, always(field(15, field(1, "a")))));
  rows.push_back(protobuf_row("protobuf: map entries", "ConfigMap", "configmaps", 0,
                              [](std::size_t i) { return field(2, field(1, number(i)) + field(2, "")); }));
  rows.push_back(protobuf_row("protobuf: one map entry again and again", "ConfigMap", "configmaps", 0,
                              always(field(2, field(1, "a") + field(2, "")))));
  rows.push_back(
      protobuf_row("protobuf: one message again and again", "Pod", "pods", 0, always(field(2, ""))));
  rows.push_back(protobuf_row("protobuf: texts", "Pod", "pods", 1, always(field(14, "a/b"))));
  rows.push_back({"protobuf: objects in objects", [](std::size_t bytes) {
                    std::string body = '"' + std::string(bytes, 'x') + '"';
                    for (int level = 0; level < 30; ++level) {
                      const std::string type = field(1, field(1, "apps/v1") + field(2, "ControllerRevision"));
                      body = std::string("k8s\0", 4) + type + field(2, field(2, field(1, body)));
                    }
                    return parse_body(std::move(body), BodyType::kProtobuf);
                  }});
}

// --- input other than complete bodies ---------------------------------------------------------------

// A request whose body arrives in small pieces.
Row http_row(std::string_view name, std::string header, Element part, std::string end) {
  return {name, [=](std::size_t bytes) {
            std::string body;
            for (std::size_t i = 0; body.size() + end.size() < bytes; ++i) body += part(i);
            body += end;
            const std::string head =
                "POST / HTTP/1.1\r\nHost: a\r\n" + header +
                (header.empty() ? "Content-Length: " + std::to_string(body.size()) : "") + "\r\n\r\n";
            return Work{body.size(), [head, body] {
                          http::RequestReader reader({});
                          auto state = reader.feed(head);
                          while (state == http::RequestReader::State::kHead) state = reader.step();
                          for (std::size_t at = 0; at < body.size(); at += 100)
                            state = reader.feed(std::string_view(body).substr(at, 100));
                          COX_CHECK(state == http::RequestReader::State::kRequest);
                        }};
          }};
}

Row text_row(std::string_view name, std::string head, Element element, std::string tail,
             std::function<void(const std::string&)> use) {
  return {name, [=](std::size_t bytes) {
            const std::string text = fill(bytes, head, element, tail);
            return Work{text.size(), [text, use] { use(text); }};
          }};
}

void add_texts(std::vector<Row>& rows) {
  rows.push_back(http_row("HTTP: a body in small pieces", "", always("x"), ""));
  rows.push_back(http_row("HTTP: a body in chunks of one byte", "Transfer-Encoding: chunked",
                          always("1\r\nx\r\n"), "0\r\n\r\n"));
  const auto select = [](const std::string& text) {
    const auto selector = api::LabelSelector::parse(text);
    if (selector.ok()) (void)selector->to_string();
  };
  const Element name = [](std::size_t i) { return "k" + number(i); };
  rows.push_back(text_row("label selector: terms", "", name, "", select));
  rows.push_back(text_row("label selector: values", "a in (", name, ")", select));
  rows.push_back(text_row(
      "field selector", "", [](std::size_t i) { return "k" + number(i) + "=\\,"; }, "",
      [](const std::string& text) { (void)api::parse_field_selector(text); }));
  rows.push_back(
      text_row("protobuf answer", R"({"spec":{"volumes":[)", always(R"({"configMap":{"name":"\n"}})"), "]}}",
               [](const std::string& text) { (void)api::protobuf::Encoder("v1", "Pod").object(text); }));
  rows.push_back(text_row("Accept", "", always("a/b;q=0.1"), "",
                          [](const std::string& text) { (void)registry::negotiate(text); }));
}

// --- patches ---------------------------------------------------------------------------------------

using Apply = std::function<api::ApiResult<json::Value>(const json::Value& patch, json::Value document)>;

Row patch_row(std::string_view name, Apply apply, Element document, std::string document_head,
              std::string document_tail, Element patch, std::string patch_head, std::string patch_tail) {
  return {name, [=](std::size_t bytes) {
            const std::string before = fill(bytes / 2, document_head, document, document_tail);
            const std::string change = fill(bytes / 2, patch_head, patch, patch_tail);
            const auto old = json::parse(before);
            COX_CHECK(old.ok());
            return Work{before.size() + change.size(), [=] {
                          const auto parsed = registry::parse_json(change);
                          COX_CHECK(parsed.ok());
                          const auto patched = apply(*parsed, *old);
                          if (!patched.ok()) (void)patched.error().to_json();
                        }};
          }};
}

// Adds rows that write values of maximum depth as YAML.
void add_yaml_answers(std::vector<Row>& rows) {
  const auto add = [&](std::string_view name, const std::string& head, Element element,
                       const std::string& tail) {
    rows.push_back({name, [=](std::size_t bytes) {
                      std::string start;
                      for (int i = 0; i < 58; ++i) start += "{\"a\":";
                      const std::string text =
                          fill(bytes, start + head, element, tail + std::string(58, '}'));
                      auto value = std::make_shared<json::Value>(*json::parse(text));
                      return Work{text.size(), [value] { (void)yaml::write(*value).size(); }};
                    }});
  };
  add("YAML answer: a deep list", "[", always("1"), "]");
  add("YAML answer: deep objects", "[", always(R"({"b":[[1]]})"), "]");
  add("YAML answer: a deep text of many lines", "\"", always("a\\n"), "\"");
  add("YAML answer: a deep text of many words", "\"", always(" a"), "\"");
}

void add_patches(std::vector<Row>& rows) {
  const auto key = [](std::size_t i) { return "\"k" + number(i) + "\":1"; };
  const auto null = [](std::size_t i) { return "\"k" + number(i) + "\":null"; };
  const auto pod = [](const json::Value& patch, json::Value document) {
    return api::apply_strategic_merge_patch(patch, std::move(document),
                                            api::schema::find_type("io.k8s.api.core.v1.Pod"));
  };
  rows.push_back(patch_row(
      "merge patch: members added", api::apply_merge_patch, key, "{", "}",
      [](std::size_t i) { return "\"n" + number(i) + "\":1"; }, "{", "}"));
  rows.push_back(
      patch_row("merge patch: members removed", api::apply_merge_patch, key, "{", "}", null, "{", "}"));
  const auto operation = [](const std::string& rest) {
    return [rest](std::size_t i) { return R"({"path":"/k)" + number(i) + "\"," + rest + "}"; };
  };
  rows.push_back(patch_row("JSON patch: remove", api::apply_json_patch, key, "{", "}",
                           operation(R"("op":"remove")"), "[", "]"));
  rows.push_back(patch_row("JSON patch: a path of slashes", api::apply_json_patch, key, "{", "}",
                           always(std::string(99, '/')), R"([{"op":"remove","path":")", R"("}])"));
  rows.push_back(patch_row("JSON patch: add", api::apply_json_patch, always("0"), "{\"l\":[", "]}",
                           operation(R"("op":"add","value":1)"), "[", "]"));
  rows.push_back(patch_row(
      "JSON patch: test of a map in another order", api::apply_json_patch, key, "{\"m\":{", "}}",
      [](std::size_t i) { return "\"k" + number(1'000'000 - i) + "\":1"; },
      R"([{"op":"test","path":"/m","value":{)", "}}]"));
  const auto container = [](std::size_t i) { return R"({"name":"c)" + number(i) + R"("})"; };
  const auto deleted = [](std::size_t i) { return R"({"$patch":"delete","name":"c)" + number(i) + R"("})"; };
  const std::string list = R"({"spec":{"containers":[)";
  rows.push_back(patch_row(
      "strategic merge patch: elements merged", pod, container, list, "]}}",
      [](std::size_t i) { return R"({"name":"c)" + number(i) + R"(","image":"i"})"; }, list, "]}}"));
  const auto variable = [](std::size_t i) { return R"({"name":"v)" + number(i) + R"("})"; };
  rows.push_back(patch_row("strategic merge patch: the same element repeated, with a long list inside", pod,
                           variable, R"({"spec":{"containers":[{"name":"c","env":[)", "]}]}}",
                           always(R"({"name":"c","env":[{"name":"v"}]})"), list, "]}}"));
  rows.push_back(patch_row("strategic merge patch: elements deleted", pod, container, list, "]}}", deleted,
                           list, "]}}"));
  rows.push_back(patch_row("strategic merge patch: order", pod, container, list, "]}}", container,
                           R"({"spec":{"$setElementOrder/containers":[)", "]}}"));
  const auto text = [](std::size_t i) { return "\"f" + number(i) + "\""; };
  rows.push_back(patch_row("strategic merge patch: texts merged", pod, text, R"({"metadata":{"finalizers":[)",
                           "]}}", text, R"({"metadata":{"finalizers":[)", "]}}"));
  rows.push_back(patch_row("strategic merge patch: texts deleted", pod, text,
                           R"({"metadata":{"finalizers":[)", "]}}", text,
                           R"({"metadata":{"$deleteFromPrimitiveList/finalizers":[)", "]}}"));
  rows.push_back(patch_row(
      "strategic merge patch: keys retained", pod, key, "{\"spec\":{", "}}",
      [](std::size_t i) { return "\"k" + number(i) + "\""; }, R"({"spec":{"$retainKeys":[)", "]}}"));
  rows.push_back(patch_row("strategic merge patch: an integer written as 1.0", pod, container, list, "]}}",
                           container, list, R"(],"priority":1.0}})"));
}

// --- kinds: everything between the parser and the store ------------------------------------------------

struct Kind {
  std::string group;
  std::string version;
  std::string plural;
};

// An object of `kind` is checked as a new one, as an update of itself and as a status update, shown as a row
// of a Table and as metadata, and looked at by selectors.
void check_object(const Kind& kind, const json::Value& parsed) {
  const api::schema::Resource* resource = api::schema::find_resource(kind.group, kind.version, kind.plural);
  const registry::Strategy& strategy =
      registry::find_strategy(resource->group, resource->kind, resource->version);
  const registry::UserInfo user;
  const registry::ClusterSettings settings;
  std::vector<std::string> warnings;
  const registry::Context context{0, &user, &settings, &warnings};
  json::Value object = parsed;
  if (!registry::settle_unknown_fields(*resource, object, {}, FieldValidation::kWarn, &warnings).ok()) return;
  registry::apply_defaults(*resource, strategy, object);
  registry::add_zero_structs(*resource->type, object);
  if (strategy.prepare_create != nullptr) strategy.prepare_create(context, object);
  if (strategy.allocate != nullptr) {
    Causes causes;
    strategy.allocate(
        context, nullptr, object, [](const std::string&) { return false; }, causes);
    std::vector<std::string> claims;
    strategy.claims(object, claims);
  }
  Causes causes;
  registry::check_metadata(*resource, strategy, object, causes);
  registry::check_schema(*resource->type, object, causes);
  if (strategy.validate_create != nullptr) strategy.validate_create(context, object, causes);
  if (strategy.validate_update != nullptr) strategy.validate_update(context, object, object, causes);
  if (strategy.validate_status_update != nullptr)
    strategy.validate_status_update(context, object, object, causes);
  (void)api::invalid({kind.group, kind.plural}, "x", std::move(causes)).to_json();
  (void)registry::table_row(*resource, strategy, object, "Metadata", 0);
  std::string selector = "l100001";
  for (int i = 0; i < 500; ++i) selector += ",!m" + std::to_string(i);
  const store::EntryPtr entry = store::make_entry("/a/b", registry::encode(object).bytes, 1, 1, 1);
  (void)registry::Selection::parse(*resource, selector, "metadata.name!=x")
      ->matches(*entry, *registry::selectable_of(*resource, strategy, *entry));
}

Row kind_row(std::string_view name, Kind kind, std::string head, Element element, std::string tail) {
  return {name, [=](std::size_t bytes) {
            const std::string text = fill(bytes, head, element, tail);
            const auto object = registry::parse_json(text);
            COX_CHECK(object.ok());
            return Work{text.size(), [kind, value = *object] { check_object(kind, value); }};
          }};
}

std::string named(const std::string& rest, std::size_t i) {
  return "{\"name\":\"n" + number(i) + "\"" + rest + "}";
}

// Returns a function that adds a row for a pod with a long list between `head` and `tail`.
auto pod_adder(std::vector<Row>& rows) {
  return [&rows](std::string_view name, const std::string& head, Element element, const std::string& tail) {
    rows.push_back(kind_row(name, Kind{"", "v1", "pods"},
                            R"({"metadata":{"name":"p","namespace":"d"},)" + head, std::move(element),
                            tail + "}"));
  };
}

void add_containers_and_volumes(std::vector<Row>& rows) {
  const auto add = pod_adder(rows);
  const std::string container = R"("spec":{"containers":[{"name":"c","image":"i",)";
  add("pod: a path of slashes", R"("spec":{"volumes":[{"name":"v","hostPath":{"path":")",
      always(std::string(99, '/')), R"("}}]})");
  add("pod: empty containers", R"("spec":{"containers":[)", always("{}"), "]}");
  add(
      "pod: containers", R"("spec":{"containers":[)",
      [](std::size_t i) {
        return named(R"(,"image":"registry.example.com/a/b:1.2.3","args":["--verbose"])", i);
      },
      "]}");
  add(
      "pod: stop signals", R"("spec":{"containers":[)",
      [](std::size_t i) { return named(R"(,"image":"i","lifecycle":{"stopSignal":"SIGRTMAX-99"})", i); },
      "]}");
  add("pod: null containers", R"("spec":{"containers":[)", always("null"), "]}");
  add("pod: null arguments", container + R"("args":[)", always("null"), "]}]}");
  add("pod: empty volumes", R"("spec":{"volumes":[)", always("{}"), "]}");
  add(
      "pod: volumes", R"("spec":{"volumes":[)",
      [](std::size_t i) { return named(R"(,"configMap":{"name":"settings"})", i); }, "]}");
  add(
      "pod: ports", container + R"("ports":[)",
      [](std::size_t i) {
        return "{\"containerPort\":" + std::to_string(1 + i % 60'000) + ",\"hostPort\":1}";
      },
      "]}]}");
  add(
      "pod: one port on many host ports", container + R"("ports":[)",
      [](std::size_t i) {
        return R"({"containerPort":1,"hostPort":)" + std::to_string(1 + i % 60'000) + "}";
      },
      "]}]}");
  add(
      "pod: paths in a volume", R"("spec":{"volumes":[{"name":"v","configMap":{"name":"m","items":[)",
      [](std::size_t i) { return R"({"key":"some-key","path":"folder/)" + number(i) + "\"}"; }, "]}}]}");
  add(
      "pod: environment", container + R"("env":[)",
      [](std::size_t i) { return named(R"(,"value":"v")", i % 1000); }, "]}]}");
  add(
      "pod: variables from files", container + R"("env":[)",
      [](std::size_t i) { return named(R"(,"valueFrom":{"fileKeyRef":{"path":".."}})", i); }, "]}]}");
  add(
      "pod: mounts", container + R"("volumeMounts":[)",
      [](std::size_t i) { return named(",\"mountPath\":\"/" + number(i) + "\"", i); }, "]}]}");
  add(
      "pod: limits", container + R"("resources":{"limits":{)",
      [](std::size_t i) { return "\"example.com/r" + number(i) + "\":\"1\""; }, "}}}]}");
  add(
      "pod: long quantities", container + R"("resources":{"limits":{)",
      [](std::size_t i) { return "\"example.com/r" + number(i) + "\":\"" + std::string(500, '0') + "1\""; },
      "}}}]}");
  add(
      "pod: quantities that are none", container + R"("resources":{"limits":{)",
      [](std::size_t i) { return "\"example.com/r" + number(i) + "\":\"1x\""; }, "}}}]}");
}

void add_pods(std::vector<Row>& rows) {
  add_containers_and_volumes(rows);
  const auto add = pod_adder(rows);
  add(
      "pod: tolerations", R"("spec":{"tolerations":[)",
      [](std::size_t i) { return "{\"key\":\"k" + number(i) + "\",\"operator\":\"Exists\"}"; }, "]}");
  add(
      "pod: label keys that match and do not",
      R"("spec":{"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{},)"
      R"("topologyKey":"t","mismatchLabelKeys":["a"],"matchLabelKeys":[)",
      [](std::size_t i) { return "\"k" + number(i) + "\""; }, "]}]}}}");
  add(
      "pod: node affinity",
      R"("spec":{"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[{)"
      R"("matchExpressions":[)",
      [](std::size_t i) { return "{\"key\":\"k" + number(i) + "\",\"operator\":\"Exists\"}"; }, "]}]}}}}");
  add(
      "pod: spread constraints", R"("spec":{"topologySpreadConstraints":[)",
      [](std::size_t i) {
        return "{\"maxSkew\":1,\"whenUnsatisfiable\":\"DoNotSchedule\",\"topologyKey\":\"k" + number(i) +
               "\"}";
      },
      "]}");
  add(
      "pod: init containers that have ended",
      R"("spec":{"initContainers":[{"name":"a"}]},"status":{"initContainerStatuses":[)",
      [](std::size_t i) { return named(R"(,"state":{"terminated":{"exitCode":0}})", i); }, "]}");
  add(
      "pod: readiness gates", R"("spec":{"readinessGates":[)",
      [](std::size_t i) { return "{\"conditionType\":\"c" + number(i) + "\"}"; }, "]}");
  rows.push_back(kind_row(
      "pod: AppArmor annotations", {"", "v1", "pods"},
      R"({"spec":{"containers":[{"name":"a","image":"i"}]},"metadata":{"name":"x","namespace":"d","annotations":{)",
      [](std::size_t i) {
        return "\"container.apparmor.security.beta.kubernetes.io/c" + number(i) + "\":\"x\"";
      },
      "}}}"));
  rows.push_back(kind_row(
      "pod: one AppArmor annotation for many containers of one name", {"", "v1", "pods"},
      R"({"metadata":{"name":"x","namespace":"d","annotations":{"container.apparmor.security.beta.kubernetes.io/a":"localhost/)" +
          std::string(4'000, 'p') + R"("}},"spec":{"containers":[)",
      always(R"({"name":"a","image":"registry.example.com/team/image:1"})"), "]}}"));
}

void add_other_kinds(std::vector<Row>& rows) {
  const auto add = [&](std::string_view name, Kind kind, const std::string& head, Element element,
                       const std::string& tail) {
    rows.push_back(kind_row(name, std::move(kind), "{" + head, std::move(element), tail + "}"));
  };
  const auto member = [](std::size_t i) { return "\"l" + number(i) + "\":\"v\""; };
  const Kind maps{"", "v1", "configmaps"};
  add("labels", maps, R"("metadata":{"name":"x","namespace":"d","labels":{)", member, "}}");
  add("annotations", maps, R"("metadata":{"name":"x","namespace":"d","annotations":{)", member, "}}");
  add(
      "finalizers", maps, R"("metadata":{"name":"x","namespace":"d","finalizers":[)",
      [](std::size_t i) { return "\"f" + number(i) + "\""; }, "]}");
  add(
      "owner references", maps, R"("metadata":{"name":"x","namespace":"d","ownerReferences":[)",
      [](std::size_t i) { return named(R"(,"uid":"u","kind":"K","apiVersion":"v1")", i); }, "]}");
  add(
      "managed fields", maps, R"("metadata":{"name":"x","namespace":"d","managedFields":[)",
      [](std::size_t i) {
        return R"({"manager":"m)" + number(i) +
               R"(","fieldsType":"FieldsV1","fieldsV1":{"f:data":{"f:k":{}}}})";
      },
      "]}");
  add("ConfigMap", maps, R"("metadata":{"name":"x","namespace":"d"},"data":{)", member, "}");
  add(
      "ConfigMap: keys that collide in std::hash", maps,
      R"("metadata":{"name":"x","namespace":"d"},"data":{"a":""},"binaryData":{)",
      [](std::size_t i) { return "\"" + colliding_text(i) + "\":\"\""; }, "}");
  add(
      "ConfigMap: keys of the wrong form", maps, R"("metadata":{"name":"x","namespace":"d"},"data":{)",
      [](std::size_t i) { return "\"/" + number(i) + "\":\"v\""; }, "}");
  add("webhook: a path of slashes", {"admissionregistration.k8s.io", "v1", "validatingwebhookconfigurations"},
      R"("webhooks":[{"clientConfig":{"service":{"path":")", always(std::string(99, '/')), R"("}}}])");
  add("Secret: texts", {"", "v1", "secrets"}, R"("metadata":{"name":"x","namespace":"d"},"stringData":{)",
      member, "}");
  add(
      "Service: ports", {"", "v1", "services"},
      R"("metadata":{"name":"x","namespace":"d"},"spec":{"ports":[)",
      [](std::size_t i) { return named(",\"port\":" + std::to_string(1 + i % 60'000), i); }, "]}");
  add(
      "Service: node ports", {"", "v1", "services"},
      R"("metadata":{"name":"x","namespace":"d"},"spec":{"type":"LoadBalancer","externalTrafficPolicy":"Local","ports":[)",
      [](std::size_t i) { return "{\"port\":1,\"nodePort\":" + number(i) + "}"; }, "]}");
  add(
      "Endpoints: as many ports as addresses", {"", "v1", "endpoints"},
      R"("metadata":{"name":"x","namespace":"d"},"subsets":[{"addresses":[{"ip":"10.0.0.1"},{"ip":"10.0.0.2"}],"ports":[)",
      [](std::size_t i) { return named(",\"port\":80", i); }, "]}]");
  add(
      "EndpointSlice: ports", {"discovery.k8s.io", "v1", "endpointslices"},
      R"("metadata":{"name":"x","namespace":"d"},"addressType":"IPv4","endpoints":[],"ports":[)",
      [](std::size_t i) { return named(",\"port\":80", i); }, "]");
  add(
      "Node: taints", {"", "v1", "nodes"}, R"("metadata":{"name":"x"},"spec":{"taints":[)",
      [](std::size_t i) { return "{\"effect\":\"NoSchedule\",\"key\":\"k" + number(i) + "\"}"; }, "]}");
  add(
      "Node: addresses", {"", "v1", "nodes"}, R"("metadata":{"name":"x"},"status":{"addresses":[)",
      [](std::size_t i) { return "{\"type\":\"Hostname\",\"address\":\"k" + number(i) + "\"}"; }, "]}");
  add("Deployment: selector", {"apps", "v1", "deployments"},
      R"("metadata":{"name":"x","namespace":"d"},"spec":{"template":{"metadata":{"labels":{"a":"b"}}},"selector":{"matchLabels":{)",
      member, "}}}");
  add(
      "Deployment: values of a selector", {"apps", "v1", "deployments"},
      R"("metadata":{"name":"x","namespace":"d"},"spec":{"selector":{"matchExpressions":[{"key":"a","operator":"In","values":[)",
      [](std::size_t i) { return "\"v" + number(i) + "\""; }, "]}]}}");
}

// Lists in kinds whose rules compare their elements with each other, or with the elements of another list.
void add_newer_kinds(std::vector<Row>& rows) {
  const auto add = [&](std::string_view name, Kind kind, const std::string& head, Element element,
                       const std::string& tail) {
    rows.push_back(kind_row(name, std::move(kind), R"({"metadata":{"name":"x","namespace":"d"},)" + head,
                            std::move(element), tail + "}"));
  };
  const auto numbered = [](const std::string& before, const std::string& after) {
    return [=](std::size_t i) { return before + number(i) + after; };
  };
  add("StatefulSet: claims", {"apps", "v1", "statefulsets"}, R"("spec":{"volumeClaimTemplates":[)",
      numbered(R"({"metadata":{"name":"c)", "\"}}"), "]}");
  add("Job: pods that are not counted yet", {"batch", "v1", "jobs"},
      R"("status":{"uncountedTerminatedPods":{"succeeded":[)", numbered("\"u", "\""), "]}}");
  add(
      "Job: completed indexes", {"batch", "v1", "jobs"},
      R"("spec":{"completionMode":"Indexed","completions":100000000},"status":{"completedIndexes":")",
      [](std::size_t i) { return std::to_string(2 * i); }, "\"}");
  add("CertificateSigningRequest: signer", {"certificates.k8s.io", "v1", "certificatesigningrequests"},
      R"("spec":{"signerName":")", always("/"), R"("})");
  add("ResourceSlice: version of a device", {"resource.k8s.io", "v1", "resourceslices"},
      R"("spec":{"devices":[{"attributes":{"a":{"version":")", always("."), R"("}}}]})");
  add("CronJob: schedule", {"batch", "v1", "cronjobs"}, R"("spec":{"schedule":")", always("1"),
      R"( * * * *"})");
  add("CronJob: a schedule of many words", {"batch", "v1", "cronjobs"}, R"("spec":{"schedule":")",
      always("1 "), R"("})");
  add("HorizontalPodAutoscaler: metrics", {"autoscaling", "v2", "horizontalpodautoscalers"},
      R"("spec":{"metrics":[)",
      numbered(R"({"type":"Pods","pods":{"metric":{"name":"m)",
               R"("},"target":{"type":"AverageValue","averageValue":"1"}}})"),
      "]}");
  for (const char* element : {"{}", R"({\"type\":\"x\"})", R"({\"type\":\"x\",\"pods\":{}})"}) {
    rows.push_back(kind_row(
        "HorizontalPodAutoscaler: metrics in an annotation",
        {"autoscaling", "v1", "horizontalpodautoscalers"},
        R"({"metadata":{"name":"x","namespace":"d","annotations":{"autoscaling.alpha.kubernetes.io/metrics":"[)",
        always(element), R"(]"}}})"));
  }
  rows.push_back(kind_row(
      "HorizontalPodAutoscaler: behavior in an annotation", {"autoscaling", "v1", "horizontalpodautoscalers"},
      R"({"metadata":{"name":"x","namespace":"d","annotations":{"autoscaling.alpha.kubernetes.io/behavior":)"
      R"("{\"ScaleUp\":{\"Policies\":[)",
      always("{}"), R"(]}}"}}})"));
  add(
      "pod: pod-level limits", {"", "v1", "pods"},
      R"("spec":{"containers":[{"name":"a","image":"i"}],"resources":{"limits":{)",
      [](std::size_t i) { return "\"hugepages-" + number(i) + "\":\"0\""; }, "}}}");
  add("LimitRange: resources", {"", "v1", "limitranges"}, R"("spec":{"limits":[{"type":"Container","max":{)",
      numbered("\"example.com/r", "\":\"1\""), "}}]}");
  add("LimitRange: items for containers", {"", "v1", "limitranges"}, R"("spec":{"limits":[)",
      always(R"({"type":"Container","max":{"cpu":"1","memory":"1","ephemeral-storage":"1"}})"), "]}");
  add("ResourceQuota: resources", {"", "v1", "resourcequotas"}, R"("spec":{"hard":{)",
      numbered("\"example.com/r", "\":\"1\""), "}}");
  add("CSINode: drivers", {"storage.k8s.io", "v1", "csinodes"}, R"("spec":{"drivers":[)",
      numbered(R"({"nodeID":"n","name":"d)", "\"}"), "]}");
  add("Role: rules", {"rbac.authorization.k8s.io", "v1", "roles"}, R"("rules":[)",
      always(R"({"verbs":["get"],"apiGroups":[""],"resources":["pods"]})"), "]");
  add("RoleBinding: subjects", {"rbac.authorization.k8s.io", "v1", "rolebindings"}, R"("subjects":[)",
      numbered(R"({"kind":"User","name":"u)", "\"}"), "]");
  add("Ingress: paths", {"networking.k8s.io", "v1", "ingresses"}, R"("spec":{"rules":[{"http":{"paths":[)",
      numbered(R"({"pathType":"Exact","path":"/p)", "\"}"), "]}}]}");
  add("NetworkPolicy: ports", {"networking.k8s.io", "v1", "networkpolicies"},
      R"("spec":{"ingress":[{"ports":[)", always(R"({"port":80})"), "]}]}");
  add("FlowSchema: wrong verbs", {"flowcontrol.apiserver.k8s.io", "v1", "flowschemas"},
      R"("spec":{"rules":[{"resourceRules":[{"verbs":[)", numbered("\"v", "\""), "]}]}]}");
  add("ResourceSlice: devices", {"resource.k8s.io", "v1", "resourceslices"}, R"("spec":{"devices":[)",
      numbered(R"({"name":"d)", "\"}"), "]}");
  add("ValidatingWebhookConfiguration: resources",
      {"admissionregistration.k8s.io", "v1", "validatingwebhookconfigurations"},
      R"("webhooks":[{"rules":[{"resources":[)", numbered("\"r", "/*\""), "]}]}]");
}

// Adds rows for pages that a pod returns through the proxy subresource.
void add_pages(std::vector<Row>& rows) {
  const auto add = [&](std::string_view name, const std::string& head, const std::string& element) {
    rows.push_back(
        {name, [=](std::size_t bytes) {
           const std::string page = fill(bytes, head, always(element), "");
           return Work{page.size(), [page] { (void)registry::rewrite_page(page, {"", "", "/proxy"}); }};
         }});
  };
  add("page: links", "", "<a href=/>");
  add("page: attributes", "<a ", "b = ");
  add("page: ends of other elements in a script", "<script>", "</");
}

}  // namespace

std::vector<Row> rows() {
  std::vector<Row> all;
  add_parsers(all);
  add_texts(all);
  add_patches(all);
  add_yaml_answers(all);
  add_pods(all);
  add_other_kinds(all);
  add_newer_kinds(all);
  add_pages(all);
  add_whole_requests(all);
  add_expressions(all);
  add_daemons(all);
  return all;
}

}  // namespace coxswain::cost
