#include "sim/kernel/impairments.h"

#include "model/base/ensure.h"

namespace sim {

void Impairments::apply(const ImpairmentChange& change) {
  const Impairment& what = change.what;
  const bool is_news = change.begins ? all_.insert(what).second : all_.erase(what) == 1;
  ENSURE(is_news);
  if (what.kind != Impairment::Kind::cut) return;
  for (const model::NodeId end : {what.node, what.peer}) cuts_[static_cast<std::size_t>(end)] += change.begins ? 1 : -1;
}

bool Impairments::has(model::NodeId node, Impairment::Kind kind, model::NodeId peer) const {
  const auto found = all_.lower_bound({node, peer, kind, 0});
  return found != all_.end() && found->node == node && found->peer == peer && found->kind == kind;
}

bool Impairments::lives(model::NodeId node) const {
  return node != model::kNoNode && !has(node, Impairment::Kind::down) && !has(node, Impairment::Kind::not_started);
}

bool Impairments::is_cut_off(model::NodeId node, model::NodeId other) const {
  return has(node, Impairment::Kind::cut, other) || has(other, Impairment::Kind::cut, node);
}

}  // namespace sim
