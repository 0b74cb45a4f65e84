#include "cli/jsonpath.h"

#include <vector>

#include "cli/json_text.h"
#include "libs/api/rules/json_path.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

using Nodes = std::vector<const json::Value*>;

Error bad(const std::string& why) { return make_error(ErrorCode::kInvalidArgument, "jsonpath: " + why); }

std::string text_of(const json::Value& value) {
  return value.is_string() ? value.as_string() : compact_json(value);
}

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

Result<std::size_t> render(const std::vector<Piece>& pieces, std::size_t at, const json::Value& node,
                           int depth, bool emit, std::string& out);

Result<std::size_t> render_range(const std::vector<Piece>& pieces, std::size_t at, const json::Value& node,
                                 int depth, bool emit, std::string& out) {
  if (depth >= kMaxRangeDepth) return bad("{range} is nested too deeply");
  Nodes nodes;
  if (emit) {
    COX_ASSIGN_OR_RETURN(nodes, api::find_json_path(trim(std::string_view(pieces[at].text).substr(5)), node));
  }
  // The body is walked once without output to find its end even when there is nothing to show.
  std::string ignored;
  COX_ASSIGN_OR_RETURN(const std::size_t end, render(pieces, at + 1, node, depth + 1, false, ignored));
  if (end >= pieces.size()) return bad("{range} without {end}");
  for (const json::Value* item : nodes) {
    COX_RETURN_IF_ERROR(render(pieces, at + 1, *item, depth + 1, true, out));
  }
  return end + 1;
}

// Renders up to {end} (of a range) or the end; returns where it stopped.
Result<std::size_t> render(const std::vector<Piece>& pieces, std::size_t at, const json::Value& node,
                           int depth, bool emit, std::string& out) {
  while (at < pieces.size()) {
    const Piece& piece = pieces[at];
    if (piece.expression && piece.text == "end") {
      if (depth == 0) return bad("{end} without {range}");
      return at;
    }
    if (piece.expression && piece.text.starts_with("range ")) {
      COX_ASSIGN_OR_RETURN(at, render_range(pieces, at, node, depth, emit, out));
      continue;
    }
    ++at;
    if (!emit) continue;
    if (!piece.expression) {
      out += piece.text;
    } else if (piece.text.size() >= 2 && (piece.text[0] == '"' || piece.text[0] == '\'')) {
      out += api::unescape_json_path(std::string_view(piece.text).substr(1, piece.text.size() - 2));
    } else {
      COX_ASSIGN_OR_RETURN(const Nodes nodes, api::find_json_path(piece.text, node));
      for (std::size_t i = 0; i < nodes.size(); ++i) out += (i > 0 ? " " : "") + text_of(*nodes[i]);
    }
  }
  return at;
}

}  // namespace

Result<std::string> eval_jsonpath(std::string_view text, const json::Value& document) {
  std::string whole(text);
  if (whole.find('{') == std::string::npos) whole = "{" + whole + "}";
  COX_ASSIGN_OR_RETURN(const std::vector<Piece> pieces, tokenize(whole));
  std::string out;
  COX_RETURN_IF_ERROR(render(pieces, 0, document, 0, true, out));
  return out;
}

Result<std::vector<const json::Value*>> find_jsonpath(std::string_view path, const json::Value& document) {
  std::string_view inside = trim(path);
  if (inside.starts_with('{') && inside.ends_with('}')) inside = trim(inside.substr(1, inside.size() - 2));
  if (inside.empty()) return bad("the path is empty");
  std::string whole(inside);
  if (std::string_view(".[$@").find(whole[0]) == std::string_view::npos) whole = "." + whole;
  return api::find_json_path(whole, document);
}

}  // namespace coxswain::cli
