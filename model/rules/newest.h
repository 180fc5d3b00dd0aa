// The rules of the newest release. Those of older ones and planted defects are changes of them.
#pragma once

#include "model/rules/rules.h"

namespace model {

Rules newest_rules();  // unnamed, without known gaps

}  // namespace model
