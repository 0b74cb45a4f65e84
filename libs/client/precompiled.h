// The precompiled header for files that use the API (see libs/common/base/precompiled.h). It has headers that
// rarely change, because all these files are compiled again when one of them does.
#pragma once

#include "api/types/apps_v1.h"
#include "api/types/core_v1.h"
#include "libs/client/api_client.h"
#include "libs/client/informer.h"
#include "libs/common/base/precompiled.h"
