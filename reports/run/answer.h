// The answer to a question, for one run and for a range of moments: the assumptions, the harm, its cause, and the
// limits.
//
//   Kafka 3.9, KRaft, 3 brokers, 3 partitions × 3 replicas, acks=all, 100 records/s. Tried 20 moments and 2 races.
//   Writes and reads stopped for 32.2 to 44.8 s (median 38.7 s). No record was lost.
//   The worst run: Writes and reads stopped for 44.8 s from 19.8 s on, because of the cut between b2 and b1.
//   BROKEN     expected writes_stopped <= 35 s; found: 44.833 s (seed 14, at 19.787 s)
#pragma once

#include <string>
#include <vector>

#include "reports/run/text_run.h"

namespace reports {

// If TextOptions::range is set, `outcome` is its worst run.
std::string text_of_answer(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options);
// The first part of the answer: the setup, the harms, their causes and the notes.
std::string text_of_harms(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options);
// The last part of the answer: a line for each limit, and for each other check that prevents a pass.
std::string text_of_checks(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options);

// What the other runs of a range must add to an answer that explains only the worst run (Experiment::caveats_of).
std::vector<std::string> range_caveats(const sim::Plan& plan, const sim::Outcome& outcome);

std::string runs_text(const sim::Summary& summary);  // "20 moments and 2 races"; "20 seeds" if no fault moved
// "30.8 to 44.8 s", "12", "3.0 to at least 50.0 s". `harm` is an index into sim::kHarmMeasures.
std::string range_text(const sim::Summary& summary, std::size_t harm);
// "Writes and reads stopped for 30.8 to 44.8 s (median 37.8 s). No record was lost."
std::string range_sentences(const sim::Plan& plan, const sim::Summary& summary);
// Only the worst harm to records, the worst wait, the longest stop of other clients, the brokers that were stuck, and
// the state of the clients.
std::vector<std::string> worst_episode_lines(const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
