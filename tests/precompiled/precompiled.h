// See model/precompiled/precompiled.h.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>

#include "model/node.h"
#include "sim/kernel/world.h"
#include "sim/run/run.h"
