// What an answer rests on. Every form of an answer has these sentences, and has them once.
#pragma once

#include <string>
#include <vector>

#include "sim/run/impact/impact.h"

namespace reports {

// "Kafka 3.9, KRaft, 3 brokers, 3 partitions × 3 replicas, acks=all, 100 records/s." The rate is that of all producers.
std::string assumptions_sentence(const sim::Plan& plan);

// Returns a note for each limited harm that no run had, although the settings permit it. `worst` has the worst value of
// each harm in the runs.
std::vector<std::string> permitted_harm_notes(const sim::Plan& plan, const sim::Harms& worst);
// Returns those notes, and the notes about the plan (settings.h).
std::vector<std::string> answer_notes(const sim::Plan& plan, const sim::Harms& worst);

}  // namespace reports
