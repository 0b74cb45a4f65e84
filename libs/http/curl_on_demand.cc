// Stands in for libcurl in a program that seldom needs it, and loads it at the first call (decision 0121). If
// a function is missing here, the linker takes it from libcurl, which is then loaded at every start again.
#include <dlfcn.h>

#include <cstdarg>
#include <cstdio>
#include <cstdlib>

// libcurl must not find these functions when it calls its own.
#pragma GCC visibility push(hidden)
#include <curl/curl.h>
#pragma GCC visibility pop

namespace {

void* find_in_libcurl(const char* name) {
  static void* const library = ::dlopen("libcurl.so.4", RTLD_LAZY);
  if (void* const function = library == nullptr ? nullptr : ::dlsym(library, name)) return function;
  std::fflush(stdout);
  std::fprintf(stderr, "error: cannot load %s from libcurl.so.4: install the package libcurl4\n", name);
  std::_Exit(127);  // the code with which the loader ends a program that lacks a library
}

}  // namespace

#define COX_LIBCURL(name)                                                                   \
  [] {                                                                                      \
    static const auto function = reinterpret_cast<decltype(&name)>(find_in_libcurl(#name)); \
    return function;                                                                        \
  }()

// The number of an option tells the type of its value.
#define COX_SET_OPTION(name, handle, option)                                                    \
  std::va_list rest;                                                                            \
  va_start(rest, option);                                                                       \
  const auto set = COX_LIBCURL(name);                                                           \
  const int type = option - option % CURLOPTTYPE_OBJECTPOINT;                                   \
  const auto code = type == CURLOPTTYPE_LONG    ? set(handle, option, va_arg(rest, long))       \
                    : type == CURLOPTTYPE_OFF_T ? set(handle, option, va_arg(rest, curl_off_t)) \
                                                : set(handle, option, va_arg(rest, void*));     \
  va_end(rest);                                                                                 \
  return code

// The parentheses keep the macros of curl.h away from these names.
CURLcode(curl_easy_setopt)(CURL* handle, CURLoption option, ...) {
  COX_SET_OPTION(curl_easy_setopt, handle, option);
}
CURLMcode(curl_multi_setopt)(CURLM* multi, CURLMoption option, ...) {
  COX_SET_OPTION(curl_multi_setopt, multi, option);
}

CURLcode(curl_easy_getinfo)(CURL* handle, CURLINFO info, ...) {
  std::va_list rest;
  va_start(rest, info);
  void* const out = va_arg(rest, void*);
  va_end(rest);
  return COX_LIBCURL(curl_easy_getinfo)(handle, info, out);
}

CURLcode curl_global_init(long flags) { return COX_LIBCURL(curl_global_init)(flags); }
CURL* curl_easy_init() { return COX_LIBCURL(curl_easy_init)(); }
void curl_easy_cleanup(CURL* handle) { COX_LIBCURL(curl_easy_cleanup)(handle); }
CURLcode curl_easy_perform(CURL* handle) { return COX_LIBCURL(curl_easy_perform)(handle); }
const char* curl_easy_strerror(CURLcode code) { return COX_LIBCURL(curl_easy_strerror)(code); }
CURLcode curl_easy_recv(CURL* handle, void* bytes, size_t size, size_t* taken) {
  return COX_LIBCURL(curl_easy_recv)(handle, bytes, size, taken);
}
CURLcode curl_easy_send(CURL* handle, const void* bytes, size_t size, size_t* taken) {
  return COX_LIBCURL(curl_easy_send)(handle, bytes, size, taken);
}

curl_slist* curl_slist_append(curl_slist* list, const char* text) {
  return COX_LIBCURL(curl_slist_append)(list, text);
}
void curl_slist_free_all(curl_slist* list) { COX_LIBCURL(curl_slist_free_all)(list); }

CURLM* curl_multi_init() { return COX_LIBCURL(curl_multi_init)(); }
CURLMcode curl_multi_cleanup(CURLM* multi) { return COX_LIBCURL(curl_multi_cleanup)(multi); }
CURLMcode curl_multi_wakeup(CURLM* multi) { return COX_LIBCURL(curl_multi_wakeup)(multi); }
CURLMcode curl_multi_add_handle(CURLM* multi, CURL* handle) {
  return COX_LIBCURL(curl_multi_add_handle)(multi, handle);
}
CURLMcode curl_multi_remove_handle(CURLM* multi, CURL* handle) {
  return COX_LIBCURL(curl_multi_remove_handle)(multi, handle);
}
CURLMcode curl_multi_perform(CURLM* multi, int* running) {
  return COX_LIBCURL(curl_multi_perform)(multi, running);
}
CURLMsg* curl_multi_info_read(CURLM* multi, int* left) {
  return COX_LIBCURL(curl_multi_info_read)(multi, left);
}
CURLMcode curl_multi_poll(CURLM* multi, curl_waitfd more[], unsigned count, int timeout_ms, int* ready) {
  return COX_LIBCURL(curl_multi_poll)(multi, more, count, timeout_ms, ready);
}
CURLMcode curl_multi_socket_action(CURLM* multi, curl_socket_t socket, int events, int* running) {
  return COX_LIBCURL(curl_multi_socket_action)(multi, socket, events, running);
}
