// Lets the user edit objects in an editor until the server accepts them. The loop prints nothing and reaches
// the user only through an EditDialog, so a terminal UI can use it, too:
//
//   EditOutcome outcome = edit_items(api, {item}, change, options, dialog, [](auto...) {});
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "cli/change.h"

namespace coxswain::cli {

struct EditOptions {
  std::string format;  // json, kyaml, or anything else for YAML
  bool windows_line_endings = false;
  bool confirm = true;         // for terminal_dialog()
  bool is_new_object = false;  // there is one object, and its kind and name may change
  // For edit_items():
  bool decode = false;  // the values of Secrets are edited as text
  bool save_config = false;
  std::string subresource;
};
// --windows-line-endings and --confirm.
std::vector<Argument> edit_arguments(EditOptions& options);

enum class EditChoice : std::uint8_t { kSave, kEditAgain, kCancel };

struct EditDialog {
  std::function<Result<void>(const std::string& path)> open;             // returns when the editor has ended
  std::function<EditChoice(const std::string& diff)> confirm = nullptr;  // null: always save
  std::function<void(const std::string& error)> refused = nullptr;       // the editor opens again after this
};
// Runs $KUBE_EDITOR, $EDITOR or vi on the terminal of this process.
Result<void> run_editor(const std::string& path);
// Uses run_editor(). On a terminal, it shows the diff and asks.
EditDialog terminal_dialog(const EditOptions& options);

struct EditOutcome {
  bool is_error = false;
  std::string message;    // "" if everything was saved
  std::string kept_file;  // has the user's text, if that was not saved
};
int report_edit(const EditOutcome& outcome);  // prints it, and returns the exit code

// Saves the object with this index. It is also called once for an object in a list that the user has left as
// it was. If the server finds the object wrong, the editor opens again; other errors end the loop.
using SaveEdit = std::function<api::ApiResult<void>(std::size_t index, const json::Value& before,
                                                    const json::Value& after)>;
EditOutcome edit_until_saved(std::vector<json::Value> objects, const SaveEdit& save,
                             const EditOptions& options, const EditDialog& dialog);

// Edits live objects, and sends only what the user has changed. It refuses to overwrite what another client
// has changed meanwhile. `saved` gets each result, and the patch, which is null for an unchanged object.
using OnEdited = std::function<void(const json::Value& object, const json::Value& patch)>;
EditOutcome edit_items(client::ApiClient& api, const std::vector<Item>& items, const Change& change,
                       const EditOptions& options, const EditDialog& dialog, const OnEdited& saved);

// The opposite of decode_secret(). Values that are not strings stay, so that the server refuses them. Pure.
void encode_secret(json::Value& object);

// Runs a program with the terminal of this process. Returns its exit code. Ctrl-C reaches only that program.
Result<int> run_in_foreground(const std::vector<std::string>& command);

// A temporary folder that only this user can read. The destructor deletes it, unless keep() was called.
class PrivateFolder {
 public:
  static Result<std::shared_ptr<PrivateFolder>> make(const std::string& prefix);
  explicit PrivateFolder(std::string path) : path_(std::move(path)) {}
  PrivateFolder(const PrivateFolder&) = delete;
  PrivateFolder& operator=(const PrivateFolder&) = delete;
  ~PrivateFolder();
  const std::string& path() const { return path_; }
  void keep() { is_kept_ = true; }

 private:
  std::string path_;
  bool is_kept_ = false;
};

}  // namespace coxswain::cli
