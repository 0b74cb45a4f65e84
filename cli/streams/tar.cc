#include "cli/streams/tar.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {
namespace {

struct TarField {
  std::size_t at, size;
};
constexpr TarField kName{0, 100}, kMode{100, 8}, kUser{108, 8}, kGroup{116, 8}, kSize{124, 12},
    kModified{136, 12}, kChecksum{148, 8}, kType{156, 1}, kLink{157, 100}, kMagic{257, 8}, kFolder{345, 155};
constexpr char kLongName = 'L', kLongLink = 'K', kPax = 'x', kGlobalPax = 'g';

Error damaged(const std::string& how) {
  return make_error(ErrorCode::kCorruption, "the archive from the container is damaged: " + how);
}

std::string text_in(std::string_view bytes) { return std::string(bytes.substr(0, bytes.find('\0'))); }
std::string text_at(std::string_view head, TarField field) {
  return text_in(head.substr(field.at, field.size));
}

// Numbers are octal. A first byte of 0x80 announces a larger one in binary.
std::optional<std::uint64_t> number_at(std::string_view head, TarField field) {
  std::uint64_t out = 0;
  if (head[field.at] == '\x80') {
    for (const char byte : head.substr(field.at + 1, field.size - 1)) {
      if (out >> 55 != 0) return std::nullopt;
      out = out << 8 | static_cast<unsigned char>(byte);
    }
    return out;
  }
  const std::string text = text_at(head, field);
  for (const char digit : trim(text)) {
    if (digit < '0' || digit > '7') return std::nullopt;
    out = out * 8 + static_cast<unsigned>(digit - '0');
  }
  return out;
}

void put_number(std::string& head, TarField field, std::uint64_t number) {
  const bool is_octal = number >> (3 * (field.size - 1)) == 0;
  for (std::size_t i = field.size - (is_octal ? 1 : 0); i-- > 0; number >>= is_octal ? 3 : 8)
    head[field.at + i] = static_cast<char>(is_octal ? '0' + (number & 7) : number & 0xff);
  if (!is_octal) head[field.at] = '\x80';
}

std::uint64_t checksum_of(std::string_view head) {
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < head.size(); ++i)
    sum += i >= kChecksum.at && i < kChecksum.at + kChecksum.size ? ' ' : static_cast<unsigned char>(head[i]);
  return sum;
}

std::string head_block(const TarEntry& entry, char type) {
  std::string head(kTarBlockBytes, '\0');
  entry.name.copy(&head[kName.at], kName.size);
  entry.link.copy(&head[kLink.at], kLink.size);
  std::string_view("ustar  ").copy(&head[kMagic.at], kMagic.size);  // GNU's format
  head[kType.at] = type;
  put_number(head, kMode, entry.mode);
  put_number(head, kUser, entry.user);
  put_number(head, kGroup, entry.group);
  put_number(head, kSize, entry.size);
  put_number(head, kModified, entry.modified);
  put_number(head, kChecksum, checksum_of(head));
  return head;
}

std::string long_text(const std::string& text, char type) {
  if (text.size() < kName.size) return {};
  return head_block({.name = "././@LongLink", .size = text.size() + 1}, type) + text + '\0' +
         tar_padding(text.size() + 1);
}

TarEntry::Type type_of(char type, const std::string& name) {
  if (type == '0' || type == '\0' || type == '7')
    return name.ends_with('/') ? TarEntry::Type::kFolder : TarEntry::Type::kFile;
  return type == '1' || type == '2' || type == '5' ? static_cast<TarEntry::Type>(type)
                                                   : TarEntry::Type::kOther;
}

}  // namespace

std::string tar_head(const TarEntry& entry) {
  return long_text(entry.link, kLongLink) + long_text(entry.name, kLongName) +
         head_block(entry, static_cast<char>(entry.type));
}

std::string tar_padding(std::uint64_t size) {
  return std::string((kTarBlockBytes - size % kTarBlockBytes) % kTarBlockBytes, '\0');
}

Result<void> TarReader::feed(std::string_view bytes, Visitor& visitor) {
  while (!bytes.empty() && !is_complete_) {
    const std::uint64_t wanted = content_left_ > 0   ? content_left_
                                 : padding_left_ > 0 ? padding_left_
                                                     : kTarBlockBytes - held_.size();
    const std::string_view piece = bytes.substr(0, std::min<std::uint64_t>(wanted, bytes.size()));
    bytes.remove_prefix(piece.size());
    if (content_left_ > 0) {
      if (extension_ != 0)
        held_ += piece;
      else
        COX_RETURN_IF_ERROR(visitor.write(piece));
      content_left_ -= piece.size();
      if (content_left_ == 0) COX_RETURN_IF_ERROR(end_content(visitor));
    } else if (padding_left_ > 0) {
      padding_left_ -= piece.size();
    } else if (held_.append(piece).size() == kTarBlockBytes) {
      COX_RETURN_IF_ERROR(take_head(visitor));
    }
  }
  return {};
}

Result<void> TarReader::take_head(Visitor& visitor) {
  const std::string head = std::exchange(held_, {});
  is_complete_ = head.find_first_not_of('\0') == std::string::npos;
  if (is_complete_) return {};
  const std::optional<std::uint64_t> size = number_at(head, kSize);
  if (!size || number_at(head, kChecksum) != checksum_of(head))
    return damaged("an entry has an invalid header");
  const char type = head[kType.at];
  if (type == kLongName || type == kLongLink || type == kPax || type == kGlobalPax) {
    if (*size > kMostExtensionBytes) return damaged("an extended header is too large");
    extension_ = type;
    content_left_ = *size;
  } else {
    const std::string folder = text_at(head, kMagic) == "ustar" ? text_at(head, kFolder) : "";
    TarEntry entry;
    entry.name =
        std::exchange(name_, {}).value_or((folder.empty() ? "" : folder + "/") + text_at(head, kName));
    entry.link = std::exchange(link_, {}).value_or(text_at(head, kLink));
    entry.type = type_of(type, entry.name);
    entry.size = std::exchange(size_, {}).value_or(*size);
    if (type >= '1' && type <= '6') entry.size = 0;  // these types have no content
    entry.mode = number_at(head, kMode).value_or(0644);
    if (std::max(entry.name.size(), entry.link.size()) > kMostNameBytes) return damaged("a name is too long");
    content_left_ = entry.size;
    COX_RETURN_IF_ERROR(visitor.begin(entry));
  }
  padding_left_ = tar_padding(content_left_).size();
  return content_left_ == 0 ? end_content(visitor) : Result<void>();
}

Result<void> TarReader::end_content(Visitor& visitor) {
  return extension_ != 0 ? take_extension() : visitor.end();
}

Result<void> TarReader::take_extension() {
  const std::string content = std::exchange(held_, {});
  const char type = std::exchange(extension_, 0);
  if (type == kLongName) name_ = text_in(content);
  if (type == kLongLink) link_ = text_in(content);
  // Each record of pax is "LENGTH KEY=VALUE\n".
  for (std::string_view rest = content; type == kPax && !rest.empty();) {
    const std::size_t space = rest.find(' ');
    const std::uint64_t length = parse_uint64(rest.substr(0, space)).value_or(0);
    if (space == rest.npos || length < space + 2 || length > rest.size())
      return damaged("an extended header is invalid");
    const std::string_view record = rest.substr(space + 1, length - space - 2);
    rest.remove_prefix(length);
    if (record.starts_with("path=")) name_ = text_in(record.substr(5));
    if (record.starts_with("linkpath=")) link_ = text_in(record.substr(9));
    if (record.starts_with("size=") && !(size_ = parse_uint64(record.substr(5))))
      return damaged("a size is invalid");
  }
  return {};
}

std::optional<std::vector<std::string>> parts_below(std::string_view root, std::string_view name) {
  std::vector<std::string> parts = split(name, '/');
  std::erase_if(parts, [](const std::string& part) { return part.empty() || part == "."; });
  if (name.starts_with('/') || name.contains('\0') || std::ranges::count(parts, "..") > 0)
    return std::nullopt;
  if (root == ".") return parts;
  if (parts.empty() || parts.front() != root) return std::nullopt;
  parts.erase(parts.begin());
  return parts;
}

}  // namespace coxswain::cli::streams
