// Two runs as the page shows them side by side. reports/page/src/charts/overview.ts has the types.
#pragma once

#include <array>
#include <string>

#include "sim/kernel/plan.h"

namespace reports {

struct ComparedPlan {
  const sim::Plan& plan;
  std::string label;  // "KRaft", "acks=1"
};

struct ComparisonData {
  std::string headline;
  std::string json;
};

// Runs both plans with their own seeds. Reruns prove the causes, and try further seeds.
ComparisonData comparison_data(const std::array<ComparedPlan, 2>& sides, bool may_rerun = false);

}  // namespace reports
