#include "reports/page/page_trace.h"

#include <utility>

#include "reports/story/fault_words.h"
#include "sim/why/slice.h"

namespace reports {
namespace {

std::int64_t index_of(model::NodeId node) { return node == model::kNoNode ? -1 : static_cast<std::int64_t>(node); }

template <typename... Bodies>
bool is_any_of(const model::Body& body) {
  return (std::holds_alternative<Bodies>(body) || ...);
}

// Before it is known what the event's step tells.
char level_of(const sim::EventView& event) {
  using namespace model;
  switch (event.kind) {
    case sim::EventKind::message:
      return is_any_of<FetchRequest, FetchResponse, QuorumFetchRequest, QuorumFetchResponse, ProduceRequest,
                       ProduceResponse, ZkPing, ZkPong, BeginQuorumEpochRequest, BeginQuorumEpochResponse,
                       BrokerHeartbeatRequest, BrokerHeartbeatResponse>(*event.body)
                 ? PageTrace::kRoutine
                 : PageTrace::kMessage;
    case sim::EventKind::timer:
      return PageTrace::kRoutine;
    case sim::EventKind::started:
      return PageTrace::kChange;
    case sim::EventKind::connected:
    case sim::EventKind::disconnected:
    case sim::EventKind::act:
      return PageTrace::kMessage;
  }
  return PageTrace::kRoutine;
}

}  // namespace

PageTrace::PageTrace(const sim::Plan& plan, PageFocus focus, bool has_lanes)
    : plan_(plan),
      focus_(std::move(focus)),
      has_lanes_(has_lanes),
      line_(written_, plan.config),
      row_details_(shapes_),
      fact_details_(shapes_),
      state_(plan.config, texts_, focus_.partitions()) {}

void PageTrace::begin(const sim::World& world) {
  world_ = &world;
  for (std::size_t i = 0; i < plan_.config.node_count(); ++i) touched_.push_back(model::node_id(i));
  is_cluster_due_ = true;
  look();
}

void PageTrace::finish() {
  for (std::size_t i = 0; i < plan_.config.node_count(); ++i) touched_.push_back(model::node_id(i));
  is_cluster_due_ = true;
  look();
  world_ = nullptr;
}

// A row is told before its step: what it has changed shows when the next one is.
void PageTrace::look() {
  for (const model::NodeId node : touched_) {
    if (!focus_.shows(node)) continue;
    if (has_lanes_) {
      state_.sample_node(*world_, node, last_row());
    } else {
      state_.sample_process(*world_, node, last_row());
    }
  }
  touched_.clear();
  if (is_cluster_due_ && has_lanes_) state_.sample_cluster(*world_, last_row());
  is_cluster_due_ = false;
}

bool PageTrace::begin_step() {
  look();
  has_row_ = focus_.has_row(steps_++);
  return has_row_;
}

void PageTrace::add_row(sim::Time at, std::int64_t kind, model::NodeId node, model::NodeId peer,
                        std::string_view what) {
  rows_.at_us.push_back(at.us);
  rows_.kind.push_back(kind);
  rows_.node.push_back(index_of(node));
  rows_.peer.push_back(index_of(peer));
  rows_.what.push_back(texts_.number_of(what));
}

void PageTrace::add_cause(sim::Cause cause) {
  // Events and faults are numbered from 1, as they are told.
  std::int64_t began = -1;
  if (cause.is_event() && cause.event() < event_rows_.size()) began = event_rows_[cause.event()];
  if (cause.is_fault() && cause.fault() < fault_rows_.size()) began = fault_rows_[cause.fault()];
  rows_.back.push_back(began < 0 ? 0 : last_row() - began);
}

std::int64_t PageTrace::via_of(const model::ConnectionId& via) {
  const auto found = connections_.find(via);
  if (found != connections_.end()) return found->second;
  written_.clear();
  line_.begin_object();
  line_.member("v", via);
  line_.flush();
  // Between {"v":" and the last quote.
  const std::int64_t number = texts_.number_of(std::string_view(written_).substr(6, written_.size() - 7));
  return connections_.emplace(via, number).first->second;
}

template <typename Write>
void PageTrace::add_details(ShapeColumn& column, Write write) {
  written_.clear();
  line_.begin_object();
  write();
  line_.put("}");
  line_.flush();
  column.add(written_);
}

void PageTrace::on_event(const sim::EventView& event) {
  if (!begin_step()) return;
  if (!focus_.is_whole()) rows_.event.push_back(static_cast<std::int64_t>(event.number));
  std::string_view what;
  switch (event.kind) {
    case sim::EventKind::message:
      what = model::name_of(*event.body);
      break;
    case sim::EventKind::timer:
      what = model::name_of(event.timer.kind);
      break;
    case sim::EventKind::connected:
      what = "connected";
      break;
    case sim::EventKind::disconnected:
      what = "disconnected";
      break;
    case sim::EventKind::started:
      what = "started";
      break;
    case sim::EventKind::act:
      what = plan_.config.is_real(event.node) ? "input of the real program" : "operator action";
      break;
  }
  add_row(event.at, static_cast<std::int64_t>(event.kind), event.node, event.peer, what);
  add_cause(event.cause);
  event_rows_.resize(event.number, -1);
  event_rows_.push_back(last_row());
  touched_.push_back(event.node);
  if (!has_lanes_) return;
  rows_.level += level_of(event);
  rows_.via.push_back(event.peer == model::kNoNode ? -1 : via_of(event.via));
  add_details(row_details_, [&] {
    // A message of a large run may name thousands of partitions.
    if (event.body != nullptr && focus_.is_whole()) line_.body(*event.body);
    if (event.kind == sim::EventKind::timer) line_.member("about", event.timer.about);
  });
}

void PageTrace::on_fact(sim::Time, model::NodeId node, const model::Fact& fact) {
  if (!has_lanes_) return;
  state_.on_fact(node, fact);
  if (!has_row_ || !focus_.shows(fact)) return;
  const bool is_notable = !sim::is_routine(fact) && !sim::cuts_nothing(fact);
  if (is_notable && !rows_.level.empty()) rows_.level.back() = kChange;
  facts_.notable += is_notable ? '1' : '0';
  facts_.row.push_back(last_row());
  facts_.node.push_back(index_of(node));
  facts_.what.push_back(texts_.number_of(model::name_of(fact)));
  add_details(fact_details_, [&] { line_.fact(fact); });
}

void PageTrace::on_fault(const sim::AppliedFault& applied) {
  fault_rows_.push_back(begin_step() ? last_row() + 1 : -1);
  if (!has_row_) return;
  if (!focus_.is_whole()) rows_.event.push_back(0);
  const std::vector<model::NodeId>& subject = applied.who.empty() ? applied.from : applied.who;
  add_row(applied.at, applied.undo ? kUndo : kFault,
          subject.empty() || !focus_.shows(subject.front()) ? model::kNoNode : subject.front(), model::kNoNode,
          fault_text(plan_, applied));
  add_cause(applied.cause);
  faults_.push_back({last_row(), applied});
  for (const std::vector<model::NodeId>* nodes : {&applied.who, &applied.from, &applied.to}) {
    touched_.insert(touched_.end(), nodes->begin(), nodes->end());
  }
  if (!has_lanes_) return;
  rows_.level += kChange;
  rows_.via.push_back(-1);
  add_details(row_details_, [] {});
}

}  // namespace reports
