// Writes the events of a watch as JSON, protobuf or YAML, with whole objects, their metadata, or Tables.
#include <utility>

#include "libs/api/yaml/yaml.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/read/encoded_events.h"
#include "libs/registry/read/watch.h"
#include "libs/registry/request/shown_object.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kLargeText = 16 * 1024;  // copying or searching a larger text counts as parsing
constexpr std::string_view kSuffix = "}\n";

}  // namespace

json::Value Watch::shaped(json::Value object) {
  if (call->output.shape == Output::Shape::kPartial) return partial_metadata(object, call->output.is_beta);
  if (!table) return object;
  json::Value result = table_head(*call->resource, object.get_string_path({"metadata", "resourceVersion"}),
                                  call->output.is_beta);
  // Only the first event of a watch has the column definitions.
  if (!first_row) result.set("columnDefinitions", nullptr);
  first_row = false;
  result["rows"].push_back(table_row(*call->resource, *call->strategy, object,
                                     call->request().query_value("includeObject"), call->core.clock.unix_ms(),
                                     call->output.is_beta));
  return result;
}

bool Watch::sends_as_stored(const store::Entry& entry) const {
  return raw && is_served_as_stored(*call->resource, *call->strategy, entry);
}

void Watch::frame(std::string_view type, const store::EntryPtr& entry, std::vector<http::Chunk>& out) {
  ++framed;
  if (cuts) return frame_metadata(type, entry->value, out);
  if (!sends_as_stored(*entry)) return frame_stored(type, *entry, entry->value, out);
  if (encoder) return frame_shared(type, entry, out);
  frame_json(type, {entry, entry->value}, out);
}

void Watch::count_search(std::size_t bytes) {
  if (bytes <= kLargeText) return;
  turn.add(bytes);
  searched_large_text = true;
}

void Watch::frame_json(std::string_view type, http::Chunk text, std::vector<http::Chunk>& out) {
  out.push_back(http::Chunk::literal(event_prefix(type)));
  const std::size_t dropped = append_shown(call->output, std::move(text), 0, out).dropped_bytes;
  count_search(dropped);
  out.push_back(http::Chunk::literal(kSuffix));
}

void Watch::frame_shared(std::string_view type, const store::EntryPtr& entry, std::vector<http::Chunk>& out) {
  thread_local std::unique_ptr<EncodedEvents> by_form[2];
  std::unique_ptr<EncodedEvents>& recent = by_form[call->output.drops_managers];
  if (recent == nullptr) recent = std::make_unique<EncodedEvents>();
  if (const http::Chunk* known = recent->find(type, entry)) return out.push_back(*known);
  frame_protobuf(type, entry->value, out);
  recent->add(type, entry, out.back());
}

void Watch::frame_protobuf(std::string_view type, std::string_view text, std::vector<http::Chunk>& out) {
  turn.add(text.size());
  std::string buffer;
  out.push_back(http::Chunk::of(encoder->event(type, shown_text(call->output, text, buffer))));
}

void Watch::frame_metadata(std::string_view type, std::string_view stored, std::vector<http::Chunk>& out) {
  std::string text = partial_metadata_text(stored);
  if (encoder) return frame_protobuf(type, text, out);
  count_search(text.size());
  frame_json(type, http::Chunk::of(std::move(text)), out);
}

// An unreadable object is sent as an ERROR event: the watch goes on for the other objects.
void Watch::frame_stored(std::string_view type, const store::Entry& entry, std::string_view text,
                         std::vector<http::Chunk>& out) {
  turn.add(text.size());
  api::ApiResult<json::Value> object = decode_shown(call->output, text);
  if (!object.ok()) return frame_object("ERROR", object.error().to_json(), out);
  frame_object(type, shaped(served_form(*call->resource, *call->strategy, entry, std::move(*object))), out);
}

void Watch::frame_object(std::string_view type, json::Value object, std::vector<http::Chunk>& out) {
  if (encoder) {
    const api::protobuf::Encoder own = type == "ERROR" ? api::protobuf::Encoder("v1", "Status") : *encoder;
    return out.push_back(http::Chunk::of(own.event(type, json::write(object))));
  }
  if (yaml) {
    json::Value event = json::Value::object({{"type", std::string(type)}});
    event.set("object", std::move(object));  // an initializer list would copy the object
    out.push_back(http::Chunk::of("---\n" + yaml::write(event)));
    return;
  }
  out.push_back(
      http::Chunk::of(std::string(event_prefix(type)) + json::write(object) + std::string(kSuffix)));
}

// Sends DELETED for an object that was deleted or no longer matches the selector. The event has the
// previous state of the object, with the revision `at`.
void Watch::frame_gone(const store::Entry& before, store::Revision at, std::vector<http::Chunk>& out) {
  ++framed;
  if (cuts) return frame_metadata("DELETED", with_revision(before, at), out);
  if (!sends_as_stored(before)) return frame_stored("DELETED", before, with_revision(before, at), out);
  if (encoder) return frame_protobuf("DELETED", with_revision(before, at), out);
  frame_json("DELETED", http::Chunk::of(with_revision(before, at)), out);
}

void Watch::frame_event(const store::Event& event, std::vector<http::Chunk>& out) {
  if (event.type == store::Event::Type::kDelete) {
    if (!passed_before(event)) return;
    if (!event.entry->value.empty()) return frame("DELETED", event.entry, out);
    return frame_gone(*event.previous, event.revision, out);
  }
  const bool now = passes(*event.entry);
  const bool before = passed_before(event);
  if (now) return frame(before ? "MODIFIED" : "ADDED", event.entry, out);
  if (before) frame_gone(*event.previous, event.revision, out);
}

void Watch::bookmark(bool initial_end, std::vector<http::Chunk>& out) {
  json::Value metadata =
      json::Value::object({{"resourceVersion", std::to_string(revision)}, {"creationTimestamp", nullptr}});
  if (initial_end) {
    metadata.set("annotations", json::Value::object({{"k8s.io/initial-events-end", "true"}}));
  }
  json::Value object = json::Value::object({{"kind", call->resource->kind},
                                            {"apiVersion", api_version(*call->resource)},
                                            {"metadata", std::move(metadata)}});
  if (table) {
    json::Value head = table_head(*call->resource, std::to_string(revision), call->output.is_beta);
    head.set(
        "rows",
        json::Value::array({json::Value::object(
            {{"cells", json::Value::array()}, {"object", partial_metadata(object, call->output.is_beta)}})}));
    object = std::move(head);
  } else if (call->output.shape == Output::Shape::kPartial) {
    object = partial_metadata(object, call->output.is_beta);
  }
  bookmarked = revision;
  frame_object("BOOKMARK", std::move(object), out);
}

}  // namespace coxswain::registry
