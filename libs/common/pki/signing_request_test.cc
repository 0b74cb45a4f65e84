#include "libs/common/pki/signing_request.h"

#include <catch2/catch.hpp>

#include "libs/common/files/whole_file.h"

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
  CHECK_FALSE(pki::check_signing_request(kOwnCurveRequest).ok());
  std::string many;
  for (int i = 0; i < 33; ++i) many += kCertificate;
  CHECK(pki::check_certificates(many).error().message == "there may be at most 32 certificates");
}
