// Builds an object from the flags of a subcommand of `create`, as kubectl does. It does no I/O: `Sources`
// reads what is needed besides the flags.
#pragma once

#include <functional>
#include <optional>
#include <span>

#include "cli/generate/parts.h"

namespace coxswain::cli::generate {

// The arguments of all subcommands. commands/create.cc says which flag sets which field.
struct Inputs {
  std::string name;
  Words command, images;
  std::string port, replicas = "1", from, schedule, restart = "OnFailure";
  Words files, literals, env_files;
  bool append_hash = false;
  std::string type, certificate, key, username, password, email, registry = "https://index.docker.io/v1/";
  Words tcp;
  std::string cluster_ip, node_port, external_name;
  Words verbs, resources, resource_names, urls, aggregation;
  std::string role, cluster_role;
  Subjects subjects;
  std::string hard, scopes;
  std::string value = "0", description, preemption = "PreemptLowerPriority";
  bool global_default = false;
  std::string selector, min_available, max_unavailable;
  Words rules, annotations;
  std::string ingress_class, default_backend;
};

class Sources {
 public:
  virtual ~Sources() = default;
  virtual Result<std::string> read(const std::string& path) = 0;
  // The names of the regular files in a folder; nothing if the path is not a folder.
  virtual Result<std::optional<Words>> files_in(const std::string& path) = 0;
  virtual std::string environment(const std::string& name) = 0;
  virtual bool is_key_pair(const std::string& certificate, const std::string& key) = 0;
  // The plural and the group of a type such as "deploy" or "rs.apps"; empty if the server has no such type.
  virtual Result<Words> find_type(const std::string& name) = 0;
  virtual Result<Value> get(const std::string& type_and_name) = 0;
  virtual std::string random_suffix() = 0;
  virtual void warn(const std::string& text) = 0;
};

struct Generator {
  std::string_view command;  // "configmap", "secret generic"
  std::string_view alias;
  std::string_view summary;
  std::string_view example;  // what follows the command
  std::string_view flags;    // separated by spaces; those with "!" are required
  // What kubectl prints between "failed to create " and the error of the server; "": only that error.
  std::string_view failure;
  Result<Value> (*make)(const Inputs& inputs, Sources& sources);
};
std::span<const Generator> all_generators();

}  // namespace coxswain::cli::generate
