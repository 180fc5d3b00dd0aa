// Finds the impairments of a finished run by node, link and time.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "sim/run/impact/evidence.h"
#include "sim/run/impairment_spans.h"

namespace sim {

// Whether nothing gets past the impairment, or whether it only takes time. A reset and a shutdown are neither.
bool blocks(const Impairment& impairment);
bool slows(const Impairment& impairment);

class ImpairmentIndex {
 public:
  using Spans = std::vector<const ImpairmentSpan*>;

  // A broker that was down counts as down until it has registered again, because it serves nobody before that.
  ImpairmentIndex(const model::ClusterConfig& config, const std::vector<ImpairmentSpan>& spans,
                  const Evidence& evidence);

  // These append the spans that overlap [from, until]. A link counts in both directions. kNoNode has no spans.
  void of_node(model::NodeId node, Time from, Time until, Spans& found) const;
  void of_link(model::NodeId a, model::NodeId b, Time from, Time until, Spans& found) const;
  // Whether the process of a broker that counts as down has started again, and only lacks its registration.
  bool awaits_registration(model::NodeId broker, Time at) const;
  // Returns the first time after `at` when an impairment begins or ends, or kNoEnd.
  Time next_change(Time at) const;

 private:
  using Place = std::pair<model::NodeId, model::NodeId>;
  void collect(Place place, Time from, Time until, Spans& found) const;

  const model::ClusterConfig& config_;
  std::map<Place, std::vector<ImpairmentSpan>> spans_;
  std::map<model::NodeId, Periods> without_process_;
  std::vector<Time> changes_;
};

// Returns the first of the ascending times that is later than `at`, or kNoEnd.
Time first_after(const std::vector<Time>& times, Time at);

}  // namespace sim
