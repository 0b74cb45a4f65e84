#include "libs/registry/request/conversion.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "libs/registry/custom/conversion_review.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/read/list_writer.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/fairness.h"
#include "libs/registry/request/payer.h"

namespace coxswain::registry {
namespace {

// A long list is split into several reviews, which are sent one after the other.
constexpr std::size_t kReviewBytes = 512 * 1024;

// Upper bounds for the size of a JSON text after parsing.
struct ParsedSize {
  std::size_t values = 1, keys = 0;

  explicit ParsedSize(std::string_view text) {
    bool in_string = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
      const char c = text[i];
      if (c == '\\') ++i;
      if (c == '"') in_string = !in_string;
      if (in_string) continue;
      if (c == ',' || c == '[' || c == '{') ++values;
      if (c == ':') ++keys;
    }
  }
};

struct Conversion : std::enable_shared_from_this<Conversion> {
  CallPtr call;
  std::vector<store::EntryPtr> entries;
  EntriesDone done;
  std::size_t next = 0;
  std::size_t made_bytes = 0;

  // The state of the review in flight.
  std::string uid;
  std::vector<std::size_t> places;
  json::Array objects;
  Result<json::Value> answer = json::Value();
  std::shared_ptr<void> hold;

  const CustomKind& kind() const { return *custom_kind(*call->resource); }

  void ask() {
    places.clear();
    objects.clear();
    hold = nullptr;
    for (std::size_t bytes = 0; next < entries.size() && bytes < kReviewBytes; ++next) {
      if (entries[next] == nullptr || !needs_conversion(*call, *entries[next])) continue;
      api::ApiResult<json::Value> object = decode_stored(*entries[next]);
      if (!object.ok()) return done(object.error());
      bytes += entries[next]->value.size();
      places.push_back(next);
      objects.push_back(as_written(kind(), std::move(*object)));
    }
    if (objects.empty()) return done(std::move(entries));
    uid = make_uuid(call->core.random);
    send_conversion_review(*call, conversion_review(kind(), uid, objects), KeptOfReview::kObjects, hold,
                           [self = shared_from_this()](Result<json::Value> result) {
                             self->answer = std::move(result);
                             go_on_in_turn(self->call, [self] { self->take_answer(); });
                           });
  }

  void take_answer() {
    if (!answer.ok() && time_left_ms(*call).value_or(1) <= 0) return done(deadline_exceeded());
    const api::ApiResult<json::Array> converted = converted_objects(kind(), uid, objects, std::move(answer));
    if (!converted.ok()) return done(converted.error());
    for (std::size_t i = 0; i < places.size(); ++i) {
      store::EntryPtr& entry = entries[places[i]];
      const Encoded encoded = encode((*converted)[i]);
      made_bytes += encoded.bytes.size();
      entry = make_converted_entry(*entry, encoded.bytes, encoded.splice_at);
    }
    if (next < entries.size() && !call->exchange->hold_answer(made_bytes)) return done(no_room());
    ask();
  }
};

}  // namespace

bool needs_conversion(const Call& call, const store::Entry& entry) {
  const CustomKind* kind = custom_kind(*call.resource);
  return kind != nullptr && kind->needs_webhook(entry.value);
}

void convert_entries(const CallPtr& call, std::vector<store::EntryPtr> entries, EntriesDone done) {
  const auto conversion = std::make_shared<Conversion>();
  conversion->call = call;
  conversion->entries = std::move(entries);
  conversion->done = std::move(done);
  go_on_in_turn(call, [conversion] { conversion->ask(); });
}

json::Value as_written(const CustomKind& kind, json::Value stored) {
  const CustomKind* written = kind.definition.find_version(stored.get_string("apiVersion"));
  return written == nullptr ? std::move(stored) : written->served_with_defaults(std::move(stored));
}

void send_conversion_review(const Call& call, std::string review, KeptOfReview kept,
                            std::shared_ptr<void>& hold, std::function<void(Result<json::Value>)> done) {
  // If the conversion of one object always exceeded a limit, every list across all namespaces would fail. So
  // the limits allow any correct response, even though Go encodes `<` as six bytes. For the same reason, no
  // object is charged the whole memory budget of the user who reads it.
  constexpr std::size_t kMostCharged = 24 << 20;
  const ParsedSize size(review);
  const std::size_t max_answer_bytes = WebhookCall().max_answer_bytes + 6 * review.size();
  const std::size_t tree_bytes =
      review.size() + size.values * sizeof(json::Value) + size.keys * sizeof(std::string);
  constexpr int kConversionSeconds = 30;
  const int seconds = seconds_until_deadline(call, kConversionSeconds);
  // The parsed objects are in memory twice: in the request and in the response.
  const std::size_t parsed_bytes = kept == KeptOfReview::kText ? 0 : std::min(2 * tree_bytes, kMostCharged);
  const json::Value* config = custom_kind(*call.resource)->definition.webhook.find("clientConfig");
  call.core.webhooks.call(payer_of_call(call),
                          {.client_config = config == nullptr ? json::Value() : *config,
                           .body = std::move(review),
                           .timeout_seconds = seconds,
                           .is_hurried = seconds < kConversionSeconds,
                           .max_answer_bytes = max_answer_bytes,
                           .more_values = size.values,
                           .hold = &hold,
                           .parsed_bytes = parsed_bytes,
                           .kept = kept,
                           .name = "conversion/" + custom_kind(*call.resource)->definition.name},
                          std::move(done));
}

}  // namespace coxswain::registry
