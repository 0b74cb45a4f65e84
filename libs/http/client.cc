#include "libs/http/client.h"

#include <curl/curl.h>

#include <algorithm>
#include <functional>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/log/contain.h"
#include "libs/http/answer_body.h"
#include "libs/http/answer_reader.h"
#include "libs/http/async_client.h"
#include "libs/http/curl_server.h"

namespace coxswain::http {
namespace {

constexpr std::size_t kMaxIdleHandles = 16;
constexpr std::size_t kTlsRecordBytes = 16 * 1024;

// The state of one call: the results of curl's callbacks, and the data that curl uses until the call ends.
struct Call {
  ClientResponse response;
  AnswerBody framing{Headers()};
  std::size_t max_body_bytes = 0;
  std::size_t header_bytes = 0;
  const Client::OnHeaders* on_headers = nullptr;
  const Client::OnData* on_data = nullptr;
  bool streams_errors = false;
  bool expects_status = true;
  bool headers_told = false;
  bool ended_by_reader = false;
  bool too_large = false;
  bool is_packed = false;  // the answer has a Transfer-Encoding other than chunked
  bool threw = false;      // a callback threw, or memory ran out
  std::stop_token stop;
  curl_slist* request_headers = nullptr;
  char message[CURL_ERROR_SIZE] = {};

  bool streams() const {
    return on_data != nullptr && response.status >= 200 && (response.status < 300 || streams_errors);
  }
  void tell_headers() {
    if (headers_told) return;
    headers_told = true;
    framing = AnswerBody(response.headers);
    if (on_headers != nullptr && *on_headers) (*on_headers)(response.status, response.headers);
  }
};

// Returns false if the call must end.
bool take_header(Call& call, std::string_view raw_line) {
  call.header_bytes += raw_line.size() + kBytesPerLine;  // libcurl keeps the spaces, too
  if (call.header_bytes > kMostHeadBytes) {
    call.too_large = true;
    return false;
  }
  if (call.headers_told) return true;  // a trailer
  const std::string_view line = trim(raw_line);
  if (raw_line.starts_with(' ') ||
      raw_line.starts_with('\t')) {  // a folded line continues the previous header
    if (call.response.headers.empty() || line.empty()) return true;
    call.is_packed = iequals(call.response.headers.back().first, "Transfer-Encoding");
    if (call.is_packed) return false;
    call.response.headers.back().second.append(" ").append(line);
  } else if (std::exchange(call.expects_status, line.empty())) {  // the first line, also after 100 Continue
    call.response.headers.clear();
    call.response.status = 0;
    const std::size_t space = line.find(' ');
    if (space != std::string_view::npos) {
      call.response.status = static_cast<int>(parse_int64(line.substr(space + 1, 3)).value_or(0));
    }
  } else if (const std::size_t colon = line.find(':'); colon != std::string_view::npos) {
    const std::string_view name = line.substr(0, colon), value = trim(line.substr(colon + 1));
    call.is_packed = iequals(name, "Transfer-Encoding") && !iequals(value, "chunked");
    if (call.is_packed) return false;
    call.response.headers.emplace_back(std::string(name), std::string(value));
  } else if (line.empty() && call.response.status >= 200) {
    call.tell_headers();
  }
  return true;
}

bool take_data(Call& call, std::string_view bytes) {
  if (call.streams()) {
    if ((*call.on_data)(bytes)) return true;
    call.ended_by_reader = true;
    return false;
  }
  const std::size_t limit = std::min(call.max_body_bytes, call.on_data != nullptr ? kMaxErrorBody : SIZE_MAX);
  if (call.response.body.size() + bytes.size() > limit) {
    call.too_large = true;
    return false;
  }
  call.response.body.append(bytes);
  return true;
}

bool take_body(Call& call, std::string_view bytes) {
  if (!call.framing.is_chunked()) return take_data(call, bytes);
  std::string data;
  data.reserve(bytes.size());
  if (call.framing.take(bytes, data)) return data.empty() || take_data(call, data);
  call.too_large = !call.framing.is_malformed();
  return false;
}

// libcurl is written in C: an exception must not pass through it. It ends the call instead.
std::size_t on_header(char* data, std::size_t size, std::size_t count, void* user) {
  auto& call = *static_cast<Call*>(user);
  bool wants_more = false;
  call.threw = !contain("answer's headers", [&] { wants_more = take_header(call, {data, size * count}); });
  return wants_more ? size * count : 0;
}

std::size_t on_body(char* data, std::size_t size, std::size_t count, void* user) {
  auto& call = *static_cast<Call*>(user);
  bool wants_more = false;
  call.threw = !contain("answer's body", [&] { wants_more = take_body(call, {data, size * count}); });
  return wants_more ? size * count : 0;
}

// An asynchronous call.
struct Begun {
  ClientRequest request;
  Client::OnData on_data;
  AsyncClient::OnDone on_done;
  Call call;
  std::optional<std::stop_callback<std::function<void()>>> on_stop;
};

class ClientImpl final : public AsyncClient {
 public:
  explicit ClientImpl(const ClientOptions& options) : server_(options) {}
  ~ClientImpl() override {
    for (CURLM* multi : idle_) curl_multi_cleanup(multi);
  }

  Result<ClientResponse> send(const ClientRequest& request, std::stop_token stop) override {
    Call call;
    return perform(request, call, std::move(stop));
  }

  Result<ClientResponse> stream(const ClientRequest& request, OnHeaders on_headers, OnData on_data,
                                std::stop_token stop) override {
    Call call;
    call.on_headers = &on_headers;
    call.on_data = &on_data;
    return perform(request, call, std::move(stop));
  }

  void begin(CallLoop& loop, ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    auto begun = std::make_shared<Begun>();
    begun->request = std::move(request);
    begun->on_data = std::move(on_data);
    begun->on_done = std::move(on_done);
    if (begun->on_data) begun->call.on_data = &begun->on_data;
    Result<CURL*> handle = prepare(begun->request, begun->call, std::move(stop));
    if (!handle.ok()) {
      loop.post([begun, error = std::move(handle).error()] { begun->on_done(error); });
      return;
    }
    // Without this option, ending a call during its DNS lookup would block the loop until the lookup
    // finishes.
    curl_easy_setopt(*handle, CURLOPT_QUICK_EXIT, 1L);
    loop.add(*handle, [this, begun, handle = *handle](int code) {
      begun->on_stop.reset();
      Result<ClientResponse> outcome = conclude(handle, static_cast<CURLcode>(code), begun->call);
      begun->on_done(std::move(outcome));
    });
    // By the time the task runs, this call may have ended, and another handle may have the same address.
    begun->on_stop.emplace(begun->call.stop, [&loop, handle = *handle, weak = std::weak_ptr(begun)] {
      loop.post([&loop, handle, weak] {
        if (!weak.expired()) loop.abort(handle);
      });
    });
  }

 private:
  // A multi handle keeps its connection alive; each is used by one call at a time.
  CURLM* take() {
    const std::lock_guard lock(mutex_);
    if (idle_.empty()) return curl_multi_init();
    CURLM* multi = idle_.back();
    idle_.pop_back();
    return multi;
  }

  void give_back(CURLM* multi, bool healthy) {
    if (healthy) {
      const std::lock_guard lock(mutex_);
      if (idle_.size() < kMaxIdleHandles) return idle_.push_back(multi);
    }
    curl_multi_cleanup(multi);
  }

  void configure(CURL* handle) const {
    server_.configure(handle);
    // Each watch keeps both buffers. With TLS, a buffer larger than one record gains little.
    const long buffer_bytes = server_.options.base_url.starts_with("https:") ? kTlsRecordBytes : 65536;
    curl_easy_setopt(handle, CURLOPT_BUFFERSIZE, buffer_bytes);
    curl_easy_setopt(handle, CURLOPT_UPLOAD_BUFFERSIZE, buffer_bytes);
    curl_easy_setopt(handle, CURLOPT_USERAGENT, server_.options.user_agent.c_str());
    curl_easy_setopt(handle, CURLOPT_HEADERFUNCTION, on_header);
    curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, on_body);
  }

  void set_body(CURL* handle, const ClientRequest& request) const {
    if (request.method == "HEAD") {
      curl_easy_setopt(handle, CURLOPT_NOBODY, 1L);
    } else if (!request.body.empty() || request.method == "POST" || request.method == "PUT" ||
               request.method == "PATCH") {
      curl_easy_setopt(handle, CURLOPT_POST, 1L);
      curl_easy_setopt(handle, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
      curl_easy_setopt(handle, CURLOPT_POSTFIELDS, request.body.data());
    }
    curl_easy_setopt(handle, CURLOPT_CUSTOMREQUEST,
                     request.method == "HEAD" ? nullptr : request.method.c_str());
  }

  Result<ClientResponse> perform(const ClientRequest& request, Call& call, std::stop_token stop) {
    COX_ASSIGN_OR_RETURN(CURL* const handle, prepare(request, call, std::move(stop)));
    return conclude(handle, run(handle, call.stop), call);
  }

  // A handle that makes the call when it runs. `request` and `call` must live until conclude().
  Result<CURL*> prepare(const ClientRequest& request, Call& call, std::stop_token stop) {
    if (stop.stop_requested()) return make_error(ErrorCode::kCancelled, "cancelled");
    COX_RETURN_IF_ERROR(check_text(request, server_.options.bearer_token));
    // No handle is reused: libcurl 7.88 frees a header of the previous answer twice if the next one begins
    // with a folded line.
    CURL* handle = curl_easy_init();
    if (handle == nullptr) return make_error(ErrorCode::kResourceExhausted, "out of memory for a connection");
    configure(handle);
    call.max_body_bytes = request.max_body_bytes;
    call.streams_errors = request.streams_errors;
    call.stop = std::move(stop);
    curl_easy_setopt(handle, CURLOPT_PATH_AS_IS,
                     1L);  // otherwise curl resolves "/pods/." and "/pods/.."
    curl_easy_setopt(handle, CURLOPT_URL,
                     (server_.options.base_url + request.target).c_str());  // curl copies it
    set_body(handle, request);
    curl_slist* headers = curl_slist_append(nullptr, "Expect:");  // no pause for 100-continue
    curl_slist* last = headers;  // appending at the tail saves curl from walking the whole list
    std::size_t head_bytes = request.target.size();
    const auto add = [&](const std::string& line) {
      head_bytes += line.size() + 2;
      if (last != nullptr && curl_slist_append(last, line.c_str()) != nullptr) last = last->next;
    };
    for (const auto& [name, value] : request.headers) add(name + ": " + value);
    if (!server_.options.bearer_token.empty()) add("Authorization: Bearer " + server_.options.bearer_token);
    call.request_headers = headers;
    curl_easy_setopt(handle, CURLOPT_HTTPHEADER, headers);
    // After the first write of a request without a body, libcurl 7.88 sends only one more buffer of its
    // headers, and then waits for the answer forever.
    if (head_bytes > kTlsRecordBytes)
      curl_easy_setopt(handle, CURLOPT_UPLOAD_BUFFERSIZE, static_cast<long>(head_bytes));
    curl_easy_setopt(handle, CURLOPT_HTTP_TRANSFER_DECODING, 0L);  // AnswerBody does it
    curl_easy_setopt(handle, CURLOPT_HEADERDATA, &call);
    curl_easy_setopt(handle, CURLOPT_WRITEDATA, &call);
    end_when_stopped(handle, call.stop);
    curl_easy_setopt(handle, CURLOPT_TIMEOUT_MS, static_cast<long>(request.timeout_ms));
    if (request.silence_timeout_s > 0) {
      curl_easy_setopt(handle, CURLOPT_LOW_SPEED_LIMIT, 1L);
      curl_easy_setopt(handle, CURLOPT_LOW_SPEED_TIME, static_cast<long>(request.silence_timeout_s));
    }
    curl_easy_setopt(handle, CURLOPT_ERRORBUFFER, call.message);
    return handle;
  }

  // The outcome of a call that has ended with `code`.
  Result<ClientResponse> conclude(CURL* handle, CURLcode code, Call& call) {
    curl_easy_cleanup(handle);
    curl_slist_free_all(call.request_headers);
    if (code == CURLE_OK || call.ended_by_reader) {
      if (code == CURLE_OK) call.tell_headers();
      return std::move(call.response);
    }
    return error_of(code, call);
  }

  CURLcode run(CURL* handle, const std::stop_token& stop) {
    // The thread's multi handle is busy if this call is made inside a callback of another call.
    // If the server's certificate subject is checked, the connection belongs to the client instead of the
    // thread, and can outlive the thread.
    if (stop.stop_possible() && server_.options.server_common_name.empty() && !multi_for_thread().busy) {
      ThreadMulti& mine = multi_for_thread();
      mine.busy = true;
      const CURLcode result = run_in(mine.multi, handle, stop);
      mine.busy = false;
      return result;
    }
    CURLM* const multi = take();
    if (multi == nullptr) return CURLE_OUT_OF_MEMORY;
    const CURLcode result = run_in(multi, handle, stop);
    give_back(multi, result == CURLE_OK);
    return result;
  }

  // Uses curl's multi interface, because only that can be woken up, so a cancelled call returns at once.
  static CURLcode run_in(CURLM* multi, CURL* handle, const std::stop_token& stop) {
    curl_multi_add_handle(multi, handle);
    CURLcode result = CURLE_ABORTED_BY_CALLBACK;
    {
      std::stop_callback wake(stop, [multi] { curl_multi_wakeup(multi); });
      int running = 1;
      while (running > 0 && !stop.stop_requested()) {
        if (curl_multi_perform(multi, &running) != CURLM_OK) break;
        if (running > 0 && !stop.stop_requested()) curl_multi_poll(multi, nullptr, 0, 60'000, nullptr);
      }
      int left = 0;
      while (const CURLMsg* done = curl_multi_info_read(multi, &left)) {
        if (done->msg == CURLMSG_DONE && done->easy_handle == handle) result = done->data.result;
      }
    }
    curl_multi_remove_handle(multi, handle);
    return result;
  }

  // A multi handle owns the connections that it has made, so each thread keeps its own multi handle.
  struct ThreadMulti {
    CURLM* multi = curl_multi_init();
    bool busy = false;
    ~ThreadMulti() { curl_multi_cleanup(multi); }
  };
  static ThreadMulti& multi_for_thread() {
    thread_local ThreadMulti mine;
    return mine;
  }

  Error error_of(CURLcode code, const Call& call) const {
    const std::string where = server_.name();
    if (call.stop.stop_requested()) return make_error(ErrorCode::kCancelled, "cancelled");
    if (call.threw)
      return make_error(ErrorCode::kResourceExhausted, "the answer of " + where + " could not be handled");
    if (call.is_packed)
      return make_error(ErrorCode::kIo, "the answer of " + where + " has an unsupported Transfer-Encoding");
    if (call.framing.is_malformed())
      return make_error(ErrorCode::kIo, "the answer of " + where + " has malformed chunks");
    if (call.too_large)
      return make_error(ErrorCode::kResourceExhausted, "the answer of " + where + " is too large");
    return server_.error_of(code, call.message);
  }

  const CurlServer server_;
  std::mutex mutex_;
  std::vector<CURLM*> idle_;  // guarded by mutex_
};

}  // namespace

Result<std::unique_ptr<AsyncClient>> make_async_client(const ClientOptions& options) {
  if (options.base_url.empty()) return make_error(ErrorCode::kInvalidArgument, "no server address");
  return std::unique_ptr<AsyncClient>(std::make_unique<ClientImpl>(options));
}

Result<std::unique_ptr<Client>> make_client(const ClientOptions& options) {
  COX_ASSIGN_OR_RETURN(std::unique_ptr<AsyncClient> client, make_async_client(options));
  return std::unique_ptr<Client>(std::move(client));
}

}  // namespace coxswain::http
