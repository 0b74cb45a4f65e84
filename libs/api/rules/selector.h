// Label selectors (text and LabelSelector objects) and field selectors, as values that match label
// or field maps. Pure.
// Source: the Kubernetes documentation, "Labels and Selectors" and "Field Selectors".
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::api {

namespace meta::v1 {
struct LabelSelector;
}

using Labels = std::map<std::string, std::string>;

struct Requirement {
  enum class Op : std::uint8_t { kEquals, kNotEquals, kIn, kNotIn, kExists, kNotExists, kGreater, kLess };
  std::string key;
  Op op = Op::kEquals;
  std::vector<std::string> values;  // sorted

  // `value` is null when the label is absent.
  bool matches(const std::string* value) const;
};

// Parses In, NotIn, Exists and DoesNotExist. Returns nullopt for any other name.
std::optional<Requirement::Op> label_operator(std::string_view name);
// The same as Requirement::matches() for values that are not sorted.
bool holds(Requirement::Op op, const std::vector<std::string>& values, const std::string* value);

class LabelSelector {
 public:
  LabelSelector() = default;  // matches everything
  static LabelSelector nothing();
  // `a=b,c!=d,e in (x,y),f notin (z),g,!h,i>3`.
  static Result<LabelSelector> parse(std::string_view text);
  // metav1.LabelSelector {matchLabels, matchExpressions}. null matches nothing, {} everything.
  static Result<LabelSelector> from_json(const json::Value& selector);

  // `find(key)` gives the label's value or null.
  bool matches(const std::function<const std::string*(const std::string&)>& find) const;
  bool matches(const Labels& labels) const;
  bool matches(const json::Value* labels) const;  // metadata.labels; null or absent: no labels
  bool everything() const { return !nothing_ && requirements_.empty(); }
  const std::vector<Requirement>& requirements() const { return requirements_; }
  std::string to_string() const;  // the text form, sorted by key

 private:
  std::vector<Requirement> requirements_;
  bool nothing_ = false;
};

// A LabelSelector object that is compared with many objects. Users control the size of both the selector and
// the labels, so a comparison looks up each item of the shorter one in the other. An empty selector matches
// everything; one with an operator that does not exist matches nothing. The LabelSelector must outlive this
// object.
class PreparedSelector {
 public:
  explicit PreparedSelector(const meta::v1::LabelSelector& selector);
  explicit PreparedSelector(meta::v1::LabelSelector&&) = delete;
  bool matches(const Labels& labels) const;

 private:
  struct Values {  // the combined requirements for one key
    bool must_exist = false;
    bool must_not_exist = false;
    std::optional<std::vector<std::string_view>> allowed;  // sorted
    std::vector<std::string_view> denied;                  // sorted
    bool allow(const std::string* value) const;
  };
  std::map<std::string_view, Values> keys_;
  std::size_t must_exist_ = 0;  // the number of keys that must exist
  bool nothing_ = false;
};
// Every pair of `wanted` is in `labels` (Service.spec.selector).
bool labels_contain(const Labels& labels, const Labels& wanted);

// `metadata.name=x,status.phase!=Running`; `\,`, `\=` and `\\` are literal. Only = == !=.
struct FieldTerm {
  std::string field;
  std::string value;
  bool equals = true;
};
Result<std::vector<FieldTerm>> parse_field_selector(std::string_view text);

}  // namespace coxswain::api
