#include "sim/run/kept_facts.h"

#include <algorithm>

namespace sim {
namespace {

bool names(const Plan& plan, std::size_t kind) {
  const auto is_kind = [&](const std::optional<FactPattern>& pattern) { return pattern && pattern->fact == kind; };
  const auto expects = [&](const Expectation& one) {
    return one.pattern.fact == kind || one.sequel.fact == kind || is_kind(one.restart);
  };
  return model::has_any(plan.expectations, expects) ||
         model::has_any(plan.faults, [&](const Fault& fault) { return is_kind(fault.when); });
}

class ListedFacts final : public FactKeeper {
 public:
  ListedFacts(const Plan& plan, bool with_bookkeeping) {
    for (const std::size_t kind :
         {model::kFactIndex<model::MetadataAppended>, model::kFactIndex<model::MetadataHighWatermarkMoved>}) {
      if (!with_bookkeeping && !names(plan, kind)) omitted_.push_back(kind);
    }
  }

  void take(const RecordedFact& told, std::vector<RecordedFact>& facts) override {
    if (!is_record_fact(told.fact) && !std::ranges::contains(omitted_, told.fact.index())) facts.push_back(told);
  }

 private:
  std::vector<std::size_t> omitted_;  // kinds of facts
};

}  // namespace

bool is_record_fact(const model::Fact& fact) {
  const auto* checked = std::get_if<model::CommitChecked>(&fact);
  return std::holds_alternative<model::HighWatermarkMoved>(fact) ||
         std::holds_alternative<model::RecordsAppended>(fact) ||
         std::holds_alternative<model::RecordsAcknowledged>(fact) ||
         std::holds_alternative<model::RecordsConsumed>(fact) || std::holds_alternative<model::AcksAllAnswered>(fact) ||
         std::holds_alternative<model::OffsetCommitted>(fact) || std::holds_alternative<model::CommitStored>(fact) ||
         (checked != nullptr && checked->error == model::ErrorCode::none) ||
         std::holds_alternative<model::ControlRequestApplied>(fact);
}

Outcome run_for_json(const Plan& plan, bool with_bookkeeping, Observer* observer) {
  ListedFacts listed(plan, with_bookkeeping);
  return run_keeping(plan, listed, observer);
}

}  // namespace sim
