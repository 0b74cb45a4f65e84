// A step of the write path (path.h): a new object needs a namespace that exists and is not being deleted.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Returns 404 if the namespace is missing, and 403 if it is being deleted. The transaction compares the key
// of the namespace, too, so that no object gets into a namespace that is emptied at the same moment.
api::ApiResult<void> enter_namespace(Attempt& attempt);

// These run at the commit of a Namespace that is new or being deleted, and do nothing for other kinds. They
// write or delete the store key that the transaction of each new object in the namespace checks. It is a
// separate key, because the Namespace itself may change all the time. close_namespace() also deletes the
// guard of its node ports.
void open_namespace(Attempt& attempt);
void close_namespace(Attempt& attempt);

// Makes the creations in the namespace of this write start again, unless they are committed before it.
api::ApiResult<void> restart_creations(Attempt& attempt);

}  // namespace coxswain::registry
