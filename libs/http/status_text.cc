// The reason phrase of an HTTP status, and the Status object that a client gets when the HTTP server itself
// refuses its request.
#include "libs/http/exchange.h"

namespace coxswain::http {

const char* reason_phrase(int status) {
  switch (status) {
    case 101:
      return "Switching Protocols";
    case 200:
      return "OK";
    case 201:
      return "Created";
    case 202:
      return "Accepted";
    case 204:
      return "No Content";
    case 301:
      return "Moved Permanently";
    case 304:
      return "Not Modified";
    case 307:
      return "Temporary Redirect";
    case 400:
      return "Bad Request";
    case 401:
      return "Unauthorized";
    case 403:
      return "Forbidden";
    case 404:
      return "Not Found";
    case 405:
      return "Method Not Allowed";
    case 406:
      return "Not Acceptable";
    case 408:
      return "Request Timeout";
    case 409:
      return "Conflict";
    case 410:
      return "Gone";
    case 412:
      return "Precondition Failed";
    case 413:
      return "Request Entity Too Large";
    case 415:
      return "Unsupported Media Type";
    case 417:
      return "Expectation Failed";
    case 422:
      return "Unprocessable Entity";
    case 429:
      return "Too Many Requests";
    case 431:
      return "Request Header Fields Too Large";
    case 500:
      return "Internal Server Error";
    case 501:
      return "Not Implemented";
    case 502:
      return "Bad Gateway";
    case 503:
      return "Service Unavailable";
    case 504:
      return "Gateway Timeout";
    case 505:
      return "HTTP Version Not Supported";
    case 507:
      return "Insufficient Storage";
    default:
      return "Status";
  }
}

std::string status_body(int status, const std::string& message) {
  const char* reason = "BadRequest";
  if (status == 413)
    reason = "RequestEntityTooLarge";
  else if (status == 401)
    reason = "Unauthorized";
  else if (status == 415)
    reason = "UnsupportedMediaType";
  else if (status == 408)
    reason = "Timeout";
  else if (status == 429)
    reason = "TooManyRequests";
  else if (status == 503)
    reason = "ServiceUnavailable";
  else if (status >= 500)
    reason = "InternalError";
  std::string text;
  for (const char c : message) {
    if (c == '"' || c == '\\') text += '\\';
    if (static_cast<unsigned char>(c) >= 0x20) text += c;
  }
  return R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":")" + text +
         R"(","reason":")" + reason + R"(","code":)" + std::to_string(status) + "}\n";
}

}  // namespace coxswain::http
