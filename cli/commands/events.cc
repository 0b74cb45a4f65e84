#include <algorithm>
#include <cstdio>

#include "cli/json_text.h"
#include "cli/output.h"
#include "cli/past_versions.h"
#include "cli/printer.h"
#include "cli/selection.h"
#include "libs/api/meta/human_duration.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct EventsOptions {
  std::vector<std::string> target, types;
  std::string subject, since;
  Selection selection;
  OutputOptions output;
  std::int64_t limit = 0;
  bool watch = false;

  bool shows(const std::string& type) const {
    return types.empty() ||
           std::ranges::any_of(types, [&](const std::string& one) { return iequals(one, type); });
  }
};

std::int64_t event_time_ms(const std::string& text) {
  std::int64_t unix_ms = 0;
  return parse_rfc3339(text, &unix_ms) ? unix_ms : 0;
}

std::int64_t last_seen_ms(const json::Value& event) {
  if (const json::Value* series = json::object_at(event, "series"))
    return event_time_ms(series->get_string("lastObservedTime"));
  return event_time_ms(event.get_string("lastTimestamp", event.get_string("eventTime")));
}

std::vector<std::string> event_row(const json::Value& event) {
  const auto age = [](std::int64_t unix_ms) {
    return unix_ms == 0 ? "<unknown>" : api::human_duration(system_clock().unix_ms() - unix_ms);
  };
  std::string seen = age(event_time_ms(event.get_string("eventTime", event.get_string("firstTimestamp"))));
  const json::Value* series = json::object_at(event, "series");
  if (const std::int64_t count = (series != nullptr ? *series : event).get_int("count");
      series != nullptr || count > 1)
    seen = age(last_seen_ms(event)) + " (x" + std::to_string(count) + " over " + seen + ")";
  return {event.get_string_path({"metadata", "namespace"}),
          seen,
          event.get_string("type"),
          event.get_string("reason"),
          event.get_string_path({"involvedObject", "kind"}) + "/" +
              event.get_string_path({"involvedObject", "name"}),
          std::string(trim(event.get_string("message")))};
}

// kubectl prints these fields even if the server has left them out.
void add_empty_fields(json::Value& event) {
  static const json::Value kEmpty =
      *json::parse(R"({"eventTime": null, "firstTimestamp": null, "lastTimestamp": null,
    "reportingComponent": "", "reportingInstance": "", "source": {}})");
  for (const auto& [key, value] : kEmpty.as_object()) {
    if (event.find(key) == nullptr) event.set(key, value);
  }
}

class EventPrinter {
 public:
  EventPrinter(const EventsOptions& options, Output output, bool with_namespace)
      : options_(options), output_(std::move(output)), with_namespace_(with_namespace) {}

  Result<void> print(std::vector<json::Value> events) {
    if (output_.is_for_people()) {
      std::vector<std::vector<std::string>> rows;
      if (!options_.output.no_headers && widths_.empty())
        rows.push_back({"NAMESPACE", "LAST SEEN", "TYPE", "REASON", "OBJECT", "MESSAGE"});
      for (const json::Value& event : events) rows.push_back(event_row(event));
      for (std::vector<std::string>& row : rows)
        row.erase(row.begin(), row.begin() + (with_namespace_ ? 0 : 1));
      say(align(rows, widths_));
      return {};
    }
    for (json::Value& event : events) add_empty_fields(event);
    const std::string& format = options_.output.format;
    if (options_.watch) return output_.print(std::move(events[0]));
    if (format == "name" || format.starts_with("custom-columns"))
      return output_.print_list(std::move(events));
    for (json::Value& event : events) {
      json::Value* metadata = event.find("metadata");
      if (metadata != nullptr && !options_.output.show_managed_fields) metadata->erase("managedFields");
    }
    json::Value list = json::Value::object(
        {{"kind", "EventList"}, {"apiVersion", "v1"}, {"metadata", json::Value::object()}});
    list.set("items", std::move(events));
    return output_.print(std::move(list));
  }

 private:
  const EventsOptions& options_;
  Output output_;
  const bool with_namespace_;
  std::vector<std::size_t> widths_;
};

int watch_events(const Session& session, const ObjectReference& all, const EventsOptions& options,
                 EventPrinter& printer, bool has_timeout) {
  Result<void> printed;
  const auto on_line = [&](std::string_view line) {
    const json::Value change = json::parse(line).value_or(json::Value());
    const json::Value* event = json::object_at(change, "object");
    const std::string type = event == nullptr ? "" : change.get_string("type");
    if (type == "ERROR")
      printed = make_error(ErrorCode::kUnavailable, "the watch has ended: " + event->get_string("message"));
    if ((type == "ADDED" || type == "MODIFIED") && options.shows(event->get_string("type")))
      printed = printer.print(std::vector<json::Value>(1, *event));
    std::fflush(stdout);
    return printed.ok();
  };
  const std::string query =
      client::make_query({{"fieldSelector", options.selection.field_selector}, {"watch", "true"}});
  const auto done = session.api->stream_lines(all.kind->info().path(all.ns) + query, {}, 0, on_line, {});
  if (!printed.ok()) return fail(printed.error());
  return done.ok() || (done.error().code == 504 && has_timeout) ? 0 : fail(done.error());
}

int list_events(const GlobalOptions& global, EventsOptions& options) {
  Result<Output> output = Output::make(options.output);
  if (!output.ok()) return fail(output.error());
  const std::optional<ObjectSession> session = connect_and_discover(global);
  if (!session) return 1;
  if (!options.subject.empty()) {
    if (std::ranges::count(options.subject, '/') != 1)
      return fail_usage("--for must be in resource/name form");
    const auto subjects = parse_targets(session->discovery, session->ns, {options.subject});
    if (!subjects.ok()) return fail(subjects.error());
    const ObjectReference& subject = subjects->at(0);
    options.selection.field_selector = "involvedObject.kind=" + subject.kind->kind +
                                       ",involvedObject.apiVersion=" + subject.kind->info().api_version() +
                                       ",involvedObject.name=" + subject.name;
  }
  const ObjectReference all{session->discovery.find_kind("v1", "Event"),
                            global.all_namespaces ? "" : session->ns};
  if (all.kind == nullptr)
    return fail_usage("the server has no Events: check it with `coxctl api-resources`");
  EventPrinter printer(options, *std::move(output), global.all_namespaces);
  if (options.watch) return watch_events(*session, all, options, printer, !global.request_timeout.empty());
  std::vector<json::Value> events;
  const auto listed = list_chunks(*session->api, all, options.selection, [&](json::Value chunk) {
    for (json::Value& event : items_of(*all.kind, std::move(chunk))) {
      if (options.shows(event.get_string("type"))) events.push_back(std::move(event));
    }
  });
  if (!listed.ok()) return fail(listed.error());
  if (events.empty()) {
    complain(global.all_namespaces ? "No events found.\n"
                                   : "No events found in " + session->ns + " namespace.\n");
    return 0;
  }
  std::ranges::stable_sort(events, {}, last_seen_ms);
  const Result<void> printed = printer.print(std::move(events));
  return printed.ok() ? 0 : fail(printed.error());
}

void print_timeline(const json::Array& items, const EventsOptions& options, bool with_namespace) {
  std::vector<std::vector<std::string>> rows;
  if (!options.output.no_headers) rows.push_back({"TIME", "TYPE", "OBJECT", "FROM", "MESSAGE"});
  if (with_namespace && !rows.empty()) rows[0].insert(rows[0].begin(), "NAMESPACE");
  for (auto item = items.rbegin(); item != items.rend(); ++item) {
    const json::Value* object = item->find("object");
    const std::string label = object == nullptr ? "" : label_of_reference(*object);
    const std::int64_t count = item->get_int("count");
    if (item->get_string("type") == "event")
      rows.push_back({time_of_change(*item), item->get_string("eventType"), label, item->get_string("source"),
                      item->get_string("reason") +
                          (count > 1 ? " (x" + std::to_string(count) + "): " : ": ") +
                          std::string(trim(item->get_string("message")))});
    else
      rows.push_back({time_of_change(*item), "Change", label, user_of_change(*item),
                      join(lines_of_change(*item), "; ")});
    if (with_namespace)
      rows.back().insert(rows.back().begin(), item->get_string_path({"object", "namespace"}));
  }
  say(align(rows));
}

int show_timeline(const GlobalOptions& global, const EventsOptions& options) {
  const Result<PastTarget> target = parse_past_target(options.target);
  if (!target.ok() || target->name.empty() != options.target.empty() || !target->at.empty())
    return fail_usage("name one object or none, for example: coxctl events deployment/web --since 2d");
  const std::string& format = options.output.format;
  if (global.all_namespaces && !target->name.empty())
    return fail_usage("-A cannot be combined with an object");
  if (options.watch || !options.subject.empty() || !options.types.empty() ||
      !options.output.template_text.empty() || (!format.empty() && format != "json"))
    return fail_usage(
        "a timeline takes only --since, --limit, -A, --no-headers and -o json. For the other flags, use "
        "--for TYPE/NAME");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  InsightQuery query = global.all_namespaces ? InsightQuery() : query_of_target(*session, *target);
  query.emplace_back("since", options.since);
  query.emplace_back("limit", options.limit == 0 ? "" : std::to_string(options.limit));
  const auto answer = ask_insight(*session, "timeline", query);
  if (!answer.ok()) return fail(answer.error());
  if (format == "json") return put(pretty_json(*answer) + "\n"), 0;
  if (json::list_at(*answer, "items").empty())
    complain(target->name.empty()
                 ? "No events were recorded in that time: raise --since.\n"
                 : "Nothing has happened to this object in that time: check its name, or raise --since.\n");
  else
    print_timeline(json::list_at(*answer, "items"), options, global.all_namespaces);
  std::fflush(stdout);
  print_history_notes(*answer);
  print_insight_notes(*answer, "Lower --since.");
  if (answer->get_int("next") > 0 && !answer->get_bool("cut")) complain("For older items, raise --limit.\n");
  return 0;
}

int run_events(const GlobalOptions& global, EventsOptions& options) {
  if (!options.types.empty()) options.types = split(join(options.types, ","), ',');
  for (const std::string& type : options.types) {
    if (!iequals(type, "Normal") && !iequals(type, "Warning"))
      return fail_usage("valid --types are Normal or Warning");
  }
  const bool is_timeline = !options.target.empty() || !options.since.empty() || options.limit != 0;
  return is_timeline ? show_timeline(global, options) : list_events(global, options);
}

}  // namespace

Command events_command() {
  auto o = std::make_shared<EventsOptions>();
  return {
      .name = "events",
      .summary = "List events, or show the timeline of an object and its dependents",
      .examples =
          "Examples:\n  coxctl events --types=Warning -A\n  coxctl events --for pod/web-abc12 --watch\n"
          "  coxctl events deployment/web --since 2d\n\n"
          "A timeline needs a Coxswain cluster. It also has changes, expired events and deleted pods.",
      .arguments = joined(
          {{{"target", &o->target, "TYPE/NAME: show the timeline of this object", {.offer = Offer::kObjects}},
            {"--for", &o->subject, "List only the events about this TYPE/NAME"},
            {"--types", &o->types, "List only these types: Normal, Warning", {.one_value = true}},
            {"-w,--watch", &o->watch, "Keep running and show new events"},
            {"--no-headers", &o->output.no_headers, "Leave out the line with the names of the columns"},
            {"--since", &o->since, "The beginning of a timeline: an age or a time (default: 1d)"},
            {"--limit", &o->limit, "The number of items in a timeline (default: 200)", {.positive = true}}},
           selection_arguments(o->selection, kChunkFlag),
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_events(global, *o); },
      .all_namespaces = true};
}

}  // namespace coxswain::cli
