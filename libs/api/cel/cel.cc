#include <algorithm>
#include <utility>

#include "libs/api/cel/cel.h"
#include "libs/api/cel/syntax.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kMaxSourceBytes = 100'000;
constexpr std::size_t kMaxShownLineBytes = 1024;

// Formats the message, the source line, and a mark below the position of the error.
std::string shown(const Mistake& mistake, std::string_view source) {
  const std::string_view before = source.substr(0, mistake.position);
  const std::size_t start = before.rfind('\n') + 1;  // 0 on the first line
  const std::string_view left = before.substr(start);
  const std::size_t column = utf8_length(left);
  std::string text = "ERROR: <input>:" + std::to_string(std::count(before.begin(), before.end(), '\n') + 1) +
                     ":" + std::to_string(column + 1) + ": " + mistake.message;
  std::string line(source.substr(start, source.find('\n', start) - start));
  if (line.empty() || line.size() > kMaxShownLineBytes) return text;
  std::replace(line.begin(), line.end(), '\t', ' ');
  return text + "\n | " + line + "\n | " + std::string(static_cast<std::size_t>(column), '.') + "^";
}

Error refusal(std::vector<Mistake> mistakes, std::string_view source) {
  std::stable_sort(mistakes.begin(), mistakes.end(),
                   [](const Mistake& a, const Mistake& b) { return a.position < b.position; });
  std::string text;
  for (const Mistake& mistake : mistakes)
    text.append(text.empty() ? "" : "\n").append(shown(mistake, source));
  return make_error(ErrorCode::kInvalidArgument, utf8_repaired(text));
}

Result<std::shared_ptr<Compiled>> parse_and_check(std::string_view source, const Environment& environment,
                                                  bool is_strict) {
  auto compiled = std::make_shared<Compiled>();
  const Result<SyntaxNode, Mistake> root = parse(source, compiled->arena);
  if (!root.ok()) return refusal({root.error()}, source);
  compiled->root = *root;
  std::vector<Mistake> mistakes = check(*compiled, environment, is_strict);
  if (!mistakes.empty()) return refusal(std::move(mistakes), source);
  return compiled;
}

}  // namespace

std::size_t Environment::declare(std::string name, TypePtr type) {
  places_[std::move(name)] = types_.size();
  types_.push_back(type ? std::move(type) : simple_type(Kind::kDyn));
  return types_.size() - 1;
}

std::optional<std::size_t> Environment::find(std::string_view name) const {
  const auto found = places_.find(name);
  return found == places_.end() ? std::nullopt : std::optional(found->second);
}

Result<Program> Program::compile(std::string_view source, const Environment& environment) {
  if (source.size() > kMaxSourceBytes) {
    return make_error(ErrorCode::kInvalidArgument,
                      "ERROR: <input>:-1:0: expression code point size exceeds limit: size: " +
                          std::to_string(source.size()) + ", limit " + std::to_string(kMaxSourceBytes));
  }
  auto compiled = parse_and_check(source, environment, environment.checks != Checks::kLax);
  if (!compiled.ok() && environment.checks == Checks::kEither)
    compiled = parse_and_check(source, environment, false);
  if (!compiled.ok()) return compiled.error();
  Program program;
  program.compiled_ = *std::move(compiled);
  return program;
}

const TypePtr& Program::result_type() const { return compiled_->result_type; }
bool Program::uses(std::size_t place) const { return compiled_->variables.contains(place); }
std::uint64_t Program::max_cost() const { return compiled_->max_cost; }

std::size_t Program::bytes() const {
  // These estimates include the search caches.
  constexpr std::size_t kBytesOfPattern = 16 * 1024, kBytesOfStep = 32;
  return sizeof(Compiled) + compiled_->arena.bytes() + kBytesOfPattern * compiled_->patterns.size() +
         kBytesOfStep * compiled_->pattern_size;
}

}  // namespace coxswain::api::cel
