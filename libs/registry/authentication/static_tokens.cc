#include "libs/registry/authentication/static_tokens.h"

#include "libs/common/base/strings.h"

namespace coxswain::registry {
namespace {

// Returns no fields if a quote is not closed.
std::vector<std::string> csv_fields(std::string_view line) {
  std::vector<std::string> fields(1);
  bool is_quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (is_quoted && line.substr(i, 2) == "\"\"")
      fields.back() += line[i++];
    else if (line[i] == '"')
      is_quoted = !is_quoted;
    else if (line[i] == ',' && !is_quoted)
      fields.emplace_back();
    else
      fields.back() += line[i];
  }
  if (is_quoted) fields.clear();
  return fields;
}

}  // namespace

Result<TextMap<UserInfo>> parse_static_tokens(std::string_view text) {
  TextMap<UserInfo> users;
  int number = 0;
  for (const std::string& whole : split(text, '\n')) {
    const std::string place = "line " + std::to_string(++number);
    const std::string_view line = trim(whole);
    if (line.empty() || line.starts_with('#')) continue;
    const std::vector<std::string> fields = csv_fields(line);
    if (fields.size() < 3 || fields[0].empty() || fields[1].empty() || !json::is_utf8(line))
      return make_error(ErrorCode::kInvalidArgument,
                        place + " must look like TOKEN,USER,UID,\"GROUP,GROUP\"");
    UserInfo user{fields[1], {}, std::make_shared<UserDetails>(UserDetails{.uid = fields[2]})};
    if (fields.size() > 3 && !fields[3].empty()) user.groups = split(fields[3], ',');
    if (!users.emplace(fields[0], std::move(user)).second)
      return make_error(ErrorCode::kInvalidArgument, place + " repeats an earlier token");
  }
  return users;
}

}  // namespace coxswain::registry
