#include "libs/common/tls/certificate_list.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>

namespace coxswain::tls {
namespace {

using std::string_view_literals::operator""sv;

// Reads from the front of some bytes. After an error, everything that it returns is empty.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : left_(bytes) {}
  bool ok() const { return ok_; }
  bool at_end() const { return left_.empty(); }

  std::string_view take(std::size_t size) {
    if (size > left_.size()) return fail();
    const std::string_view taken = left_.substr(0, size);
    left_.remove_prefix(size);
    return taken;
  }
  std::size_t number(std::size_t size) {
    std::size_t value = 0;
    for (const char byte : take(size)) value = value << 8 | static_cast<std::uint8_t>(byte);
    return value;
  }
  // Reads length-prefixed bytes. The prefix has `size_of_size` bytes.
  std::string_view sized(std::size_t size_of_size) { return take(number(size_of_size)); }

  std::string_view left() const { return left_; }
  bool next_is(char tag) const { return !left_.empty() && left_.front() == tag; }
  // The contents of the next element of DER.
  std::string_view element(char tag) {
    if (!next_is(tag)) return fail();
    take(1);
    const std::size_t first = number(1);
    if (first < 0x80) return take(first);
    if (first != 0x81 && first != 0x82) return fail();
    const std::size_t size = number(first - 0x80);
    return size < (first == 0x81 ? 0x80 : 0x100) ? fail() : take(size);
  }

 private:
  std::string_view fail() {
    ok_ = false;
    left_ = {};
    return {};
  }
  std::string_view left_;
  bool ok_ = true;
};

constexpr char kBoolean = 0x01, kInteger = 0x02, kOctets = 0x04, kIdentifier = 0x06, kSequence = 0x30,
               kSet = 0x31;
constexpr char kVersion = static_cast<char>(0xa0), kCurve = kVersion, kPublicKey = static_cast<char>(0xa1);

// How the algorithm of a key begins: its identifier, and for elliptic curves the identifier of the curve.
constexpr std::array kKeys = {
    "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01"sv,                                  // RSA
    "\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x0a"sv,                                  // RSA, for PSS only
    "\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07"sv,  // P-256
    "\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x05\x2b\x81\x04\x00\x22"sv,              // P-384
    "\x06\x07\x2a\x86\x48\xce\x3d\x02\x01\x06\x05\x2b\x81\x04\x00\x23"sv,              // P-521
    "\x06\x03\x2b\x65\x70"sv,                                                          // Ed25519
    "\x06\x03\x2b\x65\x71"sv,                                                          // Ed448
};

constexpr std::string_view kEllipticKey = "\x06\x07\x2a\x86\x48\xce\x3d\x02\x01";

bool is_cheap_algorithm(std::string_view algorithm) {
  return std::any_of(kKeys.begin(), kKeys.end(),
                     [algorithm](std::string_view known) { return algorithm.starts_with(known); });
}

bool is_cheap(std::string_view key) { return is_cheap_algorithm(Reader(key).element(kSequence)); }

// The key can define a custom curve, even if its PKCS #8 wrapper names a standard curve.
bool is_cheap_elliptic_key(std::string_view key) {
  Reader fields(Reader(key).element(kSequence));
  fields.element(kInteger);  // version
  fields.element(kOctets);   // the secret
  if (fields.next_is(kCurve) && !is_cheap_algorithm(std::string(kEllipticKey).append(fields.element(kCurve))))
    return false;
  if (fields.next_is(kPublicKey)) fields.element(kPublicKey);
  return fields.ok() && fields.at_end();
}

// OpenSSL copies the name of the issuer for each CRL distribution point whose name is relative to it. RFC
// 5280 advises against such names.
bool has_only_full_names(std::string_view extension) {
  constexpr char kName = '\xa0', kFullName = '\xa0', kReasons = '\x81', kIssuer = '\xa2';
  Reader value(extension);
  Reader points(value.element(kSequence));
  while (!points.at_end()) {
    Reader point(points.element(kSequence));
    if (point.next_is(kReasons) || point.next_is(kIssuer)) continue;  // it has no name
    if (!Reader(point.element(kName)).next_is(kFullName)) return false;
  }
  return value.ok();
}

// Returns whether all extensions are well-formed, and `is_good` accepts those with the identifier `wanted`.
bool check_extensions(std::string_view list, std::string_view wanted, bool (*is_good)(std::string_view)) {
  Reader extensions(list);
  while (!extensions.at_end()) {
    Reader extension(extensions.element(kSequence));
    const std::string_view identifier = extension.element(kIdentifier);
    if (extension.next_is(kBoolean)) extension.element(kBoolean);
    const std::string_view value = extension.element(kOctets);
    if (!extension.ok() || (identifier == wanted && !is_good(value))) return false;
  }
  return true;
}

// `fields` are those that follow the key.
bool has_cheap_extensions(Reader fields) {
  constexpr char kExtensions = '\xa3';
  constexpr std::string_view kDistributionPoints = "\x55\x1d\x1f";
  for (const char unique_id : {'\x81', '\x82'})
    if (fields.next_is(unique_id)) fields.element(unique_id);
  if (fields.at_end()) return fields.ok();
  Reader wrapper(fields.element(kExtensions));
  return check_extensions(wrapper.element(kSequence), kDistributionPoints, has_only_full_names) &&
         wrapper.ok();
}

// OpenSSL parses the elements of an ASN.1 list even if its tag marks it as primitive.
bool may_hold_elements(char tag, int depth) {
  constexpr int kDepthOfExtensionValue = 5, kDepthOfAlternativeName = 7;
  constexpr char kDnsName = '\x82', kPrimitiveSequence = 0x10, kPrimitiveSet = 0x11;
  if (tag == kOctets) return depth == kDepthOfExtensionValue;
  if (tag == kDnsName) return depth != kDepthOfAlternativeName;
  const bool is_universal_and_primitive = (tag & 0xe0) == 0;
  return !is_universal_and_primitive || tag == kPrimitiveSequence || tag == kPrimitiveSet;
}

// Bytes that are not strict DER, or are nested deeply, count as elements of the smallest size.
std::size_t count_elements(std::string_view bytes, int depth) {
  constexpr int kMostDepth = 16, kLongTag = 0x1f;
  std::size_t count = 0;
  for (Reader reader(bytes); !reader.at_end(); ++count) {
    const std::string_view rest = reader.left();
    const char tag = rest.front();
    const std::string_view inside = reader.element(tag);
    if (!reader.ok() || (tag & kLongTag) == kLongTag || depth == kMostDepth) return count + rest.size() / 2;
    if (may_hold_elements(tag, depth)) count += count_elements(inside, depth + 1);
  }
  return count;
}

// Go skips other types of strings, so kubectl would not show them.
bool is_plain_name(std::string_view name) {
  constexpr char kTeletex = 0x14;
  constexpr std::string_view kStringTags = "\x0c\x12\x13\x14\x16";
  Reader parts(name);
  while (!parts.at_end()) {
    Reader set(parts.element(kSet));
    while (!set.at_end()) {
      Reader pair(set.element(kSequence));
      pair.element(kIdentifier);
      if (pair.at_end() || !kStringTags.contains(pair.left().front())) return false;
      const char tag = pair.left().front();
      const auto is_hidden = [tag](unsigned char c) {
        return c < 0x20 || c == 0x7f || (c > 0x7f && tag == kTeletex);
      };
      if (std::ranges::any_of(pair.element(tag), is_hidden) || !pair.ok() || !pair.at_end()) return false;
    }
  }
  return parts.ok();
}

// Only OpenSSL reads a DNS name, an address or a URI that consists of several pieces.
bool has_whole_names(std::string_view alternative_names) {
  constexpr std::string_view kNameTags = "\xa0\x81\x82\xa3\xa4\xa5\x86\x87\x88";
  Reader value(alternative_names);
  Reader names(value.element(kSequence));
  while (!names.at_end() && kNameTags.contains(names.left().front())) names.element(names.left().front());
  return value.ok() && value.at_end() && names.ok() && names.at_end();
}

bool are_plain_extensions(Reader values) {
  constexpr std::string_view kAlternativeNames = "\x55\x1d\x11";
  return check_extensions(values.element(kSequence), kAlternativeNames, has_whole_names) && values.ok() &&
         values.at_end();
}

// OpenSSL reads the first list of extensions, also under an old identifier of Microsoft. Go reads all lists
// with the standard identifier, and skips those that are not strict DER.
bool are_plain_attributes(Reader attributes) {
  constexpr std::string_view kStandard = "\x2a\x86\x48\x86\xf7\x0d\x01\x09\x0e";
  constexpr std::string_view kMicrosoft = "\x2b\x06\x01\x04\x01\x82\x37\x02\x01\x0e";
  int lists = 0;
  while (!attributes.at_end()) {
    Reader attribute(attributes.element(kSequence));
    const std::string_view identifier = attribute.element(kIdentifier);
    const Reader values(attribute.element(kSet));
    if (!attribute.ok() || !attribute.at_end() || identifier == kMicrosoft) return false;
    if (identifier == kStandard && (++lists > 1 || !are_plain_extensions(values))) return false;
  }
  return true;
}

}  // namespace

std::size_t elements_of_certificate(std::string_view certificate) { return count_elements(certificate, 0); }

bool is_cheap_certificate(std::string_view certificate) {
  Reader signed_part(Reader(certificate).element(kSequence));
  Reader fields(signed_part.element(kSequence));
  if (fields.next_is(kVersion)) fields.element(kVersion);
  fields.element(kInteger);                               // serial number
  for (int i = 0; i < 4; ++i) fields.element(kSequence);  // signature, issuer, validity, subject
  return is_cheap(fields.element(kSequence)) && has_cheap_extensions(fields);
}

bool asks_with_cheap_key(std::string_view request) {
  Reader signed_part(Reader(request).element(kSequence));
  Reader fields(signed_part.element(kSequence));
  fields.element(kInteger);   // version
  fields.element(kSequence);  // subject
  return is_cheap(fields.element(kSequence));
}

bool has_unambiguous_names(std::string_view request) {
  constexpr char kAttributes = '\xa0';
  Reader signed_part(Reader(request).element(kSequence));
  Reader fields(signed_part.element(kSequence));
  fields.element(kInteger);  // version
  if (!is_plain_name(fields.element(kSequence))) return false;
  fields.element(kSequence);  // key
  if (fields.next_is(kAttributes) && !are_plain_attributes(Reader(fields.element(kAttributes)))) return false;
  return fields.ok() && fields.at_end();
}

bool is_cheap_private_key(std::string_view key) {
  Reader fields(Reader(key).element(kSequence));
  fields.element(kInteger);  // version
  if (fields.next_is(kOctets)) return is_cheap_elliptic_key(key);
  if (fields.next_is(kSequence)) {
    const std::string_view algorithm = fields.element(kSequence);
    return is_cheap_algorithm(algorithm) &&
           (!algorithm.starts_with(kEllipticKey) || is_cheap_elliptic_key(fields.element(kOctets)));
  }
  for (int i = 0; i < 8; ++i) fields.element(kInteger);  // an RSA key has eight numbers, and a DSA key five
  return fields.ok() && fields.at_end();
}

bool may_read_certificates(std::string_view message, bool tls_1_3) {
  Reader reader(message);
  reader.take(4);  // type and size
  if (tls_1_3) reader.sized(1);
  Reader list(reader.sized(3));
  std::size_t count = 0;
  while (!list.at_end()) {
    if (++count > kMostCertificates || !is_cheap_certificate(list.sized(3))) return false;
    if (tls_1_3) list.sized(2);  // extensions
  }
  return reader.ok() && list.ok();
}

}  // namespace coxswain::tls
