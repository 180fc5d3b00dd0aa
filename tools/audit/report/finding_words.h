// The sentences of an audit that its text, its Markdown and its JSON share.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "tools/audit/search/audit.h"

namespace reports {

std::string as_sentence(std::string text);  // with a capital, unless it begins with a setting, and a full stop
std::string first_names(std::vector<std::string> names, std::size_t most);  // "a, b and 7 more"

std::string release_line(const sim::Audit& audit);  // "Kafka 3.9", or "Kafka 3.3 to 4.4" if several versions fit
// "Kafka 3.9, the worst of Kafka 3.3 to 4.4 (...; set --kafka-version)." The release must be in doubt.
std::string release_assumption(const sim::Audit& audit);
std::string cluster_line(const sim::Audit& audit);  // "KRaft, 5 brokers in 3 racks, 41 topics, 343 partitions"
// Whether records can be lost, in two or three sentences.
std::string answer_of(const sim::Audit& audit);
// What follows the findings, one sentence each: accepted risks, the fixes together, acks=1 and the everyday cost.
std::vector<std::string> remarks_on(const sim::Audit& audit);

std::string failures_text(const sim::Risk& risk);                                   // "two failures"
std::string heading_of(const sim::AuditFinding& finding);                           // "DATA LOSS after one failure"
std::string subject_of(const sim::AuditFinding& finding, const sim::Audit& audit);  // "metrics.host (6 partitions)"
std::string cause_of(const sim::AuditFinding& finding);
// "A power loss takes up to 35 s of writes, a lost disk the whole log." It is empty without losses.
std::string losses_text(const std::vector<sim::LossSize>& losses);

std::vector<std::string> changes_of(const sim::Fix& fix);  // "3 replicas", "min.insync.replicas=2"
std::string summary_of(const sim::Fix& fix);               // the same as a sentence
std::string cost_of(const sim::Fix& fix);
std::vector<std::string> gains_of(const sim::ShorterTimeout& timeout);

}  // namespace reports
