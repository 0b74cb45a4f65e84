// Reads the objects and events of a watch from the store, has them converted, and selects among them.
#include <algorithm>
#include <utility>

#include "libs/registry/read/recent_fields.h"
#include "libs/registry/read/watch.h"
#include "libs/registry/read/watch_router.h"
#include "libs/registry/request/conversion.h"
#include "libs/registry/request/priority.h"

namespace coxswain::registry {

// The router cannot know the labels that a conversion webhook returns. Hashing a long selector takes too
// long.
Result<std::unique_ptr<store::Watcher>> Watch::watch_after(store::Revision after) const {
  if (selection.everything() || !exact_key.empty() || converts || has_long_selector)
    return call->core.store.watch(prefix, after);
  return call->core.watch_router->watch(prefix, after, selection.sieve(*call->resource, *call->strategy));
}

bool Watch::has_watched_key(const store::Entry& entry) const {
  return exact_key.empty() || entry.key == exact_key;
}

// Recent objects carry their labels and fields as an attachment. Objects from the disk are parsed.
bool Watch::passes(const store::Entry& entry) {
  if (!has_watched_key(entry)) return false;
  if (selection.everything()) return true;
  if (selection.reads_custom_fields()) return selection.matches(entry, *custom_fields_of(entry));
  if (entry.attachment() == nullptr) count_parse_for_selector(entry);
  return selection.selects(*call->resource, *call->strategy, entry);
}

std::shared_ptr<const Selectable> Watch::custom_fields_of(const store::Entry& entry) {
  thread_local const auto recent = std::make_unique<RecentFields>();
  const CustomKind& kind = *custom_kind(*call->resource);
  if (RecentFields::Pointer known = recent->find(kind, entry)) return known;
  count_parse_for_selector(entry);
  auto fields = std::make_shared<const Selectable>(entry.value, read_fields(kind, *call->strategy, entry));
  recent->add(kind, entry, fields);
  return fields;
}

void Watch::count_parse_for_selector(const store::Entry& entry) {
  turn.add(entry.value.size());
  parsed_for_selector = true;
}

// Whether the client has received the object's state from before `event`.
bool Watch::passed_before(const store::Event& event) {
  if (event.previous == nullptr || !initial.has_shown(*event.previous, event.revision)) return false;
  return passes(selection.everything() ? *event.entry : *event.previous);  // both states have the same key
}

// Returns false if no entry needs the conversion webhook. Otherwise the watch pauses until `keep` has
// received the converted entries.
bool Watch::convert(std::vector<store::EntryPtr> entries,
                    std::function<void(Watch&, std::vector<store::EntryPtr>&)> keep) {
  const auto needs = [this](const store::EntryPtr& entry) {
    return entry != nullptr && needs_conversion(*call, *entry);
  };
  converting = std::any_of(entries.begin(), entries.end(), needs);
  if (!converting) return false;
  convert_entries(call, std::move(entries),
                  [weak = weak_from_this(), exchange = call->exchange,
                   keep](api::ApiResult<std::vector<store::EntryPtr>> converted) {
                    exchange->post(0, [weak, keep, converted]() mutable {
                      const std::shared_ptr<Watch> self = weak.lock();
                      if (self == nullptr || self->over) return;
                      if (!converted.ok()) return self->fail(converted.error());
                      keep(*self, *converted);
                      self->converting = false;
                      self->pump();
                    });
                  });
  return true;
}

// First drops the objects that the next pump() would not send, because they would be converted again.
bool Watch::convert_page(store::RangeResult& page) {
  ParsedInTurn next;
  while (parses && next.objects < page.entries.size() && !next.enough())
    next.add(page.entries[next.objects]->value.size());
  if (parses && next.objects < page.entries.size()) {
    page.entries.resize(next.objects);
    page.more = true;
  }
  return convert(page.entries, [page](Watch& self, std::vector<store::EntryPtr>& entries) {
    self.converted_page = page;
    self.converted_page->entries = std::move(entries);
  });
}

// Drops the events that the next pump() would not send, because they would be converted again. Custom objects
// never share a revision.
Result<void> Watch::shorten_to_one_turn(store::WatchBatch& batch) {
  ParsedInTurn next;
  std::size_t count = 0;
  for (; count < batch.events.size() && !next.enough(); ++count) {
    const store::Event& event = *batch.events[count];
    const std::size_t old_bytes = event.previous == nullptr ? 0 : event.previous->value.size();
    if (!selection.everything()) {
      next.add(event.entry->value.size());
      if (event.previous != nullptr) next.add(old_bytes);
    }
    if (!raw || call->output.drops_managers) next.add(std::max(event.entry->value.size(), old_bytes));
  }
  if (count == batch.events.size()) return {};
  batch.events.resize(count);
  batch.progress = batch.events.back()->revision;
  COX_ASSIGN_OR_RETURN(watcher, watch_after(batch.progress));
  return {};
}

bool Watch::convert_batch(const store::WatchBatch& batch) {
  std::vector<store::EntryPtr> both;  // each event's new state and, if needed, its previous state
  for (const std::shared_ptr<const store::Event>& event : batch.events) {
    both.push_back(event->entry);
    both.push_back(selection.everything() && !event->entry->value.empty() ? nullptr : event->previous);
  }
  return convert(std::move(both), [batch](Watch& self, std::vector<store::EntryPtr>& entries) {
    self.converted_batch = batch;
    for (std::size_t i = 0; i < batch.events.size(); ++i) {
      auto event = std::make_shared<store::Event>(*batch.events[i]);
      event->entry = entries[2 * i];
      if (entries[2 * i + 1] != nullptr) event->previous = entries[2 * i + 1];
      self.converted_batch->events[i] = std::move(event);
    }
  });
}

// Reads the next page of the objects that existed when the watch began.
Result<void> Watch::read_initial(std::vector<http::Chunk>& out) {
  store::RangeRequest range;
  range.prefix = prefix;
  range.after = initial.after();
  range.limit = parses || is_list_of_flood(*call) ? ParsedInTurn::kObjects : most_objects;
  // The watched object's key sorts first among the keys with this prefix.
  if (!exact_key.empty()) range.limit = 1;
  store::RangeResult page;
  if (converted_page) {
    page = *std::exchange(converted_page, std::nullopt);
  } else {
    COX_ASSIGN_OR_RETURN(page, call->core.store.range(range));
    if (converts && convert_page(page)) return {};
  }
  for (const store::EntryPtr& entry : page.entries) {
    if (turn.enough()) return {};
    if (initial.shows(*entry) && passes(*entry)) frame("ADDED", entry, out);
    initial.read(entry->key, page.revision);
    looked_at(*entry);
  }
  if (!page.more || !exact_key.empty()) initial.end(page.revision);
  return {};
}

// Returns false if there are no more events. Events that arrive while these are sent wait for the next
// pump(), so that they do not cost an extra write.
Result<bool> Watch::read_events(std::vector<http::Chunk>& out) {
  store::WatchBatch batch;
  if (converted_batch) {
    batch = *std::exchange(converted_batch, std::nullopt);
  } else {
    COX_ASSIGN_OR_RETURN(batch, watcher->poll(parses ? ParsedInTurn::kObjects : most_objects));
    if (converts) COX_RETURN_IF_ERROR(shorten_to_one_turn(batch));
    if (converts && convert_batch(batch)) return true;
  }
  store::Revision last = revision;
  out.reserve(batch.events.size() * (call->output.drops_managers ? 4 : 3));
  for (const std::shared_ptr<const store::Event>& event : batch.events) {
    if (event->revision < allowed_since && has_watched_key(*event->entry)) {
      finish();
      return true;  // an ended watch must not wait for events
    }
    if (turn.enough() && event->revision != last) {
      // The remaining events are read again in the next pump(), so that they take no memory meanwhile.
      revision = last;
      parses = true;
      COX_ASSIGN_OR_RETURN(watcher, watch_after(last));
      return true;
    }
    if (event->revision != std::exchange(repeats, 0)) frame_event(*event, out);
    looked_at(*event->entry);
    last = event->revision;
  }
  parses = !(raw || cuts) || turn.enough() || (encoder && turn.objects > 0);
  revision = std::max(revision, batch.progress);
  initial.caught_up(revision);
  return !batch.events.empty() && batch.progress < call->core.store.revision();
}

void Watch::looked_at(const store::Entry& entry) {
  ++looked_objects;
  looked_bytes += entry.value.size();
}

}  // namespace coxswain::registry
