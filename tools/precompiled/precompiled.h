// See model/precompiled/precompiled.h.
#include <fmt/format.h>

#include <algorithm>

#include "sim/run/run.h"
