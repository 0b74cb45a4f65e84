// The controllers of this process. Each file controllers/NAME.cc without a header is a controller. It defines
//
//   std::unique_ptr<Loop> make_NAME(Context& context);
//
// The build lists the files by name, so nothing else is edited to add one.
#pragma once

#include <memory>
#include <span>
#include <string_view>

namespace coxswain::controllers {

class Loop;
struct Context;

struct NamedController {
  std::string_view name;  // the file name without ".cc"
  std::unique_ptr<Loop> (*make)(Context& context);
};

std::span<const NamedController> all_controllers();  // sorted by name

}  // namespace coxswain::controllers
