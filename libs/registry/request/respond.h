// Builds the responses to requests. exit.h sends them.
#pragma once

#include <string>

#include "libs/api/protobuf/encode.h"
#include "libs/registry/request/exit.h"

namespace coxswain::registry {

void respond_status(const CallPtr& call, const api::Status& status);
http::Response response_of(const Call& call, const api::Status& status);  // builds it without sending
void respond_json(const CallPtr& call, int code, const json::Value& value);
void respond_text(const CallPtr& call, int code, std::string text,
                  std::string_view type = "text/plain; charset=utf-8");
// Responds with a stored object in the requested format. Sends the stored bytes if possible.
void respond_entry(const CallPtr& call, int code, const store::EntryPtr& entry);
// Whether the requested format allows sending stored bytes; is_served_as_stored() must also hold. Otherwise
// the response requires parsing the object.
bool answers_stored_bytes(const Call& call);
// Whether the requested format is made from the stored text without parsing it: protobuf, or compact
// metadata.
bool answers_from_text(const Call& call);
api::protobuf::Encoder encoder_of(const Call& call);  // for the requested kind, or for its metadata
// Like respond_entry(), for an object that is not in the store (dry runs, deleted objects).
void respond_object(const CallPtr& call, int code, const json::Value& object);
void respond_success(const CallPtr& call, const std::string& uid);
// Responds with 201 and a bare Status, as bindings and evictions do.
void respond_created(const CallPtr& call);

// Converts an error of the store to a Status.
api::Status status_of_store_error(const Error& error);
// Like status_of_store_error(), for the read of one object. A missing object gives 404.
api::Status status_of_read_error(const Error& error, const api::GroupResource& resource,
                                 const std::string& name);

}  // namespace coxswain::registry
