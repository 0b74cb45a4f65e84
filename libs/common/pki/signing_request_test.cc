#include "libs/common/pki/signing_request.h"

#include <catch2/catch.hpp>

#include "libs/common/files/whole_file.h"
#include "libs/common/tls/certificate_list.h"

using namespace coxswain;  // NOLINT: a test

namespace {

// openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=u
const std::string kRequest = R"(-----BEGIN CERTIFICATE REQUEST-----
MIHGMG4CAQAwDDEKMAgGA1UEAwwBdTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IA
BGKi2mXa370JS4ah+3ZrZygxIuwOWv80EbVRBjpRNvavlfuX8hgNKIfTFogBgYqv
O2G/u1V3NBE+iakvVgDbqpqgADAKBggqhkjOPQQDAgNIADBFAiEA5AJ/wsSBVMtl
8bD4RKoxbEFOOMBEtMeRqTcd6soU8r8CIC96f9YDlw9LRV6HPax0okr8EVdKc/fX
8qbGB7/t0aF/
-----END CERTIFICATE REQUEST-----
)";
const std::string kCertificate = R"(-----BEGIN CERTIFICATE-----
MIIBEjCBuQIUQKXtHkZaXtcOnyOfT5yWbLN5KOcwCgYIKoZIzj0EAwIwDDEKMAgG
A1UEAwwBdTAeFw0yNjEyMjQxMzUzMjhaFw0yNjEyMjUxMzUzMjhaMAwxCjAIBgNV
BAMMAXUwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARiotpl2t+9CUuGoft2a2co
MSLsDlr/NBG1UQY6UTb2r5X7l/IYDSiH0xaIAYGKrzthv7tVdzQRPompL1YA26qa
MAoGCCqGSM49BAMCA0gAMEUCIQD3fEfp3kbuN+vfft6RYpzely0Lhz4RAwfrZbcz
LMSvjQIgVEvkA37aioeH3d3Mv7UnS8jXVKy4l4sl1aKkfKUc7SU=
-----END CERTIFICATE-----
)";

// openssl ecparam -name P-256 -param_enc explicit -genkey; openssl req -new -key ... -subj /CN=u
const std::string kOwnCurveRequest = R"(-----BEGIN CERTIFICATE REQUEST-----
MIIBvDCCAWICAQAwDDEKMAgGA1UEAwwBdTCCAUswggEDBgcqhkjOPQIBMIH3AgEB
MCwGByqGSM49AQECIQD/////AAAAAQAAAAAAAAAAAAAAAP///////////////zBb
BCD/////AAAAAQAAAAAAAAAAAAAAAP///////////////AQgWsY12Ko6k+ez671V
dpiGvGUdBrDMU7D2O848PifSYEsDFQDEnTYIhucEk2pmeOETnSa3gZ9+kARBBGsX
0fLhLEJH+Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT+NC4v4af5uO5+tKfA+eFivO
M1drMV7Oy7ZAaDe/UfUCIQD/////AAAAAP//////////vOb6racXnoTzucrC/GMl
UQIBAQNCAASbWBp0Z1sAszuUVs5WdF3Yr7ngB8daYT/T9lV62UWFqygxGLoynrlm
DHpc4/QjNOhrihmbdIyG7bUC6YPzKoJLoAAwCgYIKoZIzj0EAwIDSAAwRQIhAKqw
VItelJQlmmUf2kCGYyAe18qHkfRo1JbOpxIs1aBsAiAwLJKSnuZZeQr3dVM7StKM
3YRSN9axKMNpELtC/6w2Iw==
-----END CERTIFICATE REQUEST-----
)";

// openssl req -new -newkey rsa:512 -pkeyopt rsa_keygen_pubexp:4294967297 -nodes -subj /CN=u
const std::string kLargeExponentRequest = R"(-----BEGIN CERTIFICATE REQUEST-----
MIHHMHMCAQAwDDEKMAgGA1UEAwwBdTBeMA0GCSqGSIb3DQEBAQUAA00AMEoCQQDT
/3IhoJe3g3/Dwn36cl4FHjcHSZ4LWy5f82CgRYyJ5Z9F3jKoEz50ZIPO+urMK9Ci
z+XUnYE6nxjE8BUYGaIhAgUBAAAAAaAAMA0GCSqGSIb3DQEBCwUAA0EAB1mP657B
ctXWrPfpIH/uADtrxvQQmAkKVDYZr9WrE+0aSL5yOi+VnBmTXP/PoHn/bWOeAXme
L1ePBBHY/1mIPA==
-----END CERTIFICATE REQUEST-----
)";

// A short element of DER.
std::string der(char tag, const std::string& contents = "") {
  return std::string{tag, static_cast<char>(contents.size())} + contents;
}

}  // namespace

TEST_CASE("requests for certificates need a valid signature") {
  CHECK(pki::check_signing_request(kRequest).ok());
  CHECK(pki::check_signing_request("before\n" + kRequest).ok());
  for (const std::string& text : {std::string(), std::string("x"), kCertificate})
    CHECK(pki::check_signing_request(text).error().message == "PEM block type must be CERTIFICATE REQUEST");
  std::string changed = kRequest;
  const std::size_t at = changed.size() - 60;  // an offset inside the signature
  changed[at] = changed[at] == 'A' ? 'B' : 'A';
  CHECK_FALSE(pki::check_signing_request(changed).ok());
}

TEST_CASE("a request cannot hide behind another one") {
  CHECK_FALSE(pki::check_signing_request("\xef\xbb\xbf" + kRequest + kRequest).ok());
  std::string with_more = kRequest;
  with_more.insert(with_more.find("\n-----END"), "-:\nAAAA");
  CHECK_FALSE(pki::check_signing_request(with_more).ok());
}

TEST_CASE("a request cannot have names that kubectl does not show") {
  const std::string standard = der(6, "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x0e");
  const auto name = [](char tag, const std::string& text) {
    return der(0x31, der(0x30, der(6, "\x55\x04\x03") + der(tag, text)));
  };
  const auto list = [](const std::string& identifier, const std::string& names) {
    return der(0x30, identifier +
                         der(0x31, der(0x30, der(0x30, der(6, "\x55\x1d\x11") + der(4, der(0x30, names))))));
  };
  const std::string user = name(0x0c, "u"), host = der('\x82', "h");
  const struct {
    const char* what;
    std::string subject, attributes;
    bool is_accepted = false;
  } cases[] = {
      {"plain names", user + name(0x13, "v"), list(standard, host), true},
      {"a UniversalString", user + name(0x1c, std::string("\0\0\0v", 4)), ""},
      {"a carriage return", name(0x0c, "v\ru"), ""},
      {"the list of Microsoft", user, list(der(6, "\x2b\x06\x01\x04\x01\x82\x37\x02\x01\x0e"), host)},
      {"two lists", user, list(standard, host) + list(standard, host)},
      {"a length in its long form", user, list("\x06\x81" + standard.substr(1), host)},
      {"a DNS name in pieces", user, list(standard, der('\xa2', der(0x16, "h")))},
  };
  for (const auto& test : cases) {
    INFO(test.what);
    const std::string fields =
        der(2, "0") + der(0x30, test.subject) + der(0x30) + der('\xa0', test.attributes);
    CHECK(tls::has_unambiguous_names(der(0x30, der(0x30, fields))) == test.is_accepted);
  }
}

TEST_CASE("a certificate list may contain only CERTIFICATE PEM blocks") {
  CHECK(pki::check_certificates(kCertificate).ok());
  CHECK(pki::check_certificates(kCertificate + kCertificate).ok());
  CHECK(pki::check_certificates("").error().message == "must contain at least one CERTIFICATE PEM block");
  CHECK(pki::check_certificates(kCertificate + kRequest).error().message ==
        "only CERTIFICATE PEM blocks are allowed, found \"CERTIFICATE REQUEST\"");
}

// Reading the key of own_curve.pem takes 0.2 s, and a user could send thousands of them in one request.
TEST_CASE("keys that are expensive to read are refused") {
  const Result<std::string> own_curve = read_file("libs/common/tls/own_curve.pem");
  REQUIRE(own_curve.ok());
  CHECK_FALSE(pki::check_certificates(*own_curve).ok());
  const std::string damaged = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n";
  CHECK_FALSE(pki::check_key_of_certificate(kCertificate, damaged).ok());
  CHECK(pki::check_key_of_certificate(*own_curve, damaged).ok());  // neither is read
  CHECK_FALSE(pki::check_signing_request(kOwnCurveRequest).ok());
  CHECK_FALSE(pki::check_signing_request(kLargeExponentRequest).ok());
  std::string many;
  for (int i = 0; i < 33; ++i) many += kCertificate;
  CHECK(pki::check_certificates(many).error().message == "there may be at most 32 certificates");
}
