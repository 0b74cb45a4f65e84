// The headers that nearly every file includes. The compiler reads them once for all of them
// (cmake/functions.cmake, coxswain_precompile), which saves a third of the time that a typical file takes.
// Files still include what they use, because `./dev fuzz` builds without this header.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"
