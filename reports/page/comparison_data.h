// Two runs as the page shows them side by side. reports/page/src/charts/overview.ts has the types.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>

#include "sim/kernel/measure.h"
#include "sim/kernel/plan.h"
#include "sim/run/run.h"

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

// Words an amount as the table of a comparison does.
std::string amount_in_words(bool is_time, sim::Measure measure);

}  // namespace reports
