// The words for the checks on a real application. For a plan without a session, the lists are empty.
#pragma once

#include <string>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/run/application_checks.h"

namespace reports {

std::string_view claim_of(sim::ApplicationCheck::Kind kind);  // "no acknowledged record is lost"
// Of a broken check, the harm and its likely cause: "5 records written twice; idempotence is off". Of an undecided
// check, why the wire does not show it. Empty if the check has held.
std::string check_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::ApplicationCheck& check);
// "held         no acknowledged record is lost"
std::vector<std::string> check_lines(const sim::Plan& plan, const sim::Outcome& outcome);
// For the line of the verdict. A loss that fails the session is left out, because that line begins with it.
std::vector<std::string> checks_in_brief(const sim::Plan& plan, const sim::Outcome& outcome);
// "5 records sent again with a new timestamp, 3 of them in the log twice", or empty.
std::string sent_again_text(const sim::Outcome& outcome);
// Writes a list.
void write_checks(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
