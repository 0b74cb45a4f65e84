#include "cli/ui/feed.h"

#include <sys/eventfd.h>

#include <algorithm>
#include <map>
#include <thread>

#include "cli/connection/config_disk.h"
#include "cli/deletion_preview.h"
#include "cli/discovery.h"
#include "cli/insight.h"
#include "cli/log_sources.h"
#include "cli/printer.h"
#include "cli/streams/failure.h"
#include "cli/streams/log_plan.h"
#include "cli/terminal.h"
#include "cli/ui/child.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/http/async_client.h"

namespace coxswain::cli::ui {
namespace {

constexpr std::int64_t kPollMs = 1'000, kLongestRetryMs = 4'000;
constexpr std::size_t kMostLetters = 8, kMostListedRows = 200'000;
constexpr const char* kAcceptTable = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

Result<ServedKind> kind_named(const Session& session, const std::string& word) {
  const Discovery discovery = Discovery::on_demand(session.api);
  if (const ServedKind* kind = discovery.find(word)) return *kind;
  COX_RETURN_IF_ERROR(discovery.loaded());
  const auto targets = parse_targets(discovery, "", {word});  // its error suggests a similar kind
  return streams::refusal(targets.ok() ? "name one kind, such as pods" : targets.error().message);
}

std::string type_of(const ServedKind& kind) {
  return kind.plural + (kind.group.empty() ? "" : "." + kind.group);
}

Result<Table> table_of_contexts(const GlobalOptions& global) {
  COX_ASSIGN_OR_RETURN(const ConfigFiles config, read_config_files(global.kubeconfig));
  Table table{.type = "contexts",
              .columns = {{"Name"}, {"Cluster"}, {"User"}, {"Namespace"}, {"Protection"}}};
  for (const std::string& name : config.names(kContextSection)) {
    const json::Value& context = *config.find(kContextSection, name);
    Row& row = table.rows.emplace_back(Row{{.name = name}, {name + (name == global.context ? " (*)" : "")}});
    for (const char* field : {"cluster", "user", "namespace"}) row.cells.push_back(context.get_string(field));
    row.cells.emplace_back(protection_name(protection_of(context)));
    for (std::string& cell : row.cells) cell = printable_line(cell);
  }
  return table;
}

Result<std::string> delete_object(const GlobalOptions& global, const Subject& subject) {
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  COX_ASSIGN_OR_RETURN(const ServedKind kind, kind_named(session, subject.type));
  if (!is_object_name(subject.name) || (kind.namespaced && !is_object_name(subject.ns)))
    return streams::refusal("Nothing was deleted: the server has sent an invalid name for this row.");
  // The UID protects a new object of the same name, which the user has not seen.
  const auto removed =
      session.api->remove_json(kind.info(), subject.ns, subject.name,
                               {.propagation_policy = "Background", .precondition_uid = subject.uid});
  if (!removed.ok()) return streams::refusal(streams::server_error(removed.error()).message);
  return "Deleted " + subject.label() + ".";
}

Result<std::string> output_of(const GlobalOptions& global, const std::vector<std::string>& words) {
  std::string said;
  const auto keep = [&](std::string_view bytes) { said += bytes.substr(0, 2000 - said.size()); };
  COX_ASSIGN_OR_RETURN(const int code, run_captured(global, words, keep));
  said = join(split(trim(said), '\n'), " ");
  if (code == 0) return said;
  return streams::refusal(said.empty() ? "coxctl " + words[0] + " ended with " + std::to_string(code) : said);
}

}  // namespace

Mailbox::Mailbox() : event_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

void Mailbox::post(Letter letter, std::stop_token stop) {
  std::unique_lock lock(mutex_);
  if (!emptied_.wait(lock, stop, [this] { return letters_.size() < kMostLetters; })) return;
  letters_.emplace_back(std::move(letter), std::move(stop));
  ::eventfd_write(event_.get(), 1);
}

void Mailbox::deliver(State& state) {
  std::unique_lock lock(mutex_);
  eventfd_t ignored;
  ::eventfd_read(event_.get(), &ignored);
  const auto letters = std::exchange(letters_, {});
  lock.unlock();
  emptied_.notify_all();
  for (const auto& [letter, stop] : letters) {
    if (!stop.stop_requested()) letter(state);
  }
}

void Workers::start(std::function<void()> work) {
  are_busy();
  running_.push_back(std::async(std::launch::async, std::move(work)));
}

bool Workers::are_busy() {
  std::erase_if(running_, [](const std::future<void>& work) {
    return work.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
  });
  return !running_.empty();
}

class Feed::Loader {
 public:
  Loader(Link link, Source wanted, Window window)
      : source(std::move(wanted)), link_(std::move(link)), window_(std::move(window)) {}

  void run() {
    for (std::int64_t retry_ms = kPollMs; !stop.stop_requested();) {
      const Result<void> loaded = load();
      if (loaded.ok()) return;
      if (shown_) retry_ms = kPollMs;
      shown_.reset();
      const std::string message(trim(loaded.error().message));
      const bool is_final = loaded.error().code == ErrorCode::kInvalidArgument;
      send({.problem = join(split(message, '\n'), " ") + (is_final ? "" : " (trying again)")});
      if (is_final) return;
      pause(std::exchange(retry_ms, std::min(2 * retry_ms, kLongestRetryMs)));
    }
  }

  void show(const Window& window) {
    const std::lock_guard lock(mutex_);
    if (window == window_) return;
    window_ = window;
    is_woken_ = true;
    woken_.notify_one();
  }

  const Source source;
  std::stop_source stop;

 private:
  // Returns when nothing is left to do, or after an error.
  Result<void> load() {
    if (source.view == View::kObjects) return load_objects();
    if (source.view == View::kYaml || source.view == View::kContainers) return load_object();
    if (source.view == View::kReport || source.view == View::kLogs) return load_output();
    if (source.view == View::kHelp) return {};
    COX_ASSIGN_OR_RETURN(const Table all,
                         source.view == View::kFind ? find() : table_of_contexts(link_.global));
    do send_window_of(all);
    while (pause(3'600'000));
    return {};
  }

  // Returns early if the window changes. Returns false if the page is closed.
  bool pause(std::int64_t ms) {
    std::unique_lock lock(mutex_);
    woken_.wait_for(lock, stop.get_token(), std::chrono::milliseconds(ms), [this] { return is_woken_; });
    is_woken_ = false;
    return !stop.stop_requested();
  }

  Window window() {
    const std::lock_guard lock(mutex_);
    return window_;
  }

  void send(Data data) {
    link_.mailbox->post([data = std::move(data)](State& state) mutable { receive(state, std::move(data)); },
                        stop.get_token());
  }

  void send_table(Table table) {
    if (shown_ == table) return;
    shown_ = table;
    send({.table = std::move(table)});
  }

  void send_window_of(const Table& all) {
    std::vector<const Row*> rows;
    for (const Row& row : all.rows) rows.push_back(&row);
    send_table(select_window(all, rows, window()));
  }

  // Unlike ApiClient::raw(), this ends as soon as the page is closed.
  api::ApiResult<json::Value> get(std::string target, const char* accept = "application/json") {
    const http::ClientRequest request{.target = std::move(target),
                                      .headers = {{"Accept", accept}},
                                      .timeout_ms = link_.global.request_timeout.empty() ? 15'000 : 0,
                                      .max_body_bytes = 64 << 20};
    const auto response = link_.session.api->transport()->send(request, stop.get_token());
    if (!response.ok())
      return api::Status(503, "ServiceUnavailable", "No answer from the server: " + response.error().message);
    if (response->status != 200) return status_of(*response);
    Result<json::Value> answer = json::parse(response->body);
    if (answer.ok() && answer->is_object()) return *std::move(answer);
    return api::Status(406, "NotAcceptable", "The answer of the server is not a JSON object");
  }

  static Error problem_of(const api::Status& status) { return {ErrorCode::kUnavailable, status.message}; }

  Result<json::Value> get_subject(const ServedKind& kind) {
    api::ApiResult<json::Value> object = get(kind.info().path(source.subject.ns, source.subject.name));
    if (!object.ok()) return problem_of(object.error());
    return *std::move(object);
  }

  Result<Table> find() {
    const auto answer = ask_insight(link_.session, "find", {{"q", source.word}, {"limit", "500"}});
    if (answer.ok()) return table_of_find(*answer);
    const bool is_refused = answer.error().code >= 400 && answer.error().code < 429;
    return is_refused ? streams::refusal(answer.error().message) : problem_of(answer.error());
  }

  Result<void> load_object() {
    COX_ASSIGN_OR_RETURN(const ServedKind kind, kind_named(link_.session, source.subject.type));
    std::string shown;
    do {
      COX_ASSIGN_OR_RETURN(json::Value object, get_subject(kind));
      if (source.view == View::kContainers) {
        send_window_of(table_of_containers(object));
        continue;
      }
      const std::string yaml = yaml_of(std::move(object), type_of(kind) == "secrets", source.reveal);
      if (std::exchange(shown, yaml) == yaml) continue;
      Data data{.replaces_lines = true};
      for (const std::string& line : split(trim(yaml), '\n')) data.lines.push_back(clean_line(line));
      send(std::move(data));
    } while (pause(kPollMs));
    return {};
  }

  Result<void> load_output() {
    streams::LogLines splitter;
    Data data{.replaces_lines = true};
    const auto add = [&](std::string_view line) { data.lines.push_back(clean_line(line)); };
    const auto take = [&](std::string_view bytes) {
      splitter.feed(bytes, add);
      if (!data.lines.empty()) send(std::exchange(data, {}));
    };
    COX_ASSIGN_OR_RETURN(const int code,
                         run_captured(link_.global, command_of(source), take, stop.get_token()));
    splitter.finish(add);
    send(std::move(data));
    if (code != 0) return streams::refusal("The command has failed. Ctrl-R runs it again.");
    return {};
  }

  Result<void> load_objects() {
    COX_ASSIGN_OR_RETURN(const ServedKind kind, kind_named(link_.session, source.word));
    std::string labels = source.labels;
    if (!source.subject.name.empty()) {
      COX_ASSIGN_OR_RETURN(const ServedKind owner_kind, kind_named(link_.session, source.subject.type));
      COX_ASSIGN_OR_RETURN(const json::Value owner, get_subject(owner_kind));
      COX_ASSIGN_OR_RETURN(const std::string selector, pod_selector_of(owner));
      labels += (labels.empty() || selector.empty() ? "" : ",") + selector;
    }
    while (true) {
      const Window wanted = window();
      const std::int64_t began_ms = system_clock().now_ms();
      const auto answer =
          get("/insight/v1/view" +
              client::make_query({{"kind", type_of(kind)},
                                  {"namespace", kind.namespaced ? source.ns : ""},
                                  {"labelSelector", labels},
                                  {"fieldSelector", source.fields},
                                  {"q", wanted.words},
                                  {"health", wanted.only_unhealthy ? "failing,progressing" : ""},
                                  {"sort", wanted.sort},
                                  {"descending", wanted.descending ? "true" : ""},
                                  {"offset", std::to_string(wanted.offset)},
                                  {"limit", std::to_string(wanted.limit)}}));
      const std::int64_t took_ms = system_clock().now_ms() - began_ms;
      // Another Kubernetes has no view, and neither have the kinds of an APIService. If the user lacks the
      // permission, the answer to a list says which one.
      const int code = answer.ok() ? 200 : answer.error().code;
      if (code == 403 || code == 404 || code == 406 || (code == 400 && wanted.words.empty()) ||
          (answer.ok() && !json::list_at(*answer, "notSearched").empty()))
        return load_by_list(kind, labels);
      if (!answer.ok()) return problem_of(answer.error());
      send_table(table_of_view(*answer, type_of(kind), wanted));
      if (!pause(std::max(kPollMs, 4 * took_ms))) return {};  // a slow server is asked less often
    }
  }

  // The rows of a kind, for a server without /insight/v1/view.
  struct Listed {
    Table head;
    std::map<std::pair<std::string, std::string>, Row> rows;
    std::string version;
    bool has_changed = true, has_ended = false;
    std::mutex mutex;

    void take(const json::Value& table, bool is_deleted) {
      Table part = table_of_list(table, head.type);
      const std::lock_guard lock(mutex);
      has_changed = true;
      if (head.columns.empty()) head.columns = part.columns;
      for (Row& row : part.rows) {
        const std::pair key(row.subject.ns, row.subject.name);
        if (is_deleted)
          rows.erase(key);
        else if (rows.size() < kMostListedRows || rows.contains(key))
          rows[key] = std::move(row);
        else
          head.is_partial = true;
      }
    }
  };

  Result<void> load_by_list(const ServedKind& kind, const std::string& labels) {
    const std::string target =
        kind.info().path(kind.namespaced ? source.ns : "") +
        client::make_query(
            {{"includeObject", "Metadata"}, {"labelSelector", labels}, {"fieldSelector", source.fields}});
    while (!stop.stop_requested()) {
      Listed listed{.head = {type_of(kind), kind.namespaced}};
      std::string next;
      for (std::size_t pages = 0; pages == 0 || (!next.empty() && !listed.head.is_partial); ++pages) {
        auto page =
            get(target + "&limit=500" + (next.empty() ? "" : "&continue=" + url_encode(next)), kAcceptTable);
        if (!page.ok()) return problem_of(page.error());
        next = page->get_string_path({"metadata", "continue"});
        listed.version = page->get_string_path({"metadata", "resourceVersion"});
        listed.take(as_table(*std::move(page), system_clock().unix_ms()), false);
        listed.head.is_partial |= pages == kMostListedRows / 100;
      }
      const std::jthread watcher([&](std::stop_token done) { watch(target, listed, done); });
      send_while_watched(listed);
    }
    return {};
  }

  // Ends two seconds after the watch has failed, so that a kind without a watch is listed at that rate.
  void watch(const std::string& target, Listed& listed, std::stop_token done) {
    bool is_good = true;
    const auto take = [&](std::string_view line) {
      Result<json::Value> event = json::parse(line);
      json::Value* object = event.ok() ? event->find("object") : nullptr;
      if (object == nullptr || !object->is_object() || event->get_string("type") == "ERROR")
        return is_good = false;
      listed.version = object->get_string_path({"metadata", "resourceVersion"});
      listed.take(as_table(std::move(*object), system_clock().unix_ms()),
                  event->get_string("type") == "DELETED");
      return true;
    };
    do {
      const std::string query = "&watch=true&timeoutSeconds=60&resourceVersion=" + url_encode(listed.version);
      if (!link_.session.api->stream_lines(target + query, kAcceptTable, 75'000, take, done).ok())
        is_good = false;
    } while (sleep_for_ms(is_good ? kPollMs : 2 * kPollMs, done) && is_good);
    const std::lock_guard lock(listed.mutex);
    listed.has_ended = true;
  }

  void send_while_watched(Listed& listed) {
    Table table;
    do {
      const Window wanted = window();
      std::unique_lock lock(listed.mutex);
      if (std::exchange(listed.has_changed, false) || wanted != table.window) {
        std::vector<const Row*> rows;
        for (const auto& [key, row] : listed.rows) rows.push_back(&row);
        table = select_window(listed.head, rows, wanted);
      } else if (listed.has_ended) {
        return;
      }
      lock.unlock();
      update_ages(table, system_clock().unix_ms());
      send_table(table);
    } while (pause(kPollMs));
  }

  const Link link_;
  std::optional<Table> shown_;
  std::mutex mutex_;  // guards the members below
  std::condition_variable_any woken_;
  Window window_;
  bool is_woken_ = false;
};

Feed::Feed(Workers& workers, const Link& link, const Source& source, const Window& window)
    : loader_(std::make_shared<Loader>(link, source, window)) {
  workers.start([loader = loader_] { loader->run(); });
}

Feed::~Feed() { loader_->stop.request_stop(); }

const Source& Feed::source() const { return loader_->source; }

void Feed::show(const Window& window) { loader_->show(window); }

void start_in_background(Workers& workers, const Link& link, const Effect& effect) {
  workers.start([link, effect] {
    if (effect.type == Effect::Type::kListKinds) {
      const auto discovery = Discovery::load(*link.session.api);
      if (!discovery.ok()) return;  // the next prompt tries again
      std::vector<std::string> names;
      for (const ServedKind* kind : discovery->preferred_kinds()) {
        if (kind->has_verb("list")) names.push_back(printable_line(kind->plural));
      }
      return link.mailbox->post([names](State& state) { state.kinds = names; });
    }
    if (const Subject& subject = effect.subject; effect.type == Effect::Type::kPreviewDeletion) {
      const std::string warning =
          warning_before_deletion(link.session, subject.type, subject.ns, subject.name);
      return link.mailbox->post(
          [subject, warning](State& state) { receive_warning(state, subject, warning); });
    }
    const Result<std::string> done = effect.type == Effect::Type::kDelete
                                         ? delete_object(link.global, effect.subject)
                                         : output_of(link.global, effect.words);
    const Span notice = done.ok() ? Span{*done, Colour::kGreen} : Span{done.error().message, Colour::kRed};
    link.mailbox->post([notice](State& state) { state.notice = notice; });
  });
}

}  // namespace coxswain::cli::ui
