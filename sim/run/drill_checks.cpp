#include "sim/run/drill_checks.h"

#include <algorithm>

#include "sim/kernel/session.h"
#include "sim/run/session_verdict.h"

namespace sim {
namespace {

bool is_only_slow(const Session& session, const Outcome& outcome) {
  bool is_slow = session.behind >= kBehindMax;
  for (const Check& check : outcome.checks) {
    const bool is_late =
        check.subject == Check::Subject::run &&
        (check.name == "traffic" || (check.name == "command" && session.command_stop == CommandStop::killed));
    if (!is_late && verdict_of(check) > Verdict::undecided) return false;
    is_slow |= is_late;
  }
  return is_slow;
}

// A killed program may have committed records that it has not processed, and the wire does not show that.
bool may_have_lost_work(const Session& session, const Outcome& outcome) {
  const auto is = [&](std::string_view rule, CheckState state) {
    return std::ranges::any_of(outcome.checks, [&](const Check& check) {
      return check.subject == Check::Subject::application && check.name == rule && check.state == state;
    });
  };
  const bool may_lack_records = is("skipped", CheckState::undecided) || is("abandoned", CheckState::undecided);
  return may_lack_records && !is("abandoned", CheckState::held) && !session.has_check &&
         std::ranges::contains(session.application_faults, ApplicationFault::Kind::crash, &ApplicationFault::kind);
}

}  // namespace

JudgedRow judge_row(const Plan& plan, const Outcome& outcome) {
  JudgedRow row{.decided_by = deciding_check(outcome.checks), .is_slow = is_only_slow(*plan.session, outcome)};
  if (!prevents_pass(row.decided_by) && may_have_lost_work(*plan.session, outcome)) {
    row.doubt = row.decided_by =
        undecided_check("work", "the wire does not show whether the killed program has lost work", "add --check");
  }
  return row;
}

}  // namespace sim
