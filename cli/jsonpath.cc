#include "cli/jsonpath.h"

#include <vector>

#include "cli/json_text.h"
#include "libs/api/rules/json_path.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

using Nodes = std::vector<const json::Value*>;

Error bad(const std::string& why) { return make_error(ErrorCode::kInvalidArgument, "jsonpath: " + why); }

struct Piece {
  bool expression = false;
  std::string text;
};

Result<std::vector<Piece>> tokenize(std::string_view text) {
  std::vector<Piece> pieces;
  std::size_t at = 0;
  while (at < text.size()) {
    const std::size_t open = text.find('{', at);
    if (open != at) {
      const auto plain = text.substr(at, open == std::string_view::npos ? open : open - at);
      pieces.push_back({false, std::string(plain)});
      if (open == std::string_view::npos) break;
    }
    std::size_t close = open + 1;
    char quote = 0;
    for (; close < text.size() && (quote != 0 || text[close] != '}'); ++close) {
      if (quote != 0 && text[close] == '\\')
        ++close;
      else if (quote != 0 && text[close] == quote)
        quote = 0;
      else if (quote == 0 && (text[close] == '"' || text[close] == '\''))
        quote = text[close];
    }
    if (close >= text.size()) return bad("unclosed { in '" + std::string(text) + "'");
    pieces.push_back({true, std::string(trim(text.substr(open + 1, close - open - 1)))});
    at = close + 1;
  }
  return pieces;
}

constexpr int kMaxRangeDepth = 8;

bool begins_range(const Piece& piece) {
  return piece.expression && piece.text.starts_with("range") && piece.text.find_first_of(" .[$@") == 5;
}
bool ends_range(const Piece& piece) { return piece.expression && piece.text == "end"; }
bool is_quoted(const Piece& piece) {
  return piece.text.size() >= 2 && (piece.text[0] == '"' || piece.text[0] == '\'') &&
         piece.text.back() == piece.text[0];
}

// As in kubectl, a {range} without {end} lasts until the end of the template.
Result<std::vector<Piece>> parse_template(std::string_view text) {
  COX_ASSIGN_OR_RETURN(std::vector<Piece> pieces, tokenize(text));
  int depth = 0;
  for (Piece& piece : pieces) {
    depth += begins_range(piece) ? 1 : ends_range(piece) ? -1 : 0;
    if (depth < 0) return bad("{end} without {range}");
    if (depth > kMaxRangeDepth) return bad("{range} is nested too deeply");
    if (piece.expression && is_quoted(piece))
      piece = {false, api::unescape_json_path(std::string_view(piece.text).substr(1, piece.text.size() - 2))};
    if (piece.expression && !ends_range(piece))
      COX_RETURN_IF_ERROR(api::find_json_path(piece.text.substr(begins_range(piece) ? 5 : 0), json::Value()));
  }
  return pieces;
}

struct JsonPathWriter {
  const std::vector<Piece>& pieces;
  const JsonPathOptions& options;
  std::string out;

  void write(const Nodes& nodes) {
    json::Value list = json::Value::array();
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (options.as_json)
        list.push_back(*nodes[i]);
      else
        out += (i > 0 ? " " : "") + (nodes[i]->is_string() ? nodes[i]->as_string() : compact_json(*nodes[i]));
    }
    if (options.as_json) out += pretty_json(list) + "\n";
  }

  std::size_t end_of_range(std::size_t at) const {
    for (int depth = 0; at < pieces.size(); ++at) {
      depth += begins_range(pieces[at]) ? 1 : ends_range(pieces[at]) ? -1 : 0;
      if (depth == 0) break;
    }
    return at;
  }

  Result<void> render(std::size_t at, std::size_t end, const json::Value& node) {
    for (; at < end; ++at) {
      const Piece& piece = pieces[at];
      if (!piece.expression) {
        const json::Value text = piece.text;
        write({&text});
        continue;
      }
      const std::string_view path = std::string_view(piece.text).substr(begins_range(piece) ? 5 : 0);
      COX_ASSIGN_OR_RETURN(const Nodes nodes,
                           api::find_json_path(path, node, SIZE_MAX, !options.allow_missing_keys));
      if (!begins_range(piece)) {
        write(nodes);
        continue;
      }
      const std::size_t first = std::exchange(at, end_of_range(at)) + 1;
      for (const json::Value* item : nodes) COX_RETURN_IF_ERROR(render(first, at, *item));
    }
    return {};
  }
};

}  // namespace

Result<void> check_jsonpath(std::string_view text) {
  COX_RETURN_IF_ERROR(parse_template(text));
  return {};
}

Result<std::string> eval_jsonpath(std::string_view text, const json::Value& document,
                                  const JsonPathOptions& options) {
  COX_ASSIGN_OR_RETURN(const std::vector<Piece> pieces, parse_template(text));
  JsonPathWriter writer{pieces, options, ""};
  COX_RETURN_IF_ERROR(writer.render(0, pieces.size(), document));
  return std::move(writer.out);
}

Result<std::vector<const json::Value*>> find_jsonpath(std::string_view path, const json::Value& document) {
  std::string_view inside = trim(path);
  if (inside.starts_with('{') && inside.ends_with('}')) inside = trim(inside.substr(1, inside.size() - 2));
  if (inside.empty()) return bad("the path is empty");
  std::string whole(inside);
  if (!std::string_view(".[$@").contains(whole[0])) whole = "." + whole;
  return api::find_json_path(whole, document);
}

}  // namespace coxswain::cli
