#include "cli/objects.h"

#include <glob.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <iterator>

#include "cli/download.h"
#include "cli/path_names.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

namespace fs = std::filesystem;

// Links to folders are not followed, so a loop of links does no harm.
void add_files_in(const fs::path& folder, bool recursive, std::vector<std::string>& files,
                  std::error_code& error) {
  std::vector<fs::path> entries;
  for (fs::directory_iterator entry(folder, error); !error && entry != fs::directory_iterator();
       entry.increment(error))
    entries.push_back(entry->path());
  std::sort(entries.begin(), entries.end());
  for (const fs::path& entry : entries) {
    if (error) return;
    const std::string extension = entry.extension();
    if (fs::is_directory(fs::symlink_status(entry, error))) {
      if (recursive) add_files_in(entry, true, files, error);
    } else if (extension == ".yaml" || extension == ".yml" || extension == ".json") {
      files.push_back(entry);
    }
  }
}

// A path that does not exist may be a pattern such as "*.yaml".
Result<std::vector<std::string>> expand(const std::string& path, bool recursive) {
  std::error_code error;
  std::vector<std::string> matches, files;
  if (path != "-" && !is_url(path) && !fs::exists(path, error)) {
    glob_t found{};
    if (glob(path.c_str(), 0, nullptr, &found) == 0)
      matches.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
    globfree(&found);
  }
  if (matches.empty()) matches = {path};
  for (const std::string& match : matches) {
    if (match == "-" || !fs::is_directory(match, error)) {
      files.push_back(match);
      continue;
    }
    add_files_in(match, recursive, files, error);
    if (error) return make_error(ErrorCode::kIo, "cannot read the folder " + match + ": " + error.message());
  }
  if (files.empty()) {
    return make_error(ErrorCode::kNotFound, "no .yaml, .yml or .json file in " + path +
                                                (recursive ? "" : "; -R reads its folders, too"));
  }
  return files;
}

// Adds an object, or all items of a List. In a list of one kind, for example a PodList, the items need no
// kind of their own.
void add_object(json::Value object, std::vector<json::Value>& out) {
  const std::string list = object.get_string("kind");
  json::Value* items = object.find("items");
  if (items == nullptr || !list.ends_with("List") || !(items->is_array() || items->is_null())) {
    if (!object.is_null()) out.push_back(std::move(object));
    return;
  }
  if (items->is_null()) return;
  const std::string api_version = object.get_string("apiVersion");
  for (json::Value& item : items->as_array()) {
    if (item.is_object() && item.get_string("kind").empty() && item.get_string("apiVersion").empty()) {
      item.set("apiVersion", api_version);
      item.set("kind", list.substr(0, list.size() - std::string_view("List").size()));
    }
    add_object(std::move(item), out);
  }
}

}  // namespace

std::optional<ObjectSession> connect_and_discover(const GlobalOptions& options) {
  auto session = connect(options);
  if (!session.ok()) {
    fail(session.error());
    return std::nullopt;
  }
  auto discovery = Discovery::load(*session->api);
  if (!discovery.ok()) {
    fail(discovery.error());
    return std::nullopt;
  }
  return ObjectSession{*std::move(session), *std::move(discovery)};
}

Result<std::string> read_input(const std::string& path) {
  if (path == "-") return std::string(std::istreambuf_iterator<char>(std::cin), {});
  return is_url(path) ? download(path) : read_file(path);
}

Result<std::vector<json::Value>> read_objects(const std::vector<std::string>& files) {
  COX_ASSIGN_OR_RETURN(std::vector<Manifest> manifests, read_manifests(files, false));
  if (manifests.empty()) return make_error(ErrorCode::kNotFound, "no objects in the files given with -f");
  std::vector<json::Value> objects;
  for (Manifest& manifest : manifests) objects.push_back(std::move(manifest.object));
  return objects;
}

Result<std::vector<Manifest>> read_manifests(const std::vector<std::string>& files, bool recursive) {
  std::vector<Manifest> manifests;
  std::vector<std::string> paths;
  for (const std::string& argument : files) {
    for (std::string& path : split(argument, ',')) paths.push_back(std::move(path));
  }
  for (const std::string& path : paths) {
    COX_ASSIGN_OR_RETURN(const std::vector<std::string> expanded, expand(path, recursive));
    for (const std::string& file : expanded) {
      COX_ASSIGN_OR_RETURN(const std::string text, read_input(file));
      const std::string shown = without_password(file);
      std::vector<std::string> duplicates;
      yaml::ParseOptions parsing;
      parsing.duplicate_keys = &duplicates;
      auto documents = yaml::parse_manifests(text, parsing);
      if (!documents.ok())
        return make_error(documents.error().code, shown + ": " + documents.error().message);
      for (const std::string& field : duplicates)
        complain("Warning: " + shown + ": " + field + " is written twice: only the last value is used\n");
      std::vector<json::Value> objects;
      for (json::Value& document : *documents) add_object(std::move(document), objects);
      for (json::Value& object : objects)
        manifests.push_back({std::move(object), file == "-" ? "STDIN" : shown});
    }
  }
  return manifests;
}

Result<ObjectReference> reference_to(const ObjectSession& session, const json::Value& object) {
  const std::string kind = object.get_string("kind");
  const std::string api_version = object.get_string("apiVersion");
  const std::string name = object.get_string_path({"metadata", "name"});
  if (kind.empty() || api_version.empty()) {
    return make_error(ErrorCode::kInvalidArgument, "an object has no kind or no apiVersion: add both");
  }
  if (name.empty()) return make_error(ErrorCode::kInvalidArgument, "a " + kind + " has no metadata.name");
  if (!is_object_name(name))
    return make_error(ErrorCode::kInvalidArgument, "\"" + name + "\" is not the name of an object");
  ObjectReference reference;
  reference.kind = session.discovery.find_kind(api_version, kind);
  if (reference.kind == nullptr) {
    COX_RETURN_IF_ERROR(session.discovery.loaded());
    const std::string why = session.discovery.why_missing(api_version, kind);
    return make_error(
        ErrorCode::kInvalidArgument,
        "no matches for kind \"" + kind + "\" in version \"" + api_version + "\"" +
            (why.empty() ? "; `coxctl api-resources` lists the kinds of the server" : ": " + why));
  }
  reference.name = name;
  if (reference.kind->namespaced) {
    // YAML reads `namespace: 2024` as a number. That must not mean the namespace of the context.
    if (const json::Value* ns = object.find_path({"metadata", "namespace"});
        ns != nullptr && !ns->is_null() && !ns->is_string())
      return make_error(ErrorCode::kInvalidArgument,
                        reference.label() + ": metadata.namespace must be text: put it in quotes");
    reference.ns = object.get_string_path({"metadata", "namespace"});
    if (reference.ns.empty()) reference.ns = session.ns;
    COX_RETURN_IF_ERROR(check_namespace(reference.ns));
    if (session.ns_is_given && reference.ns != session.ns) {
      return make_error(ErrorCode::kInvalidArgument,
                        reference.label() + ": the namespace from the provided object \"" + reference.ns +
                            "\" does not match the namespace \"" + session.ns +
                            "\". You must pass '--namespace=" + reference.ns +
                            "' to perform this operation.");
    }
  }
  return reference;
}

}  // namespace coxswain::cli
