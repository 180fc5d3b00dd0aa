// The checks of one row of `serve --drill`, beyond those of its session.
#pragma once

#include <optional>

#include "sim/run/run.h"

namespace sim {

struct JudgedRow {
  Check decided_by = undecided_check("the session ends with a result");
  std::optional<Check> doubt{};  // that keeps a session that has passed from passing as a row
  bool is_slow = false;          // only a slow start, a slow stop or a late simulation has kept it from passing
};
JudgedRow judge_row(const Plan& plan, const Outcome& outcome);

}  // namespace sim
