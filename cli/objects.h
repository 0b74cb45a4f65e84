// The objects that a command works on, as the command line or files name them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/discovery.h"
#include "cli/session.h"

namespace coxswain::cli {

// A connection to a server, and the kinds that this server has.
struct ObjectSession : Session {
  Discovery discovery;
};
// Prints the error and returns nothing when the server cannot be reached: the command then ends with exit
// code 1.
std::optional<ObjectSession> connect_and_discover(const GlobalOptions& options);

struct Manifest {
  json::Value object;
  std::string source;  // the file or URL; "STDIN"
};

// Reads all objects from files, folders and URLs. One argument may name several files with commas between
// them. In a folder, the files ending in .yaml, .yml and .json are read in the order of their names.
Result<std::vector<Manifest>> read_manifests(const std::vector<std::string>& files, bool recursive);
Result<std::vector<json::Value>> read_objects(const std::vector<std::string>& files);
// The text of one file or URL; "-" is standard input.
Result<std::string> read_input(const std::string& path);

// Finds the kind and the namespace of an object that was read from a file. An object that names another
// namespace than -n does is an error.
Result<ObjectReference> reference_to(const ObjectSession& session, const json::Value& object);

}  // namespace coxswain::cli
