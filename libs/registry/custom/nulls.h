// What happens to a null in a field of a custom kind that is not nullable and has no default. Kubernetes
// drops it only when it decodes a body or a patched object. A null from an apply or from admission is kept,
// so that validation refuses it.
#pragma once

namespace coxswain::registry {

enum class Nulls { kDropped, kKept };

}  // namespace coxswain::registry
