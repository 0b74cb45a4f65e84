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
  Document get(const std::string& key, const std::function<std::string()>& make);

  // For OpenAPI documents, which take tens of megabytes together, and which most clients keep. Such a
  // document stays in memory only when clients ask for it again and again, and then it is compressed. Call
  // this on a worker. If `known_etags` has the ETag of the document, its bytes may be empty.
  Document get_bulky(const std::string& key, const std::function<std::string()>& make,
                     std::string_view known_etags);

 private:
  struct Bulky {
    std::string etag;
    int builds = 0;
    std::weak_ptr<const std::string> in_use;  // answers that are being sent share one text
    std::shared_ptr<const std::string> compressed;
  };
  std::mutex mutex_;
  // Guarded by mutex_, which is not held while a document is built, so that other requests are not delayed.
  std::map<std::string, Document> documents_;
  std::map<std::string, Bulky> bulky_;
};

}  // namespace coxswain::registry
