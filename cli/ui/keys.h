// Turns the bytes from a terminal into keys. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coxswain::cli::ui {

struct Key {
  // One character, or ctrl-a to ctrl-z, enter, esc, tab, backspace, up, down, left, right, home, end, pgup or
  // pgdn.
  std::string name;
  bool is_pasted = false;  // pasted text may fill a prompt, but never acts as a command

  bool is_character() const;
};

class KeyReader {
 public:
  // Keeps an incomplete sequence for the next call. Unknown sequences are dropped.
  std::vector<Key> feed(std::string_view bytes);
  // The key Esc is also the start of a sequence. If this is true and no byte follows soon, call flush().
  bool is_waiting() const { return is_discarding_ || (!pending_.empty() && !in_paste_); }
  std::vector<Key> flush();
  // Drops all bytes until the next flush(). A report of the terminal has the same effect.
  void discard();
  bool is_discarding() const { return is_discarding_; }

 private:
  std::size_t read_key(std::string_view bytes, std::string& name);  // returns 0 if the key is incomplete

  std::string pending_;
  bool in_paste_ = false, is_discarding_ = false;
};

}  // namespace coxswain::cli::ui
