// Includes CLI11 and compiles it without optimisation. It runs once in a process, and optimising it made the
// two files that use it the slowest to compile.
#pragma once

// These come first, so that their templates stay optimised: the linker may keep this file's copies for the
// whole program.
#include <algorithm>
#include <fstream>
#include <functional>
#include <iomanip>
#include <iostream>
#include <map>
#include <memory>
#include <numeric>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#define CLI11_HAS_FILESYSTEM 0  // no flag uses its checks of files
#ifndef __clang__
#pragma GCC optimize("O0")
#endif
#include <CLI/CLI.hpp>
