// Keeps a sink in sync with a collection on the server: it lists in pages, then watches. A broken watch
// resumes from the last seen resourceVersion. The reflector relists if the server no longer has that version
// (410). It also relists if the server has not reached that version, because a restored store may never reach
// it.
//
// A reflector has no thread: all reflectors of a client share a few (ApiClient::shared_loop). Survives any
// number of api-server restarts.
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <string>

#include "libs/client/resource.h"

namespace coxswain::json {
class Value;
}

namespace coxswain::client {

class ApiClient;

// Called by one thread at a time. That thread has other work, so these functions must not block.
class ReflectorSink {
 public:
  virtual ~ReflectorSink() = default;
  virtual void begin_replace() = 0;  // a list starts: items follow through upsert
  virtual void upsert(const json::Value& object) = 0;
  virtual void erase(const json::Value& object) = 0;  // `object` is the final state
  virtual void end_replace() = 0;                     // removes objects not upserted since begin_replace()
};

struct ReflectorOptions {
  std::string ns;  // "" means all namespaces
  std::string label_selector;
  std::string field_selector;
  std::int64_t page_size = 500;
  bool metadata_only = false;  // PartialObjectMetadata: less to send and to parse
  // The back-off after consecutive failures. It doubles up to the cap, and each wait is randomly shortened by
  // up to half. Any list or event resets it. So a daemon reconnects within the cap after an outage of any
  // length.
  std::int64_t backoff_min_ms = 500;
  std::int64_t backoff_max_ms = 5'000;
  // Each watch asks for a random time-out between this value and twice this value.
  std::int64_t watch_min_seconds = 300;
  // If set, InformerSet::wait_for_sync() does not wait for this informer. Use it for Secrets, which cannot be
  // listed while their encryption key is missing.
  bool is_optional = false;
  friend auto operator<=>(const ReflectorOptions&, const ReflectorOptions&) = default;
};

extern const ReflectorOptions kAllObjects;  // the defaults, made once

class Reflector {
 public:
  Reflector(ApiClient& client, ResourceInfo resource, ReflectorOptions options, ReflectorSink& sink);
  ~Reflector();  // calls stop()

  void start();  // call only once
  // The sink is not called any more when this returns. Never call it from the sink.
  void stop();
  bool started() const;

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace coxswain::client
