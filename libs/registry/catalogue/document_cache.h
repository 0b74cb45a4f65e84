// Documents that change only with the catalogue, such as those of discovery. They are built when the first
// client asks for them.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace coxswain::registry {

class DocumentCache {
 public:
  struct Document {
    std::shared_ptr<const std::string> bytes;  // null: there is no such document
    std::string etag;
  };
  // `make` returns an empty text when there is no such document.
  Document get(const std::string& key, const std::function<std::string()>& make);

 private:
  std::mutex mutex_;
  std::map<std::string, Document> documents_;  // guarded by mutex_
};

}  // namespace coxswain::registry
