// Documents that change only with the catalogue, such as those of discovery. They are built when the first
// client asks for them.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

namespace coxswain::registry {

class DocumentCache {
 public:
  struct Document {
    std::shared_ptr<const std::string> bytes;  // null: there is no such document
    std::string etag;
  };
  // `make` returns an empty text when there is no such document.
  // If `known_etags` has the ETag of the document, its bytes may be empty.
  Document get(const std::string& key, const std::function<std::string()>& make,
               std::string_view known_etags = {});

 private:
  struct Entry {
    Document document;  // a large one may have only its ETag
    int builds = 0;
  };
  std::mutex mutex_;
  std::map<std::string, Entry> entries_;  // guarded by mutex_
};

}  // namespace coxswain::registry
