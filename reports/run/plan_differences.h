// In what two plans differ, seeds aside, in Kafka's words.
#pragma once

#include <string>
#include <vector>

#include "sim/kernel/plan.h"

namespace reports {

struct SideNames {
  std::string a = "A", b = "B";
};

// Clauses for behind "because": "p1 has acks=1 in A and acks=all in B", "only B has topic t". The cluster first, then
// topics, then clients. Faults are left out.
std::vector<std::string> plan_differences(const sim::Plan& a, const sim::Plan& b, const SideNames& names = {});

// The same clauses, followed by those about the faults: "only B has the fault crash b1 at 10 s".
std::vector<std::string> input_differences(const sim::Plan& a, const sim::Plan& b, const SideNames& names);

}  // namespace reports
