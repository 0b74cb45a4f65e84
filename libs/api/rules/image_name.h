// Image references: [domain/]path[:tag][@digest]. Pure.
// Source: the reference grammar of the OCI distribution project.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coxswain::api {

// Returns null if `reference` is valid, and otherwise an error message with static lifetime.
const char* image_name_problem(std::string_view reference);

// Adds the tag "latest" if the reference has neither a tag nor a digest.
std::string tagged_image_name(std::string_view reference);

// The imagePullPolicy of a container that has none: "Always" for the tag "latest", else "IfNotPresent".
const char* default_pull_policy(std::string_view reference);

// Finds the digest of `reference` ("repository@sha256:...") among the names that the runtime lists for an
// image. Falls back to the first name with a digest if none has that repository, and then to "".
std::string image_digest(std::string_view reference, const std::vector<std::string>& names);

// Returns the normalized name without tag and digest: "docker.io/library/busybox" for "busybox:1".
std::string image_repository(std::string_view reference);

// Whether both references name the same image in the same registry. Docker Hub's host and the tag "latest"
// may be omitted. Digests are ignored.
bool same_image_name(std::string_view a, std::string_view b);

}  // namespace coxswain::api
