#include <sys/stat.h>

#include "cli/discovery.h"
#include "cli/streams/arguments.h"
#include "cli/streams/failure.h"
#include "cli/streams/pod_search.h"
#include "cli/streams/remote_command.h"
#include "cli/streams/tar_files.h"
#include "cli/terminal.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

using namespace streams;

struct CopyOptions {
  std::vector<std::string> places;
  std::string container;
  bool no_preserve = false;
  std::int64_t retries = 0;
};

struct CopyPlace {
  std::string ns, pod, path;  // without a pod, the path is local
};

Result<CopyPlace> parse_place(const std::string& text) {
  const std::size_t colon = text.find(':');
  if (text.empty() || colon == text.size() - 1) return refusal("filepath can not be empty");
  if (colon == text.npos || text.starts_with('/') || text.starts_with('.')) return CopyPlace{.path = text};
  const std::vector<std::string> names = split(text.substr(0, colon), '/');
  if (colon == 0 || names.size() > 2 || names.back().empty() ||
      (!names.front().empty() && !is_object_name(names.front())))
    return refusal("filespec must match the canonical format: [[namespace/]pod:]file/path");
  return CopyPlace{names.size() == 2 ? names.front() : "", names.back(), text.substr(colon + 1)};
}

void warn_about_file(const std::string& text) { complain("warning: " + printable_line(text) + "\n"); }

// The messages of tar are for people, so they cannot send commands to the terminal.
Result<void> show_tar_message(std::string_view text) {
  complain(text);
  return {};
}

Outcome<int> upload(const Session& session, RemoteCommand remote, const std::string& from,
                    const std::string& to, bool no_preserve) {
  if (struct stat facts; ::lstat(from.c_str(), &facts) != 0)
    return refusal(from + " doesn't exist in local filesystem");
  remote.words = {"test", "-d", to};
  remote.output = remote.errors = [](std::string_view) { return Result<void>(); };
  // An image without `test` may still have tar.
  const Outcome<int> tested = run_remote(session, remote);
  if (!tested.ok() && tested.error().code != ErrorCode::kInternal) return tested.error();
  const auto trimmed = [](const std::string& path) {
    return path.substr(0, std::max<std::size_t>(path.find_last_not_of('/') + 1, 1));
  };
  const FolderAndName place =
      tested.value_or(1) == 0 ? FolderAndName{to, divide_path(trimmed(from)).name} : divide_path(trimmed(to));
  if (struct stat facts; tested.value_or(1) == 1 && to.ends_with('/') && ::stat(from.c_str(), &facts) == 0 &&
                         !S_ISDIR(facts.st_mode))
    return refusal("the container has no folder " + to + ": create it first");
  TarPacker packer(from, place.name, warn_about_file);
  remote.words = {"tar", "-xmf", "-", "-C", place.folder};
  if (no_preserve)
    remote.words.insert(remote.words.begin() + 1, {"--no-same-permissions", "--no-same-owner"});
  remote.input = [&] { return packer.next(); };
  remote.output = remote.errors = show_tar_message;
  return run_remote(session, remote);
}

Outcome<int> download(const Session& session, RemoteCommand remote, const std::string& from,
                      const std::string& to, std::int64_t retries) {
  const FolderAndName place = divide_path(from);
  const std::string name = place.name.starts_with('-') ? "./" + place.name : place.name;
  TarReader reader;
  TarUnpacker unpacker(place.name, to, warn_about_file);
  std::uint64_t received = 0;
  remote.words = {"tar", "cf", "-", "-C", place.folder, name};
  remote.errors = show_tar_message;
  remote.output = [&](std::string_view bytes) {
    received += bytes.size();
    return reader.feed(bytes, unpacker);
  };
  Outcome<int> code = run_remote(session, remote);
  for (std::int64_t retry = 1;
       !code.ok() && code.error().code == ErrorCode::kUnavailable && (retries < 0 || retry <= retries);
       ++retry) {
    complain("Resuming copy at " + std::to_string(received) + " bytes, retry " + std::to_string(retry) + "/" +
             std::to_string(retries) + "\n");
    sleep_for_ms(retry == 1 ? 0 : 1'000, {});
    remote.words = {"sh",
                    "-c",
                    R"(tar cf - -C "$1" "$2" | tail -c "+$3")",
                    "sh",
                    place.folder,
                    name,
                    std::to_string(received + 1)};
    code = run_remote(session, remote);
  }
  if (code.value_or(1) != 0) return code;
  if (!reader.is_complete()) return refusal("the archive from the container is incomplete: copy again");
  if (unpacker.unpacked() == 0)
    return refusal("nothing was copied: " + from +
                   " is not a regular file or a folder. For a link to a folder, add /");
  return 0;
}

Outcome<int> run_copy(const GlobalOptions& global, const CopyOptions& options) {
  if (options.places.size() != 2) return refusal("source and destination are required");
  COX_ASSIGN_OR_RETURN(const CopyPlace from, parse_place(options.places[0]));
  COX_ASSIGN_OR_RETURN(const CopyPlace to, parse_place(options.places[1]));
  if (from.pod.empty() == to.pod.empty())
    return refusal(std::string("one of src or dest must be a ") + (from.pod.empty() ? "remote" : "local") +
                   " file specification");
  const CopyPlace& in_pod = from.pod.empty() ? to : from;
  COX_ASSIGN_OR_RETURN(Session session, connect(global));
  if (!in_pod.ns.empty()) session.ns = in_pod.ns;
  COX_ASSIGN_OR_RETURN(const NamedObject pod, get_named(session, "pod/" + in_pod.pod));
  COX_ASSIGN_OR_RETURN(const RemoteCommand remote,
                       command_in(pod.value, {.container = options.container}, "exec into"));
  return from.pod.empty() ? upload(session, remote, from.path, to.path, options.no_preserve)
                          : download(session, remote, from.path, to.path, options.retries);
}

}  // namespace

Command cp_command() {
  auto o = std::make_shared<CopyOptions>();
  return {.name = "cp",
          .summary = "Copy files and folders to and from a container that has tar",
          .examples =
              "Examples:\n"
              "  coxctl cp site web-abc12:/var/www\n"
              "  coxctl cp shop/db-0:/backup/dump.sql dump.sql -c postgres",
          .arguments = {{"places",
                         &o->places,
                         "The source and the destination: PATH or [NAMESPACE/]POD:PATH",
                         {.offer = Offer::kFiles}},
                        container_argument(o->container),
                        {"--no-preserve", &o->no_preserve,
                         "Do not give the files in the container their local owners and modes"},
                        {"--retries", &o->retries,
                         "How often a download resumes after a lost connection; -1: without a limit"}},
          .run = [o](const GlobalOptions& global) { return report(run_copy(global, *o)); }};
}

}  // namespace coxswain::cli
