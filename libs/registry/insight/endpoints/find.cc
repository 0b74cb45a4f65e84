// find: the objects of all kinds that contain a word, the best matches first.
#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/endpoint.h"
#include "libs/registry/insight/word_search.h"

namespace coxswain::registry::insight {
namespace {

struct FoundObject {
  int score;
  std::size_t name_bytes;  // among equal scores, short names come first: an owner before its dependents
  std::size_t order;
  const Kind* kind;
  store::EntryPtr entry;
};

class BestObjects {
 public:
  explicit BestObjects(std::size_t limit) : limit_(limit) {}
  void add(int score, const Kind& kind, std::size_t name_bytes, const store::EntryPtr& entry) {
    if (score < least_score_ || (score == least_score_ && name_bytes >= longest_name_)) {
      ++count_;
      return;
    }
    found_.push_back({score, name_bytes, count_++, &kind, entry});
    if (found_.size() > 2 * limit_ + 1'000) keep_best();
  }
  const std::vector<FoundObject>& keep_best() {
    const auto end = found_.begin() + static_cast<std::ptrdiff_t>(std::min(limit_, found_.size()));
    std::partial_sort(found_.begin(), end, found_.end(), [](const FoundObject& a, const FoundObject& b) {
      return std::tie(b.score, a.name_bytes, a.order) < std::tie(a.score, b.name_bytes, b.order);
    });
    found_.erase(end, found_.end());
    if (found_.size() == limit_ && limit_ != 0) {
      least_score_ = found_.back().score;
      longest_name_ = found_.back().name_bytes;
    }
    return found_;
  }
  std::size_t count() const { return count_; }

 private:
  const std::size_t limit_;
  std::size_t count_ = 0;
  int least_score_ = 0;  // these two describe the last object of a full list
  std::size_t longest_name_ = 0;
  std::vector<FoundObject> found_;
};

void search_kind(Reader& reader, const Kind& kind, const std::string& ns, const WordSearch& search,
                 BestObjects& best) {
  // To locate a word costs ten times as much as to notice it. After this many objects, only those with the
  // word as a whole value are examined, and after as many again only names are compared.
  constexpr std::size_t kMostExamined = 1'000;
  constexpr std::size_t kLargeObject = 8
                                       << 10;  // after smaller ones, the scan looks at the clock often enough
  const int divisor = name_of_kind(kind) == "events" ? 4 : 1;  // events only talk about other objects
  std::size_t examined = 0;
  reader.scan(kind, ns, [&](const Entries& entries) {
    for (std::size_t i = 0; i < entries.size(); ++i) {
      const store::Entry& entry = *entries[i];
      const std::string_view name = entry.key.substr(entry.key.rfind('/') + 1);
      const char* next = entries[std::min(i + 1, entries.size() - 1)]->value.data();
      int score = search.score_of_name(name);
      if (entry.value.size() > kLargeObject && reader.is_out_of_time()) return false;
      if (score == 0 && examined < 2 * kMostExamined &&
          search.may_be_in(entry.value, examined >= kMostExamined, next)) {
        if (++examined == kMostExamined) reader.note_cut();
        if (const auto matches = search.matches_in(entry.value); !matches.empty()) score = matches[0].score;
      }
      if (score != 0) best.add(score / divisor, kind, name.size(), entries[i]);
    }
    return true;
  });
}

api::ApiResult<json::Value> answer_find(const Request& request) {
  Reader& reader = request.reader;
  const std::string ns = request.query.text("namespace"), named = request.query.text("kinds");
  std::vector<const Kind*> kinds;
  for (const Kind* kind : reader.kinds()) {
    if (named.empty() && (ns.empty() || kind->resource->namespaced)) kinds.push_back(kind);
  }
  for (const std::string& name : named.empty() ? std::vector<std::string>() : split(named, ',')) {
    COX_ASSIGN_OR_RETURN(const Kind* kind, reader.kind_named(name));
    if (std::ranges::count(kinds, kind) == 0) kinds.push_back(kind);
  }
  // Each question to a webhook starts this function again, so they come before the search.
  for (const Kind* kind : kinds) reader.may("list", *kind, ns);
  const WordSearch search(request.query.text("q"));
  BestObjects best(static_cast<std::size_t>(request.query.number("limit")));
  for (const Kind* kind : kinds) search_kind(reader, *kind, ns, search, best);
  json::Array results;
  std::size_t bytes = 0;
  for (const FoundObject& found : best.keep_best()) {
    // A search that has used up its time still shows its best results.
    constexpr std::size_t kBytesWhenLate = 2 << 20;
    if (bytes > kBytesWhenLate && reader.is_out_of_time()) break;
    bytes += found.entry->value.size();
    json::Value& result = results.emplace_back(reference_to(*found.kind, *found.entry));
    result.set("score", found.score);
    json::Value& matches = result.set("matches", json::Value::array());
    for (const WordMatch& match : search.matches_in(found.entry->value))
      matches.push_back(
          json::Value::object({{"type", match.type}, {"field", match.field}, {"value", match.value}}));
  }
  if (results.size() < best.count()) reader.note_cut();
  return json::Value::object({{"results", std::move(results)}, {"found", best.count()}});
}

}  // namespace

Endpoint make_find() {
  return {
      .name = "find",
      .help = "Searches all objects for a word, and says where it matched. The best matches come first.",
      .parameters = {{.name = "q", .help = "The word; case does not matter.", .required = true, .most = 256},
                     text_parameter("namespace", "Searches only the objects in this namespace."),
                     text_parameter("kinds", "Searches only these kinds, separated by commas."),
                     number_parameter("limit", "How many objects to return.", 50, 1'000)},
      .answer = answer_find};
}

}  // namespace coxswain::registry::insight
