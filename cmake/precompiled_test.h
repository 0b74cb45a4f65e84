// The precompiled header for tests. Other files use libs/common/base/precompiled.h.
#pragma once

#include <catch2/catch.hpp>

#include "libs/common/base/precompiled.h"
#include "libs/common/json/json.h"
