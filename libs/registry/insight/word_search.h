// Finds a word in the stored text of an object, and says in which field it is. A word such as "app=web" also
// finds the labels and fields with this key and value. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coxswain::registry::insight {

// Like find(), but ignores the case of ASCII letters. `lower` must be in lower case, and not empty.
// Meanwhile, the processor loads the memory at `next`, which the caller will search next.
std::size_t find_ignoring_case(std::string_view text, std::string_view lower, const char* next = nullptr);

struct WordMatch {
  int score = 0;          // from 1 to 100; higher is better
  std::string_view type;  // name, address, image, label, annotation or field
  std::string field;      // "spec.containers[0].image"
  std::string value;      // the part of the value around the word
};

class WordSearch {
 public:
  explicit WordSearch(std::string_view word);  // not empty

  int score_of_name(std::string_view name) const;  // 0 if the name does not contain the word
  // A quick test: if it is false, only the name can match. With `as_whole`, it looks for complete values.
  bool may_be_in(std::string_view stored, bool as_whole = false, const char* next = nullptr) const;
  // The best few matches, the best one first. Fields that only repeat others, such as managedFields, are left
  // out.
  std::vector<WordMatch> matches_in(std::string_view stored) const;

 private:
  struct Walk;
  std::string word_;    // in lower case
  std::string quoted_;  // as JSON writes it
  // For KEY=VALUE: both parts, and the texts with which JSON would write the end of such a member.
  std::string key_, value_;
  std::vector<std::string> member_texts_;
};

}  // namespace coxswain::registry::insight
