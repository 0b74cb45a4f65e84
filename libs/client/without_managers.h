// Avoids metadata.managedFields, which is a third of a pod and which no cache of a daemon needs. An update
// without the list leaves the stored list unchanged.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::client {

// Accept headers that ask the server to leave the list out (decision 0104). Kubernetes 1.36 sends it
// anyway, and so do earlier versions of Coxswain.
inline constexpr std::string_view kAcceptObjects = "application/json;drop=metadata.managedFields";
inline constexpr std::string_view kAcceptMetadata =
    "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1;drop=metadata.managedFields,"
    "application/json";
inline constexpr std::string_view kAcceptMetadataList =
    "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1;drop=metadata.managedFields,"
    "application/json";

// Removes every list of objects named "managedFields", at any depth, from the compact JSON of an answer. This
// is much cheaper than parsing them. The result is `text` itself or refers to `buffer`.
std::string_view without_managers(std::string_view text, std::string& buffer);

}  // namespace coxswain::client
