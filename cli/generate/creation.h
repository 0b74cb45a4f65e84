// Sends an object that a command has built.
#pragma once

#include "cli/change.h"

namespace coxswain::cli::generate {

// Creates the object in the namespace `ns`, if its kind has namespaces. `api` may be null for
// --dry-run=client. The result of such a dry run names the namespace only if the user has named it, as in
// kubectl.
Change::Answer create_built(const Change& change, client::ApiClient* api, const GlobalOptions& global,
                            const std::string& ns, json::Value object);

// Creates one object for each selected one, and returns the exit code.
struct Derivation {
  std::string done, dry_run;  // the words for report(): for a created object, and for --dry-run=client
  std::function<Change::Answer(const Selected& selected, const Item& item)> build;
};
int create_for_each(const GlobalOptions& global, const Selection& selection, const ChangeOptions& options,
                    const OutputOptions& output, const Derivation& derivation);

// The connection for create_built(). With --dry-run=client there is none, so no kubeconfig is needed.
Result<Session> connect_unless_dry(const GlobalOptions& global, const Change& change);

// The flags --overrides and --override-type.
struct Overrides {
  std::string patch, type = "merge";

  std::vector<Argument> arguments();
  Result<json::Value> applied_to(json::Value object) const;
};

// Whether both texts are PEM, and the key, which must have no password, belongs to the first certificate.
bool key_fits_certificate(const std::string& certificate, const std::string& key);

}  // namespace coxswain::cli::generate
