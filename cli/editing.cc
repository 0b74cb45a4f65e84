#include "cli/editing.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstring>

#include "cli/apply/applier.h"
#include "cli/apply/field_changes.h"
#include "cli/colour.h"
#include "cli/connection/config_disk.h"
#include "cli/json_text.h"
#include "cli/object_format.h"
#include "cli/past_versions.h"
#include "cli/terminal.h"
#include "cli/text_diff.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr const char* kEditHeader =
    "# Change the text below, save it and close the editor. An empty file cancels the edit.\n"
    "# If the server refuses the change, the file opens again with the reason.\n#\n";

std::string as_comment(const std::string& text) {
  std::string comment;
  for (const std::string& line : split(printable(trim(text)), '\n')) comment += "# " + line + "\n";
  return comment + "#\n";
}

// Removes only the lines that the loop has written, and leaves the user's own comments.
std::string without_header(std::string text, const std::string& header) {
  std::size_t start = 0;
  for (std::size_t end; (end = text.find('\n', start)) != text.npos; start = end + 1) {
    std::string line = text.substr(start, end - start);
    if (line.ends_with('\r')) line.pop_back();
    if (!line.starts_with('#') || !("\n" + header).contains("\n" + line + "\n")) break;
  }
  return text.substr(start);
}

std::string with_crlf(const std::string& text) {
  std::string out;
  for (const char c : text)
    out += c == '\n' && !out.ends_with('\r') ? std::string("\r\n") : std::string(1, c);
  return out;
}

std::string name_in_edit(const json::Value& object) {
  return object.get_string("apiVersion") + " " + object.get_string("kind") + " " +
         object.get_string_path({"metadata", "namespace"}) + "/" +
         object.get_string_path({"metadata", "name"});
}

// Returns the edited version of each object. One that was removed from the text stays as it is. Returns none
// if the text is empty.
Result<std::vector<json::Value>> read_edited(const std::string& text, const std::vector<json::Value>& objects,
                                             bool is_new_object) {
  std::vector<std::string> duplicates;
  COX_ASSIGN_OR_RETURN(const std::vector<json::Value> documents,
                       yaml::parse_manifests(text, {.duplicate_keys = &duplicates}));
  if (!duplicates.empty())
    return make_error(ErrorCode::kInvalidArgument, duplicates[0] + " is written twice: remove one of them");
  if (documents.empty()) return documents;
  if (is_new_object) {
    if (documents.size() == 1 && documents[0].is_object()) return documents;
    return make_error(ErrorCode::kInvalidArgument, "the file must have exactly one object");
  }
  std::vector<json::Value> edited = objects;
  for (const json::Value& document : documents) {
    const bool is_list = document.get_string("kind") == "List";
    for (const json::Value& object : is_list ? json::list_at(document, "items") : json::Array{document}) {
      const auto same = std::ranges::find(objects, name_in_edit(object), name_in_edit);
      if (same == objects.end())
        return make_error(
            ErrorCode::kInvalidArgument,
            "apiVersion, kind, namespace and name cannot be changed: write the old values again");
      edited[same - objects.begin()] = object;
    }
  }
  return edited;
}

std::string text_to_edit(const std::vector<json::Value>& objects, std::string_view format) {
  const json::Value document = objects.size() == 1 ? objects[0] : list_of(objects);
  return format == "json"    ? std::string(trim(pretty_json(document))) + "\n"
         : format == "kyaml" ? yaml::write_kyaml(document)
                             : yaml::write(document, true);
}

// Returns the errors that the user can correct. `objects` takes the versions that were saved.
api::ApiResult<std::string> save_edited(std::vector<json::Value>& objects,
                                        const std::vector<json::Value>& edited, const SaveEdit& save,
                                        bool is_first_try) {
  std::string errors;
  for (std::size_t i = 0; i < objects.size(); ++i) {
    if (!is_first_try && objects[i] == edited[i]) continue;
    const api::ApiResult<void> saved = save(i, objects[i], edited[i]);
    if (saved.ok())
      objects[i] = edited[i];
    else if (saved.error().code == 422 || saved.error().code == 400 || saved.error().reason == "BadRequest")
      errors += error_text(saved.error());
    else
      return saved.error();
  }
  return errors;
}

EditChoice ask_to_save(const std::string& diff) {
  print_diff(diff);
  for (;;) {
    complain("Save? [y]es, [e]dit again, [n]o (default: yes): ");
    char line[64];
    if (std::fgets(line, sizeof line, stdin) == nullptr) return EditChoice::kCancel;
    const std::string answer = to_lower(trim(line));
    if (answer.empty() || answer == "y" || answer == "yes") return EditChoice::kSave;
    if (answer == "e" || answer == "edit") return EditChoice::kEditAgain;
    if (answer == "n" || answer == "no") return EditChoice::kCancel;
  }
}

// Sends the patch unless it would undo a change that was made after `before` was read.
Change::Answer patch_without_loss(client::ApiClient& api, const Item& item, const json::Value& before,
                                  TypedPatch patch, const Change& change, const std::string& subresource) {
  const std::string path = item.path(subresource);
  const Change dry_run = Change::make({.dry_run = "server", .subresource = subresource}).value();
  for (int tries = 1;; ++tries) {
    COX_ASSIGN_OR_RETURN(const json::Value live, api.raw("GET", path));
    if (live.get_string_path({"metadata", "uid"}) != before.get_string_path({"metadata", "uid"}))
      return own_error(item.label() + " was deleted and created again meanwhile: edit the new one");
    if (const std::vector<FieldChange> theirs = field_changes(before, live); !theirs.empty()) {
      COX_ASSIGN_OR_RETURN(const json::Value result, dry_run.patch(&api, item, patch.type, patch.body));
      const std::vector<std::string> lost = contested_fields(theirs, field_changes(live, result));
      if (!lost.empty())
        return own_error("another client has meanwhile changed " + join(lost, ", ") + " of " + item.label() +
                         ": edit it again");
    }
    TypedPatch guarded = patch;
    member_at(guarded.body, {"metadata"})
        .set("resourceVersion", live.get_string_path({"metadata", "resourceVersion"}));
    Change::Answer answer = change.patch(&api, item, patch.type, guarded.body);
    if (answer.ok() || !client::is_conflict(answer.error()) || tries == 10) return answer;
  }
}

}  // namespace

std::vector<Argument> edit_arguments(EditOptions& options) {
  return {{"--confirm,!--no-confirm", &options.confirm,
           "On a terminal, show the changes and ask before saving them (default)"},
          {"--windows-line-endings", &options.windows_line_endings, "End the lines of the file with CR LF"}};
}

Result<int> run_in_foreground(const std::vector<std::string>& command) {
  std::vector<char*> words;
  for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  std::fflush(nullptr);
  // Unlike an ignored signal, a handler is not inherited by the program.
  struct sigaction nothing {
  }, interrupt{}, quit{};
  nothing.sa_handler = [](int) {};
  ::sigaction(SIGINT, &nothing, &interrupt);
  ::sigaction(SIGQUIT, &nothing, &quit);
  pid_t pid = 0;
  int status = 0;
  const int error = ::posix_spawnp(&pid, words[0], nullptr, nullptr, words.data(), environ);
  while (error == 0 && ::waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  ::sigaction(SIGINT, &interrupt, nullptr);
  ::sigaction(SIGQUIT, &quit, nullptr);
  if (error != 0)
    return make_error(ErrorCode::kNotFound, "cannot run " + command[0] + ": " + std::strerror(error));
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

Result<void> run_editor(const std::string& path) {
  std::string editor = environment_value("KUBE_EDITOR");
  if (editor.empty()) editor = environment_value("EDITOR");
  if (editor.empty()) editor = "vi";
  // The shell must outlast a Ctrl-C that the editor handles itself.
  COX_ASSIGN_OR_RETURN(
      const int code,
      run_in_foreground({"/bin/sh", "-c", "trap : INT QUIT; " + editor + " \"$1\"", "sh", path}));
  if (code == 0) return {};
  return make_error(ErrorCode::kCancelled, "the editor \"" + editor + "\" has ended with the exit code " +
                                               std::to_string(code) + "; KUBE_EDITOR chooses another one");
}

EditDialog terminal_dialog(const EditOptions& options) {
  EditDialog dialog{.open = run_editor, .refused = [](const std::string& error) { complain(error); }};
  if (options.confirm && ::isatty(STDIN_FILENO) == 1 && stdout_is_terminal()) dialog.confirm = ask_to_save;
  return dialog;
}

int report_edit(const EditOutcome& outcome) {
  if (!outcome.kept_file.empty())
    complain("A copy of your changes has been stored to \"" + outcome.kept_file + "\"\n");
  if (!outcome.message.empty()) complain((outcome.is_error ? "error: " : "") + outcome.message + "\n");
  return outcome.is_error ? 1 : 0;
}

EditOutcome edit_until_saved(std::vector<json::Value> objects, const SaveEdit& save,
                             const EditOptions& options, const EditDialog& dialog) {
  if (objects.empty()) return {true, "edit cancelled, no objects found"};
  const auto folder = PrivateFolder::make("coxctl-edit");
  if (!folder.ok()) return {true, folder.error().message};
  const bool as_json = options.format == "json";
  const std::string path = (*folder)->path() + (as_json ? "/edit.json" : "/edit.yaml");
  const auto for_file = [&](const std::string& text) {
    return options.windows_line_endings ? with_crlf(text) : text;
  };
  const std::string original = for_file(text_to_edit(objects, options.format));
  std::string text = original, errors;
  bool has_tried = false;
  const auto give_up = [&](std::string message) {
    if (text == original) return EditOutcome{true, std::move(message)};
    (*folder)->keep();
    return EditOutcome{true, std::move(message), path};
  };
  for (;;) {
    const std::string header = (as_json ? "" : kEditHeader) + (errors.empty() ? "" : as_comment(errors));
    const auto written = write_file_atomic(path, for_file(header) + text, 0600, Durability::kRemade);
    if (!written.ok()) return give_up(written.error().message);
    const Result<void> closed = dialog.open(path);
    const Result<std::string> content = read_file(path);
    if (!content.ok()) return give_up(content.error().message);
    const std::string previous = std::exchange(text, without_header(*content, header));
    if (!closed.ok()) return give_up(closed.error().message);
    if (!errors.empty() && text == previous) return give_up("Edit cancelled, no valid changes were saved.");
    const Result<std::vector<json::Value>> edited = read_edited(text, objects, options.is_new_object);
    if (!edited.ok()) {
      errors = "error: " + edited.error().message + " (lines are counted from the end of this comment)\n";
    } else if (edited->empty()) {
      return {false, "Edit cancelled, saved file was empty."};
    } else if (*edited == objects) {
      return {false, "Edit cancelled, no changes made."};
    } else {
      const EditChoice choice =
          dialog.confirm ? dialog.confirm(unified_diff(text_to_edit(objects, "yaml"),
                                                       text_to_edit(*edited, "yaml"), "server", path))
                         : EditChoice::kSave;
      errors.clear();
      if (choice == EditChoice::kCancel) return give_up("Edit cancelled, your changes were not saved.");
      if (choice == EditChoice::kEditAgain) continue;
      const auto refusals = save_edited(objects, *edited, save, !std::exchange(has_tried, true));
      if (!refusals.ok()) return give_up(refusals.error().message);
      if (refusals->empty()) return {};
      errors = *refusals;
    }
    if (dialog.refused) dialog.refused(errors);
  }
}

EditOutcome edit_items(client::ApiClient& api, const std::vector<Item>& items, const Change& change,
                       const EditOptions& options, const EditDialog& dialog, const OnEdited& saved) {
  std::vector<json::Value> shown, known;
  for (const Item& item : items) {
    if (options.decode && item.object.get_string("kind") != "Secret")
      return {true, "--decode is for Secrets, not for " + item.label()};
    known.push_back(item.object);
    member_at(shown.emplace_back(item.object), {"metadata"}).erase("managedFields");
    if (options.decode) decode_secret(shown.back());
  }
  OpenApiDocuments documents(api);
  const SaveEdit save = [&](std::size_t i, json::Value before, json::Value after) -> api::ApiResult<void> {
    if (options.decode) encode_secret(before), encode_secret(after);
    // These cannot be edited, so removing their lines does no harm.
    for (json::Value* version : {&before, &after})
      for (const char* field : {"uid", "resourceVersion", "generation", "creationTimestamp"})
        member_at(*version, {"metadata"}).erase(field);
    if (before != after) change.record(after);
    if (options.save_config && before != after) after = with_last_applied(std::move(after));
    const auto make = [&](const Shape& shape) { return three_way_patch(before, after, before, shape); };
    COX_ASSIGN_OR_RETURN(const TypedPatch patch, patch_for_kind(documents, *items[i].kind, make));
    if (!patch.body.is_null()) {
      COX_ASSIGN_OR_RETURN(known[i],
                           patch_without_loss(api, items[i], known[i], patch, change, options.subresource));
    }
    saved(known[i], patch.body);
    return {};
  };
  return edit_until_saved(std::move(shown), save, options, dialog);
}

void encode_secret(json::Value& object) {
  const json::Value* found = json::object_at(object, "stringData");
  if (found == nullptr) return;
  json::Value texts = *found;
  texts.as_object().erase_if([&](const json::Member& member) {
    if (member.second.is_string())
      member_at(object, {"data"}).set(member.first, base64_encode(member.second.as_string()));
    return member.second.is_string();
  });
  object.erase("stringData");
  if (!texts.as_object().empty()) object.set("stringData", std::move(texts));
}

Result<std::shared_ptr<PrivateFolder>> PrivateFolder::make(const std::string& prefix) {
  const std::string parent = environment_value("TMPDIR");
  std::string path = (parent.empty() ? "/tmp" : parent) + "/" + prefix + "-XXXXXX";
  if (::mkdtemp(path.data()) != nullptr) return std::make_shared<PrivateFolder>(path);
  return make_error(ErrorCode::kIo, "cannot create " + path + ": " + std::strerror(errno) +
                                        "; TMPDIR chooses another folder");
}

PrivateFolder::~PrivateFolder() {
  if (is_kept_) return;
  if (const Result<void> removed = remove_tree(path_); !removed.ok())
    complain("Warning: delete " + path_ + " yourself: " + removed.error().message + "\n");
}

}  // namespace coxswain::cli
