// Helper types for the generated API structs.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>

namespace coxswain::api {

// metav1.Time; JSON has whole seconds, "" and null are zero.
struct Time {
  std::int64_t unix_ms = 0;
  bool is_zero() const { return unix_ms == 0; }
  friend bool operator==(const Time&, const Time&) = default;
};

// metav1.MicroTime.
struct MicroTime {
  std::int64_t unix_us = 0;
  bool is_zero() const { return unix_us == 0; }
  friend bool operator==(const MicroTime&, const MicroTime&) = default;
};

struct IntOrString {
  bool is_int = true;
  std::int32_t int_value = 0;
  std::string string_value;
  static IntOrString of(std::int32_t n) { return {true, n, {}}; }
  static IntOrString of(std::string s) { return {false, 0, std::move(s)}; }
  friend bool operator==(const IntOrString&, const IntOrString&) = default;
};

// An optional struct. Without a value it has the size of a pointer. Copies are deep.
//
// There are hundreds of these types, and most source files include them. So this is a bare pointer: a
// std::unique_ptr takes the compiler thirty times as long.
template <typename T>
class Box {
 public:
  Box() = default;
  Box(std::nullopt_t) {}
  template <typename U>
  requires std::same_as<std::remove_cvref_t<U>, T> Box(U&& value) : value_(new T(std::forward<U>(value))) {}
  Box(const Box& other) : value_(other.value_ == nullptr ? nullptr : new T(*other.value_)) {}
  Box(Box&& other) noexcept : value_(other.value_) { other.value_ = nullptr; }
  Box& operator=(Box other) noexcept {
    std::swap(value_, other.value_);
    return *this;
  }
  ~Box() { delete value_; }
  bool has_value() const { return value_ != nullptr; }
  explicit operator bool() const { return has_value(); }
  T& emplace() {
    reset();
    return *(value_ = new T());
  }
  void reset() { *this = Box(); }
  T value_or(T other) const { return value_ == nullptr ? std::move(other) : *value_; }
  T& operator*() { return *value_; }
  const T& operator*() const { return *value_; }
  T* operator->() { return value_; }
  const T* operator->() const { return value_; }

 private:
  T* value_ = nullptr;
};

}  // namespace coxswain::api
