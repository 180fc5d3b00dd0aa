// Chooses the facts that a run keeps while it runs, so that its memory follows what will be shown.
#pragma once

#include <vector>

#include "sim/run/run.h"

namespace sim {

class FactKeeper {
 public:
  virtual ~FactKeeper() = default;
  // Gets every fact in order, and appends to `facts` what is to be kept.
  virtual void take(const RecordedFact& told, std::vector<RecordedFact>& facts) = 0;
};

// Runs the plan with its figures, and decides liveness. Outcome::facts has what the keeper has appended.
Outcome run_keeping(const Plan& plan, FactKeeper& keeper, Observer* observer);

// Whether such a fact comes with each record.
bool is_record_fact(const model::Fact& fact);

// Keeps the facts that the JSON output lists, which are not those of each record. The metadata log's appends and high
// watermarks go on even in an idle cluster, so they need `with_bookkeeping`, or an expectation or a trigger that names
// them.
Outcome run_for_json(const Plan& plan, bool with_bookkeeping, Observer* observer = nullptr);

}  // namespace sim
