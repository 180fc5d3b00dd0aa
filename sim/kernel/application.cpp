#include "sim/kernel/application.h"

#include "sim/kernel/engine.h"
#include "sim/kernel/operator_acts.h"

namespace sim {
namespace {

// A request has hung, or a reader has stopped asking, after this time.
constexpr model::Duration kWirePause = model::seconds(1);

std::optional<model::GroupUsed> group_use(const SessionInput& asked) {
  using enum model::GroupUsed::Act;
  const auto use = [&](const auto* request, model::GroupUsed::Act act) {
    return model::GroupUsed{asked.client, request->from.group, act};
  };
  if (const auto* one = std::get_if<model::OffsetFetchRequest>(&asked.request)) return use(one, fetch_offsets);
  if (const auto* one = std::get_if<model::OffsetCommitRequest>(&asked.request)) return use(one, commit);
  if (const auto* one = std::get_if<model::JoinGroupRequest>(&asked.request)) return use(one, join);
  if (const auto* one = std::get_if<model::SyncGroupRequest>(&asked.request)) return use(one, sync);
  if (const auto* one = std::get_if<model::HeartbeatRequest>(&asked.request)) return use(one, heartbeat);
  if (const auto* one = std::get_if<model::LeaveGroupRequest>(&asked.request)) return use(one, leave);
  return std::nullopt;
}

bool has_hung(const SessionInput& asked, Time now) {
  if (std::holds_alternative<model::JoinGroupRequest>(asked.request)) return false;  // it waits for the other members
  const auto* fetch = std::get_if<model::FetchRequest>(&asked.request);
  return now - asked.at > kWirePause + (fetch == nullptr ? model::Duration{} : fetch->max_wait);
}

bool refuses_records(const model::Body& answer) {
  const auto has_error = [](const auto& row) { return row.error != model::ErrorCode::none; };
  const auto* written = std::get_if<model::ProduceResponse>(&answer);
  const auto* fetched = std::get_if<model::FetchResponse>(&answer);
  return (written != nullptr && std::ranges::any_of(written->partitions, has_error)) ||
         (fetched != nullptr && std::ranges::any_of(fetched->partitions, has_error));
}

void note_fetched(Engine& engine, const SessionInput& asked, model::NodeId broker, const model::FetchResponse& answer) {
  const model::NodeId self = engine.plan.config.application;
  for (const model::FetchData& data : answer.partitions) {
    for (const model::Batch& batch : data.records) {
      if (batch.is_of_group()) continue;
      model::RecordsConsumed records{data.partition, broker,         batch.base_offset, batch.count,
                                     batch.epoch,    batch.producer, batch.first_value, batch.elsewhere};
      engine.read_first_value(records);
      engine.observer->on_fact(engine.now(), self, records);
      report_for(engine, self, model::FetchAnswered{asked.client, records});
    }
  }
}

// The controller cannot tell an application's request from that of an operator's tool.
void pass_to_controller(Engine& engine, const SessionInput& input) {
  Fault act;
  act.kind = input.kind == SessionInput::Kind::elect ? FaultKind::elect : FaultKind::create_topic;
  act.partition = input.partition;
  act.topic = engine.plan.config.partitions[index(input.partition)].topic;
  act.unclean = input.is_unclean;
  AppliedFault applied;
  applied.who.push_back(controller_of(engine.view()));
  ask_cluster(engine, act, applied);
}

}  // namespace

[[gnu::cold]] Application::Application(Engine& engine) : slot_(static_cast<std::uint32_t>(engine.controls.size())) {
  engine.controls.push_back({Control::What::input, 0, {}});
  for (std::size_t i = engine.plan.config.machine_count(); i < engine.processes.size(); ++i)
    engine.processes[i].running = true;
  if (engine.observer == nullptr || !engine.plan.session->fingerprint) return;
  writes_.emplace(*engine.plan.session);
  for (const SessionInput& input : engine.plan.session->inputs) {
    const auto* commit = std::get_if<model::OffsetCommitRequest>(&input.request);
    if (commit == nullptr) continue;
    for (const model::CommittedOffset& offset : commit->offsets) committed_.insert(offset.partition);
  }
}

[[gnu::noinline]] void Application::schedule(Engine& engine) {
  const std::vector<SessionInput>& inputs = engine.plan.session->inputs;
  if (is_queued_ || next_ == inputs.size()) return;
  ENSURE(inputs[next_].at >= engine.now());
  engine.queue.push_input(inputs[next_].at.us, slot_);
  is_queued_ = true;
}

void Application::on_fault(Time at) {
  if (writes_) writes_->on_fault(at);
}

[[gnu::noinline]] void Application::carry_out_input(Engine& engine) {
  const SessionInput& input = engine.plan.session->inputs[next_];
  const model::NodeId self = engine.plan.config.application;
  engine.begin_input();
  end_idle_fetches(engine);
  // The broker may have closed the connection just before the application used it.
  const auto link = links_.find(input.connection);
  if (input.kind == SessionInput::Kind::open) {
    const model::ConnectionId id{self, input.broker, model::ChannelKind::client, 0, input.connection};
    links_.emplace(input.connection, Link{id});
    engine.connections.connect(engine.now_us, id);
  } else if (input.kind == SessionInput::Kind::create_topic || input.kind == SessionInput::Kind::elect) {
    pass_to_controller(engine, input);
  } else if (input.kind == SessionInput::Kind::end) {
    if (writes_) writes_->on_application_end(engine);
  } else if (link != links_.end() && input.kind == SessionInput::Kind::close) {
    note_end(engine, link->second, false);
    engine.connections.close(engine.now_us, self, link->second.id);
    links_.erase(link);
  } else if (link != links_.end()) {
    note_request(engine, link->second, next_);
    engine.connections.send(engine.now_us, self, link->second.id, model::Body(input.request));
  } else if (writes_ && std::holds_alternative<model::ProduceRequest>(input.request)) {
    writes_->on_request(engine, next_, {self, model::kNoNode});
    writes_->on_outcome(engine, next_, nullptr);
  }
  finish_step(engine);
  ++next_;
  is_queued_ = false;
  schedule(engine);
}

[[gnu::noinline]] void Application::on_delivery(Engine& engine, const model::Input& input) {
  end_idle_fetches(engine);
  if (const auto* received = std::get_if<model::Received>(&input)) {
    note_answer(engine, links_.at(received->via.number), *received->body);
  } else if (const auto* closed = std::get_if<model::Disconnected>(&input)) {
    note_end(engine, links_.at(closed->via.number), true);
    links_.erase(closed->via.number);
  }
  finish_step(engine);
}

void Application::note_request(Engine& engine, Link& link, std::size_t input) {
  if (!writes_) return;
  const SessionInput& asked = engine.plan.session->inputs[input];
  const model::NodeId self = link.id.client;
  if (awaits_answer(asked.request)) link.unanswered.push_back(input);
  const std::optional<model::GroupUsed> used = group_use(asked);
  if (used || is_traffic(asked)) link.last_used = asked.at;
  if (std::holds_alternative<model::ProduceRequest>(asked.request)) {
    writes_->on_request(engine, input, link.id);
  } else if (const auto* fetch = std::get_if<model::FetchRequest>(&asked.request)) {
    for (const model::FetchPartition& wanted : fetch->partitions) {
      const LastFetch before = std::exchange(fetches_[wanted.partition], {link.id, input});
      if (before.via.server != link.id.server)
        report_for(engine, self, model::LeaderKnown{wanted.partition, link.id.server});
      report_for(engine, self,
                 model::FetchAsked{asked.client, wanted.partition, wanted.fetch_offset,
                                   fetch->min_bytes > 1 ? fetch->max_wait : model::Duration{}});
    }
  } else if (used) {
    using enum model::GroupUsed::Act;
    if (used->act == sync || used->act == heartbeat) members_.insert(asked.client);
    if (used->act == leave) members_.erase(asked.client);
    report_for(engine, self, *used);
  }
}

void Application::note_answer(Engine& engine, Link& link, const model::Body& answer) {
  if (!writes_ || link.unanswered.empty()) return;
  const std::size_t input = link.unanswered.front();
  link.unanswered.pop_front();
  const SessionInput& asked = engine.plan.session->inputs[input];
  if (has_hung(asked, engine.now()) || refuses_records(answer))
    report_for(engine, link.id.client, model::ApplicationHindered{model::Duration{}});
  const auto* commit = std::get_if<model::OffsetCommitRequest>(&asked.request);
  const auto* stored = std::get_if<model::OffsetCommitResponse>(&answer);
  if (const auto* produce = std::get_if<model::ProduceRequest>(&asked.request)) {
    for (const model::ProduceData& data : produce->partitions)
      report_for(engine, data.batch.producer, model::AnsweredBy{link.id.server});
    writes_->on_outcome(engine, input, std::get_if<model::ProduceResponse>(&answer));
  } else if (const auto* fetched = std::get_if<model::FetchResponse>(&answer)) {
    note_fetched(engine, asked, link.id.server, *fetched);
    for (const model::FetchData& data : fetched->partitions) {
      if (data.error == model::ErrorCode::none && data.preferred_read_replica == model::kNoNode)
        answered_.push_back({engine.now(), data.partition, input});
    }
  } else if (commit != nullptr && stored != nullptr && stored->error == model::ErrorCode::none) {
    for (const model::CommittedOffset& offset : commit->offsets)
      report_for(engine, link.id.client, model::GroupCommitted{commit->from.group, offset});
  }
}

void Application::note_end(Engine& engine, const Link& link, bool is_broken) {
  if (!writes_) return;
  bool has_fetch_hung = false;
  for (const std::size_t input : link.unanswered) {
    const SessionInput& asked = engine.plan.session->inputs[input];
    const bool is_write = std::holds_alternative<model::ProduceRequest>(asked.request);
    if (is_write) writes_->on_outcome(engine, input, nullptr);
    if (!is_write && !has_hung(asked, engine.now())) continue;
    report_for(engine, link.id.client, model::ApplicationHindered{model::Duration{}});
    has_fetch_hung |= std::holds_alternative<model::FetchRequest>(asked.request);
  }
  if (is_broken) {
    model::ApplicationHindered hindered;
    if (link.last_used) hindered.idle = engine.now() - *link.last_used;
    report_for(engine, link.id.client, hindered);
    std::erase_if(answered_, [&](const AnsweredFetch& one) { return fetches_[one.partition].via == link.id; });
    return writes_->on_broken(engine.now(), link.id);
  }
  for (const auto& [partition, last] : fetches_) {
    if (last.via == link.id && !has_fetch_hung) report_for(engine, link.id.client, model::FetchesEnd{partition});
  }
}

// A group still owes the records of its partitions. A reader of a changelog may share the client.id of a member, but
// commits nothing.
void Application::end_idle_fetches(Engine& engine) {
  for (; !answered_.empty() && engine.now() - answered_.front().at >= kWirePause; answered_.pop_front()) {
    const AnsweredFetch& answered = answered_.front();
    const bool is_owned = members_.contains(engine.plan.session->inputs[answered.input].client) &&
                          (committed_.empty() || committed_.contains(answered.partition));
    if (is_owned || fetches_[answered.partition].input != answered.input) continue;
    report_for(engine, engine.plan.config.application,
               model::FetchesEnd{answered.partition, engine.now() - answered.at});
  }
}

// A gap stays open while an answer from before it may still arrive, so the judge has to see the oldest open request.
void Application::finish_step(Engine& engine) const {
  if (!writes_) return;
  std::size_t oldest = SIZE_MAX;
  for (const auto& [number, link] : links_) {
    if (!link.unanswered.empty()) oldest = std::min(oldest, link.unanswered.front());
  }
  auto& shown =
      std::get<model::Consumer>(engine.nodes[static_cast<std::size_t>(engine.plan.config.application)]).memory.links;
  shown.clear();
  if (oldest != SIZE_MAX)
    shown.emplace_back().in_flight.push_back({{}, {}, {engine.plan.session->inputs[oldest].at.us}});
  engine.observer->on_step_over(engine.now());
}

}  // namespace sim
