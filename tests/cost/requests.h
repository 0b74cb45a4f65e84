// Requests of a hostile client. There is a row for each parser, validator, patch, selector and table, with
// the input that costs it most.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::cost {

// The code to measure. Its input is prepared in advance.
struct Work {
  std::size_t body_bytes = 0;  // the size of the request, and of the stored object if there is one
  std::function<void()> run;
};

struct Row {
  std::string_view name;
  // Makes an input of about this size.
  std::function<Work(std::size_t bytes)> prepare;
};

std::vector<Row> rows();
std::vector<Row> custom_resource_rows();
std::vector<Row> dense_object_rows();
std::vector<Row> frame_rows();
std::vector<Row> answer_rows();
void add_whole_requests(std::vector<Row>& rows);
void add_expressions(std::vector<Row>& rows);
void add_daemons(std::vector<Row>& rows);

// Helpers for inputs. number() formats `i` with at least six digits. fill() returns `head`, comma-separated
// elements up to a size of `bytes`, and `tail`.
using Element = std::function<std::string(std::size_t index)>;
std::string number(std::size_t i);
std::string fill(std::size_t bytes, const std::string& head, const Element& element, const std::string& tail);

}  // namespace coxswain::cost
