#include "libs/http/gathered_records.h"

#include <openssl/ssl.h>

namespace coxswain::http {
namespace {

// A record adds fewer than 30 bytes to its data. This also leaves space for the rest of a record that the
// socket has not taken earlier, and for a KeyUpdate or an alert.
constexpr std::size_t space_for(std::size_t plain_bytes) { return plain_bytes + plain_bytes / 16 + 1024; }

// The buffer of the last records that this thread has sent. It is still in the processor's cache.
thread_local std::string spare_buffer;

// Never allocates, because no exception may pass through OpenSSL.
int append_record(BIO* bio, const char* bytes, int size) {
  std::string& records = *static_cast<std::string*>(BIO_get_data(bio));
  if (static_cast<std::size_t>(size) > records.capacity() - records.size()) return -1;
  records.append(bytes, static_cast<std::size_t>(size));
  return size;
}

long control(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

// Returns null if there is no memory.
BIO* appending_to(std::string& records) {
  static BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "gathered records");
    if (made == nullptr) return made;
    BIO_meth_set_write(made, append_record);
    BIO_meth_set_ctrl(made, control);
    return made;
  }();
  BIO* const bio = method == nullptr ? nullptr : BIO_new(method);
  if (bio == nullptr) return nullptr;
  BIO_set_data(bio, &records);
  BIO_set_init(bio, 1);
  return bio;
}

}  // namespace

// The connection reads and writes through the same socket BIO, and holds one reference for each use.
GatheredRecords::GatheredRecords(SSL* ssl) : ssl_(ssl), socket_(SSL_get_rbio(ssl)) {
  records_.swap(spare_buffer);
  BIO* const buffer = appending_to(records_);
  is_gathering_ = buffer != nullptr;
  if (is_gathering_) SSL_set0_wbio(ssl_, buffer);
}

GatheredRecords::~GatheredRecords() {
  if (is_gathering_) {
    BIO_up_ref(socket_);
    SSL_set0_wbio(ssl_, socket_);
  }
  records_.clear();
  if (records_.capacity() > spare_buffer.capacity()) records_.swap(spare_buffer);
}

bool GatheredRecords::encrypt(std::string_view bytes) {
  if (!is_gathering_) return false;
  records_.reserve(records_.size() + space_for(bytes.size()));
  for (std::size_t taken = 0; !bytes.empty(); bytes.remove_prefix(taken)) {
    if (SSL_write_ex(ssl_, bytes.data(), bytes.size(), &taken) != 1) return false;
    plain_bytes_ += taken;
  }
  return true;
}

GatheredRecords::Sent GatheredRecords::send() {
  for (std::size_t taken = 0; sent_bytes_ < records_.size(); sent_bytes_ += taken) {
    if (BIO_write_ex(socket_, records_.data() + sent_bytes_, records_.size() - sent_bytes_, &taken) != 1)
      return BIO_should_retry(socket_) ? Sent::kNotAll : Sent::kFailed;
  }
  return Sent::kAll;
}

}  // namespace coxswain::http
