// The small parsers for texts in headers and objects, and for the answers of other servers. All of them get
// each input.
#include <cstddef>
#include <cstdint>
#include <string>
#include <thread>

#include "libs/api/openapi/extension_part.h"
#include "libs/api/openapi/gnostic.h"
#include "libs/api/rules/cidr.h"
#include "libs/api/rules/cron_schedule.h"
#include "libs/api/rules/job_indexes.h"
#include "libs/api/rules/json_path.h"
#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/common/pki/signing_request.h"
#include "libs/common/regex/regex.h"
#include "libs/http/gzip.h"
#include "libs/registry/admission/webhook.h"
#include "libs/registry/aggregation/extension_apis.h"
#include "libs/registry/authentication/account_tokens.h"
#include "libs/registry/custom/formats.h"
#include "libs/registry/request/media.h"
#include "libs/store/open.h"
#include "tests/fuzz/grow.h"

namespace {

using namespace coxswain;  // NOLINT

void read_pattern(const std::string& text) {
  constexpr std::string_view kText = "aab 1.2\nÉλ";
  const Result<Regex> regex = Regex::compile(text);
  if (!regex.ok()) return;
  const bool is_found = regex->search(kText);
  COX_CHECK(is_found == (regex->find(kText).data() != nullptr));
  // This alternative never matches, but makes the automaton run the pattern instead of RE2. They may differ
  // only for \B, which RE2 also tries between the bytes of a character.
  const Result<Regex> large = Regex::compile("~.{1000}|" + text);
  if (large.ok() && !text.contains("\\B")) COX_CHECK(large->find(kText).data() == regex->find(kText).data());
}

void read_field(const std::string& text) {
  if (const auto range = api::parse_cidr(text)) {
    const auto again = api::parse_cidr(range->to_string());
    COX_CHECK(again && again->contains(*range));
  }
  if (const auto indexes = api::parse_job_indexes(text, 100'000); indexes.ok() && !indexes->empty()) {
    const auto again = api::parse_job_indexes(api::write_job_indexes(*indexes), 100'000);
    COX_CHECK(again.ok() && api::count_job_indexes(*again) == api::count_job_indexes(*indexes));
  }
  (void)api::parse_cron_schedule(text);
  static const json::Value document = *json::parse(R"({"a":[{"b":"c","d":1},[2,null]],"e.f":true})");
  (void)api::find_json_path(text, document, 10'000);
  read_pattern(text);
  for (const char* format :
       {"date-time", "date", "duration", "byte", "uri", "email", "hostname", "ipv6", "cidr", "mac", "uuid",
        "isbn", "creditcard", "hexcolor", "rgbcolor", "k8s-short-name"})
    (void)registry::custom::find_format(format)(text);
  (void)pki::check_signing_request(text);
  (void)pki::check_certificates(text);
  (void)pki::check_key_of_certificate(text, text);
}

// No input may be accepted as a token of this cluster, or as the claims of a token.
void read_token(const std::string& text) {
  static const auto keys = store::open_memory_store().value();
  static registry::AccountTokens tokens(*keys);
  while (tokens.complete_key()) std::this_thread::yield();
  COX_CHECK(tokens.verify(text, 0) == nullptr);
  COX_CHECK(tokens.verify("e30." + base64url_encode(text) + "." + std::string(86, 'A'), 0) == nullptr);
}

void read_answer(const std::string& text) {
  const Result<json::Value> answer = json::parse(text);
  if (!answer.ok()) return;
  (void)registry::resources_for_discovery(*answer, "a.b", "v1");
  (void)api::openapi::openapi_v2_protobuf(api::openapi::extension_part(*answer, "a.b", "v1"));
  const json::Value settings = json::Value::object({{"name", "a.b"}});
  for (const char* version : {"v1", "v1beta1"}) {
    const auto verdict = registry::read_verdict({settings, settings, true}, version, "u", *answer);
    if (verdict.ok() && verdict->denial) COX_CHECK(verdict->denial->code >= 400);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  constexpr std::size_t kMostUnpacked = 1 << 20;
  if (const auto plain = http::gunzip(input, kMostUnpacked); plain.ok())
    COX_CHECK(plain->size() <= kMostUnpacked);
  const std::string text = grow(input);
  (void)registry::negotiate(text);
  read_field(text);
  read_token(text);
  read_answer(text);
  return 0;
}
