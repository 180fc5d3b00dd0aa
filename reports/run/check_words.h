// Prints checks (sim/verdict/check.h). Nothing here decides a state or a reason.
#pragma once

#include <string>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/run/experiment/summary.h"

namespace reports {

// The reason and the cure: "the reader has no group; add --check".
std::string check_text(const sim::Check& check);
// The same with the check's name: "expected records_lost <= 0; found: 5 (seed 7)".
std::string sentence_of(const sim::Check& check, const std::string& moment = "");
// "seed 7", "seed 7, at 19.787 s" or "race: appended but not copied"
std::string moment_text(const sim::Moment& moment);
std::string_view mark_of(sim::CheckState state);  // "held", "BROKEN" or "undecided"
// Returns a line with the state, the place, the sentence and, unless that is empty, the moment.
std::string text_of_check(const sim::Check& check, const std::string& path, const std::string& moment,
                          std::size_t columns);
// Whether the check prevents a pass, and is neither a broken invariant nor about an application, which have own
// reports.
bool is_complaint(const sim::Check& check);
// Returns a sentence with its place for each such check. A loss is left out, because the callers tell its story.
std::vector<std::string> complaints_of(const sim::Plan& plan, const sim::Outcome& outcome, const std::string& path);

// The rest is about a real application. For a plan without a session, the lists are empty.
std::vector<sim::Check> checks_of_application(const sim::Outcome& outcome);
std::string_view claim_of(const sim::Check& check);  // "no acknowledged record is lost"
// "held         no acknowledged record is lost"
std::vector<std::string> check_lines(const sim::Outcome& outcome);
// For the line of the verdict. A loss that fails the session is left out, because that line begins with it.
std::vector<std::string> checks_in_brief(const sim::Outcome& outcome);
// "5 records sent again with a new timestamp, 3 of them in the log twice", or empty.
std::string sent_again_text(const sim::Outcome& outcome);
// Writes a list.
void write_checks(JsonWriter& json, const sim::Outcome& outcome);

}  // namespace reports
