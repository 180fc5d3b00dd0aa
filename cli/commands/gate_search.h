// One search of `test --protocol`. It saves its findings, and stops at the first hit that fails the gate
// (scenarios/write/triage.h).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/commands/campaign.h"
#include "reports/test/test_report.h"

namespace cli {

inline constexpr const char* kGateFolder = "protocol-found/";

struct GateFailure {
  std::uint64_t run = 0;
  std::string file;             // of the shrunk scenario
  std::string reason;           // sentences that say why this hit is no mere finding
  bool needs_baseline = false;  // a baseline might show that the hit is old
};

struct GateSearch {
  sim::Coverage coverage;
  std::uint64_t events = 0;
  std::vector<reports::GateFinding> findings;
  std::optional<GateFailure> failure;
};

// The baseline is the program that `find` names. If it names none and `has_baseline` is set, the baseline is this build
// without the planted defects. nullopt: the search could not run or save a file, and the reason has been printed.
std::optional<GateSearch> run_gate_search(const FindArguments& find, bool has_baseline);

}  // namespace cli
