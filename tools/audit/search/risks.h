// Turns the attempts on a probe (tools/audit/search/worst.h) into risks.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "tools/audit/search/risk.h"
#include "tools/audit/search/worst.h"

namespace sim {

// For each risk, the indexes of the attempts that show it. The likeliest attempt comes first.
using Witnesses = std::map<Risk, std::vector<std::size_t>>;

// A partition that one failure already harms in some way gets no risk of that kind for two failures, unless only the
// second risk is that of a setting. Of the outages by two failures, only those by two crashes count.
// `judges_acks1`: the records of the producer with acks=1 count as well.
Witnesses risks_in(const Plan& probe, const std::vector<Attempt>& attempts, model::Duration repair, bool judges_acks1);

// Counts the replicas and voters that the failures hit.
std::int32_t machines_hit(const Plan& probe, const Attempt& attempt);
// An attempt is likelier if it needs no rack, then if it hits fewer machines, then if its failures are more common.
bool is_likelier(const Plan& probe_a, const Attempt& a, const Plan& probe_b, const Attempt& b);

}  // namespace sim
