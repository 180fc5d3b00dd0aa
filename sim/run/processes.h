// Who takes part in a cluster at this moment: which processes live, sleep, shut down or are cut off. Told what an
// observer is told.
#pragma once

#include <vector>

#include "model/facts/facts.h"
#include "sim/kernel/cuts.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"
#include "sim/run/outages.h"

namespace sim {

class Processes {
 public:
  explicit Processes(const Plan& plan);  // outlives it

  void on_start(model::NodeId node);
  void on_fault(const AppliedFault& applied);
  // A process may tell its own end. Whether the fact was that.
  bool on_fact(model::NodeId node, const model::Fact& fact);

  // It lives and does not sleep. kNoNode never does.
  bool acts(model::NodeId node) const;
  bool lives(model::NodeId node) const { return process(node).lives; }
  bool has_ever_lived(model::NodeId node) const { return process(node).has_lived; }
  // Why `node` does not do its part towards `other`; kNoNode: towards anybody. Of one that does: `behind`.
  AbsentBroker absence(model::NodeId node, model::NodeId other) const;

 private:
  struct Process {
    bool has_lived = false;
    bool lives = false;
    bool paused = false;
    bool stopping = false;  // it was told to stop and has not ended
  };
  const Process& process(model::NodeId node) const { return processes_[static_cast<std::size_t>(node)]; }
  bool is_cut_off(model::NodeId node, model::NodeId other) const;
  void end(model::NodeId node);
  void hit(FaultKind kind, const AppliedFault& applied, model::NodeId node);
  void cut_or_heal(const AppliedFault& applied);

  const Plan& plan_;
  std::vector<Process> processes_;  // by NodeId
  Cuts cuts_;                       // an application is known by its row of Plan::faults
};

}  // namespace sim
