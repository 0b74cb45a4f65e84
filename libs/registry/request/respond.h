// Makes the answers to requests. exit.h sends them.
#pragma once

#include <string>

#include "libs/registry/request/exit.h"

namespace coxswain::registry {

void respond_status(const CallPtr& call, const api::Status& status);
http::Response response_of(const Call& call, const api::Status& status);  // builds it without sending
void respond_json(const CallPtr& call, int code, const json::Value& value);
// A stored object in the shape the client asked for; raw bytes when that is enough.
void respond_entry(const CallPtr& call, int code, const store::EntryPtr& entry);
// Whether raw bytes are enough for this client, if is_served_as_stored() agrees.
// If not, answering takes as long as parsing what is stored.
bool answers_stored_bytes(const Call& call);
// Like respond_entry(), for an object that is not in the store (dry runs, deleted objects).
void respond_object(const CallPtr& call, int code, const json::Value& object);
void respond_success(const CallPtr& call, const std::string& uid);
// 201 with a bare Status: what bindings and evictions are answered with.
void respond_created(const CallPtr& call);

// Converts an error of the store to a Status.
api::Status status_of_store_error(const Error& error);
// The same when one object was read: 404 when it does not exist.
api::Status status_of_read_error(const Error& error, const api::GroupResource& resource,
                                 const std::string& name);

}  // namespace coxswain::registry
