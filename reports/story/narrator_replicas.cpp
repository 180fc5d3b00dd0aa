// Lines about what brokers do with their replicas, the requests that they refuse, and lost records.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "model/rules/gaps.h"
#include "model/rules/rules.h"
#include "reports/story/change_words.h"
#include "reports/story/narrator.h"
#include "reports/text/loss_words.h"
#include "reports/text/words.h"
#include "sim/run/losses.h"

namespace reports {

using model::NodeId;
using model::PartitionId;

namespace {

// `request` is "a fetch", and `epoch` is "leader epoch".
Wording refusal_wording(const model::RequestFenced& f, const std::string& request, std::string_view epoch) {
  const std::string label = "<who> [refuses|refuse] <nodes>";
  const std::string refuses = fmt::format("*<who> [refuses|refuse] {}* from <nodes><for>", request);
  if (epoch == "broker epoch" && f.local < 0) {
    // A controller's request names the registration of its receiver.
    const char* broker = request == "a controller request" ? "<who> [is|are]" : "<nodes> [n:is|are]";
    return {label, fmt::format("{}, because {} no longer registered.", refuses, broker)};
  }
  if (f.requested == f.local) return {label, fmt::format("{}, because {}.", refuses, error_words(f.error))};
  if (epoch == "broker epoch" && f.requested < f.local) {
    return {label, refuses + ", because the request belongs to an earlier registration."};
  }
  return {label,
          f.requested < f.local ? fmt::format("{}, because the request has an old {}.", refuses, epoch)
                                : fmt::format("{}, because <who> [does|do] not know the new {} yet.", refuses, epoch),
          f.requested < f.local ? fmt::format("Epoch {} has replaced epoch {}.", f.local, f.requested) : ""};
}

}  // namespace

std::string error_words(model::ErrorCode error) {
  using model::ErrorCode;
  constexpr auto kWords = std::to_array<std::pair<ErrorCode, std::string_view>>({
      {ErrorCode::unknown_topic_or_partition, "the receiver does not know the partition"},
      {ErrorCode::leader_not_available, "there is no leader"},
      {ErrorCode::not_leader_or_follower, "the broker is not the leader"},
      {ErrorCode::request_timed_out, "no acknowledgement has come in time"},
      {ErrorCode::stale_controller_epoch, "the request is out of date"},
      {ErrorCode::network_exception, "the connection to the broker is lost"},
      {ErrorCode::not_enough_replicas, "the ISR is smaller than min.insync.replicas"},
      {ErrorCode::not_enough_replicas_after_append, "the ISR has shrunk below min.insync.replicas"},
      {ErrorCode::invalid_replica_assignment, "the broker of a new replica is not available"},
      {ErrorCode::not_controller, "the receiver is not the active controller"},
      {ErrorCode::invalid_request, "the request is not valid"},
      {ErrorCode::out_of_order_sequence_number, "the leader finds a gap in the sequence numbers"},
      {ErrorCode::invalid_producer_epoch, "the producer epoch is out of date"},
      {ErrorCode::operation_not_attempted, "an earlier change is still under way"},
      {ErrorCode::unknown_producer_id, "the leader does not know the producer"},
      {ErrorCode::fenced_leader_epoch, "the leader epoch is out of date"},
      {ErrorCode::unknown_leader_epoch, "the receiver does not know the leader epoch yet"},
      {ErrorCode::stale_broker_epoch, "the registration in the request is no longer valid"},
      {ErrorCode::invalid_update_version, "the stored state has changed in the meantime"},
      {ErrorCode::duplicate_broker_registration, "the session of the previous process has not ended yet"},
      {ErrorCode::broker_id_not_registered, "the broker is not registered"},
      {ErrorCode::ineligible_replica, "a proposed member is not allowed into the ISR now"},
      {ErrorCode::new_leader_elected, "the controller has elected another leader"},
      {ErrorCode::unknown_server_error, "the receiver reports an internal error"},
  });
  for (const auto& [code, words] : kWords) {
    if (code == error) return std::string(words);
  }
  std::string name(model::name_of(error));
  std::ranges::replace(name, '_', ' ');
  return fmt::format("the answer is the error \"{}\"", name);
}

// --- replication ---------------------------------------------------------------------------------

// A produce request has no leader epoch, so nothing tells a replaced leader that it must not accept the write.
void Narrator::operator()(const model::RecordsAppended& f) {
  PartitionStory& known = partitions_[model::index(f.partition)];
  if (!is_milestone_ || !known.state) return;
  known.zombies.insert(now_->node);
  const model::TopicId topic = config_.partitions[model::index(f.partition)].topic;
  bool has_acks_1 = false, has_others = false;
  for (const model::ProducerConfig& producer : config_.producers) {
    if (producer.topic == topic) (producer.acks == model::Acks::leader ? has_acks_1 : has_others) = true;
  }
  const NodeId leader = known.state->leader;
  const std::string what =
      fmt::format("still believes that it leads, {} writes", has_acks_1 && !has_others ? "acknowledges" : "accepts");
  const std::string believes = "<who> still [believes that it leads|believe that they lead]" +
                               std::string(has_one_partition(config_) ? "" : " <partitions>");
  const char* does = !has_acks_1 ? "*[It appends|They append] new records* to [its log|their logs]."
                     : has_others
                         ? "[It appends|They append] records and *[acknowledges|acknowledge] those with acks=1*."
                         : "[It appends|They append] records and *[acknowledges|acknowledge] them*.";
  const std::string label = "<who> still [takes|take] writes";
  tell({.subjects = {config_.name_of(f.partition)},
        .what = what,
        .why = leader == model::kNoNode ? "nobody leads" : name(leader) + " leads",
        .alike = what,
        .plain = {label, fmt::format("{}, although {} does. {}", believes,
                                     leader == model::kNoNode ? "nobody" : name(leader), does)},
        .plain_alike = Wording(label, fmt::format("{}. {}", believes, does))});
}

// How many of the records that a former leader truncates were acknowledged. Their loss was noticed either when another
// leader took over, or it is noticed now.
std::int64_t Narrator::acknowledged_among(const model::Truncated& f) {
  PartitionStory& known = partitions_[model::index(f.partition)];
  const auto former = known.former_leaders.extract(now_->node);
  if (former.empty()) return 0;
  std::int64_t noticed_now = 0;
  const std::vector<std::size_t>& losses = places_[model::kFactIndex<model::RecordLost>];
  for (auto at = std::ranges::upper_bound(losses, index_); at != losses.end() && facts_[*at].at == now_->at; ++at) {
    const auto& lost = std::get<model::RecordLost>(facts_[*at].fact);
    if (lost.partition == f.partition) noticed_now += lost.count;
  }
  if (noticed_now + former.mapped() > f.from - f.to) return 0;  // the lost records were in another log
  if (noticed_now > 0) {
    known.cutter = now_->node;
    known.cut_at = now_->at;
  }
  return noticed_now + former.mapped();
}

void Narrator::operator()(const model::Truncated& f) {
  if (f.from <= f.to) return;
  const PartitionStory& known = partitions_[model::index(f.partition)];
  const bool is_uncommitted = known.committed >= 0 && f.to >= known.committed;
  const std::int64_t lost = acknowledged_among(f);
  const bool follows = known.state && known.state->leader != model::kNoNode && known.state->leader != now_->node &&
                       known.state->leader_epoch == f.leader_epoch;
  const std::string truncates = follows
                                    ? fmt::format("[follows|follow] {} and [truncates its|truncate their] [l:log|logs]",
                                                  name(known.state->leader))
                                    : "[truncates its|truncate their] [l:log|logs]";
  const std::string label = "<who> [truncates its log|truncate]";
  const std::string drops = fmt::format("[It drops|They drop] *<count> {}[c:record|records]*[| in all].",
                                        is_uncommitted ? "uncommitted " : "");
  Draft draft{.subjects = {config_.name_of(f.partition)},
              .what = fmt::format("truncates {} to offset {}", kRecords, f.to),
              .alike = fmt::format("truncates {}", kRecords),
              .records = f.from - f.to,
              .noun = is_uncommitted ? "uncommitted record" : "record",
              .plain = {label, fmt::format("<who> {}<of> to offset {}. {}", truncates, f.to, drops)},
              .plain_alike = Wording(label,
                                     "<who> [truncates its|truncate their] [l:log|logs]<of> and [drops|drop] *<count> "
                                     "[c:record|records]* in all.")};
  if (lost == draft.records) {
    draft.why = lost == 1 ? "it was acknowledged and is lost" : "all of them were acknowledged and are lost";
    const bool is_news = known.cutter == now_->node && known.cut_at == now_->at;
    draft.plain.sentence =
        fmt::format("<who> {}<of>. {}", truncates,
                    is_news ? "*<count> acknowledged [c:record is|records are] lost.*"
                            : "That erases *the <count> acknowledged [c:record|records]* that the new leader lacks.");
  } else if (lost > 0) {
    const char* verbs = lost == 1 ? "was acknowledged and is lost" : "were acknowledged and are lost";
    draft.why = fmt::format("{} of them {}", grouped(static_cast<std::uint64_t>(lost)), verbs);
    // The number is true of one log only, so equal lines of other partitions must not share this sentence.
    draft.plain.sentence =
        fmt::format("{} {}{}. Of the <count> dropped records, *{} {}*.", teller(), truncates,
                    has_one_partition(config_) ? "" : " of " + draft.subjects.front(), spelled(lost), verbs);
  }
  tell(std::move(draft));
}

// A follower that lacks committed records fetches them from the end of its own log. If it truncates its log first, the
// line about the truncation names the offset.
void Narrator::operator()(const model::BecameFollower& f) {
  if (f.leader != model::kNoNode && partitions_[model::index(f.partition)].zombies.erase(now_->node) > 0) {
    const std::string label = "<who> [steps|step] down";
    tell({.subjects = {config_.name_of(f.partition)},
          .nodes = {name(f.leader)},
          .what = fmt::format("learns that {} leads in leader epoch {}", name(f.leader), f.leader_epoch),
          .alike = fmt::format("learns that {} leads", kNodes),
          .plain = {label,
                    "<who> *[learns|learn] that <nodes> [n:leads|lead]* <partitions> now, and [becomes a "
                    "follower|become followers]."}});
  }
  const bool lacks_something = f.log_end_offset < partitions_[model::index(f.partition)].committed;
  if (in_boot_ || f.leader == model::kNoNode || !lacks_something) return;
  const std::vector<std::size_t>& cuts = partitions_[model::index(f.partition)].cuts;
  const auto next = std::upper_bound(cuts.begin(), cuts.end(), index_);
  const bool is_cut = std::any_of(next, cuts.end(), [&](std::size_t place) {
    const auto& cut = std::get<model::Truncated>(facts_[place].fact);
    return facts_[place].at - now_->at <= kDirectEffect && facts_[place].node == now_->node && cut.to < cut.from;
  });
  if (is_cut) return;
  const std::string catches_up = "<who> [starts|start] to catch up",
                    follows = "<who> [follows|follow] <nodes><for> and";
  tell_again({.subjects = {config_.name_of(f.partition)},
              .nodes = {name(f.leader)},
              .what = fmt::format("fetches from {} from offset {} on", kNodes, f.log_end_offset),
              .alike = fmt::format("fetches what it lacks from {}", kNodes),
              .plain = {catches_up,
                        fmt::format("{} *[fetches|fetch] from offset {}*, where [its own log ends|their own logs end].",
                                    follows, f.log_end_offset)},
              .plain_alike = Wording(catches_up, follows + " *[fetches what it lacks|fetch what they lack]*.")});
}

void Narrator::operator()(const model::HighWatermarkMoved& f) {
  model::Offset& committed = partitions_[model::index(f.partition)].committed;
  if (f.as_leader) committed = std::max(committed, f.to);
}

bool Narrator::is_committed_later(PartitionId partition, const model::Replicas& isr) const {
  const std::vector<std::size_t>& states = partitions_[model::index(partition)].states;
  const auto next = std::upper_bound(states.begin(), states.end(), index_);
  if (next == states.end()) return false;
  const model::Replicas& stored = std::get<model::PartitionStateChanged>(facts_[*next].fact).state.isr;
  // In KRaft mode the record that completes a reassignment also takes the old replicas out.
  return stored == isr || (config_.is_kraft() &&
                           stored == model::without(isr, partitions_[model::index(partition)].assignment.removing));
}

// Only a proposal that is not stored has a line of its own.
void Narrator::proposal(PartitionId partition, const model::Replicas& isr, const model::Replicas& to) {
  if (is_committed_later(partition, to)) return;
  const bool shrinks = isr.size() > to.size();
  model::Replicas moved;
  for (const NodeId node : shrinks ? isr : to) {
    if (!(shrinks ? to : isr).contains(node)) moved.push_back(node);
  }
  const std::string change =
      fmt::format("{} {} {} the ISR", shrinks ? "remove" : "add", group(moved), shrinks ? "from" : "to");
  const std::string why =
      shrinks ? fmt::format("not caught up for {}", short_seconds(config_.broker(now_->node).replica_lag_time_max))
              : "caught up";
  tell_again({.subjects = {config_.name_of(partition)},
              .what = fmt::format("proposes isr {}, which is not stored", names(to)),
              .why = shrinks ? lag_text(moved, now_->node) : names(moved) + " caught up",
              .alike = fmt::format("proposes {}, which is not stored", isr_change(isr, to, config_)),
              .plain = {shrinks ? "<who> [wants|want] a smaller ISR" : "<who> [wants|want] a larger ISR",
                        fmt::format("<who> *[tries|try] to {}*<of>.", change),
                        fmt::format("In [its|their] view, {} {} {}.", group(moved), moved.size() == 1 ? "has" : "have",
                                    why)}});
}
void Narrator::operator()(const model::IsrShrinkProposed& f) {
  partitions_[model::index(f.partition)].found_lagging = model::without(f.isr, f.to);
  proposal(f.partition, f.isr, f.to);
}
void Narrator::operator()(const model::IsrExpandProposed& f) { proposal(f.partition, f.isr, f.to); }

void Narrator::operator()(const model::IsrChangeRefused& f) {
  tell_again({.subjects = {config_.name_of(f.partition)},
              .what = fmt::format("isr change is refused: {}", model::name_of(f.error)),
              .ink = Ink::cyan,
              .plain = {"the ISR change fails",
                        fmt::format("<who> *cannot change the ISR*<of>, because {}.", error_words(f.error))}});
}

bool Narrator::was_controller(NodeId node) const {
  return std::any_of(controllers_.begin(), controllers_.end(), [&](const auto& one) { return one.second == node; });
}

NodeId Narrator::leader_in(PartitionId partition, model::LeaderEpoch epoch) const {
  for (const std::size_t place : partitions_[model::index(partition)].states) {
    const auto& changed = std::get<model::PartitionStateChanged>(facts_[place].fact);
    if (changed.state.leader_epoch == epoch && changed.state.leader != model::kNoNode) return changed.state.leader;
  }
  return model::kNoNode;
}

// The fact does not name the request. Its error, its epoch and the roles of both sides leave one possibility, or
// "request". Orders are what a ZooKeeper-mode controller sends: LeaderAndIsr, UpdateMetadata, StopReplica.
std::string_view Narrator::refused_request(const model::RequestFenced& f) const {
  constexpr std::string_view kFetch = "fetch", kIsrChange = "isr change", kOrder = "control request", kAny = "request";
  const bool by_quorum = config_.is_controller(now_->node);
  if (!f.has_partition) {
    if (config_.is_kraft()) return kAny;
    if (f.error == model::ErrorCode::stale_controller_epoch) return kOrder;
    const bool may_ask = was_controller(now_->node), may_order = was_controller(f.sender);
    return may_ask == may_order ? kAny : may_ask ? kIsrChange : kOrder;
  }
  if (f.error == model::ErrorCode::stale_controller_epoch) return kOrder;
  if (f.error == model::ErrorCode::not_leader_or_follower) return kFetch;
  // The leader of an epoch asks for ISR changes in it, and does not fetch.
  const bool led = leader_in(f.partition, static_cast<model::LeaderEpoch>(f.requested)) == f.sender;
  if (by_quorum || f.error == model::ErrorCode::invalid_update_version) return kIsrChange;
  if (led) return was_controller(now_->node) ? kIsrChange : kAny;
  // Consumers ask for offsets as well, and followers with these rules ask where an epoch ends.
  const bool only_fetches = plan_.rules->truncation != model::TruncationProtocol::offsets_for_leader_epoch;
  const std::optional<model::PartitionState>& state = partitions_[model::index(f.partition)].state;
  const bool leads = state && state->leader == now_->node;
  return only_fetches && config_.is_broker(f.sender) && (leads || !was_controller(f.sender)) ? kFetch : kAny;
}

// "refuses a fetch of b2 in leader epoch 3: it is 4 now (fenced_leader_epoch)"
void Narrator::operator()(const model::RequestFenced& f) {
  using model::ErrorCode;
  const std::string_view request = refused_request(f), error = model::name_of(f.error);
  const bool is_of_partition = f.error == ErrorCode::invalid_update_version;
  const bool is_of_broker = f.error == ErrorCode::stale_broker_epoch || f.error == ErrorCode::not_leader_or_follower;
  const bool is_of_controller = f.error == ErrorCode::stale_controller_epoch && !f.has_partition;
  const std::string_view epoch = is_of_broker       ? "broker epoch"
                                 : is_of_controller ? "controller epoch"
                                 : is_of_partition  ? "partition epoch"
                                                    : "leader epoch";
  // An order names the broker epoch of the broker that it is for.
  const std::string_view in = !is_of_broker ? "in" : request == "control request" ? "for" : "with";
  std::string now, alike;
  if (is_of_broker && f.local < 0) {
    now = ": that registration is gone";
    alike = fmt::format("{} a {} that is gone", in, epoch);
  } else if (f.requested < f.local) {
    now = fmt::format(": it is {} now", f.local);
    alike = fmt::format("{} an old {}", in, epoch);
  } else if (f.requested > f.local) {
    now = fmt::format(": it is still {}", f.local);
    alike = fmt::format("{} a later {}", in, epoch);
  }
  // In ZooKeeper mode the fact has no partition epoch: both sides know the same leader epoch.
  const std::string which = alike.empty() ? "" : fmt::format(" {} {} {}{}", in, epoch, f.requested, now);
  const std::string refuses = fmt::format("refuses {} {} of {}", request == "isr change" ? "an" : "a", request, kNodes);
  tell_again({.subjects = f.has_partition ? std::vector{config_.name_of(f.partition)} : std::vector<std::string>{},
              .nodes = {name(f.sender)},
              .what = fmt::format("{}{} ({})", refuses, which, error),
              .alike = fmt::format("{}{} ({})", refuses, alike.empty() ? "" : " " + alike, error),
              .ink = Ink::cyan,
              .plain = refusal_wording(f,
                                       request == "isr change"        ? "an ISR change"
                                       : request == "control request" ? "a controller request"
                                                                      : "a " + std::string(request),
                                       epoch)});
}

void Narrator::operator()(const model::NotEnoughReplicas& f) {
  tell_again({.subjects = {config_.name_of(f.partition)},
              .what = fmt::format("refuses writes: isr of {}, min.insync.replicas {}", f.isr, f.min_insync_replicas),
              .alike = "refuses writes: the isr is smaller than min.insync.replicas",
              .ink = Ink::red,
              .plain = {"<who> [refuses|refuse] writes",
                        "*<who> [refuses|refuse] writes* with acks=all<for>, because the ISR is too small.",
                        fmt::format("It has {}, and min.insync.replicas is {}.", spelled(f.isr, "member"),
                                    f.min_insync_replicas)}});
}

// --- losses --------------------------------------------------------------------------------------

void Narrator::operator()(const model::RecordLost& f) {
  const std::string cause = model::is_kafka_bug(f) ? ": lost to a Kafka bug, " : ": by design, ";
  const LossWords words = words_of_loss(cause_of_loss(plan_, faults_, *now_));
  const std::string why = f.reason == model::LossReason::none ? "" : cause + std::string(words.clause);
  PartitionStory& known = partitions_[model::index(f.partition)];
  const bool is_cut = known.cutter != model::kNoNode && known.cut_at == now_->at;
  const auto holder = known.former_leaders.find(known.acted_before);
  if (!is_cut && holder != known.former_leaders.end()) holder->second += f.count;
  // A loss to power failures may be found while nobody leads.
  const bool leads = known.state && known.state->leader == now_->node;
  const std::string label = "<count> [c:record is|records are] lost";
  const std::string lost = "*<count> acknowledged [c:record|records] from <nodes> [c:is|are] lost*";
  const std::string detail(words.sentence);
  const std::string sentence = lost + (leads ? ": the [leader|leaders] <who> [lacks|lack] [c:it|them]." : ".");
  tell({.subjects = {config_.name_of(f.partition)},
        .nodes = {name(f.producer)},
        .what = fmt::format("lacks {} of {}{}", kRecords, kNodes, why),
        .why = is_cut ? name(known.cutter) + " has just truncated them" : "",
        .alike = fmt::format("lacks {} of {}{}", kRecords, kNodes, why),
        .records = f.count,
        .noun = "acknowledged record",
        .ink = Ink::red,
        .plain = {label, sentence, detail},
        .plain_alike = Wording(label, lost + ".", detail)});
}

void Narrator::operator()(const model::LeaderUnavailable& f) {
  tell({.subjects = {config_.name_of(f.partition)},
        .nodes = {name(f.leader)},
        .what = fmt::format("cannot follow {} in leader epoch {}", name(f.leader), f.leader_epoch),
        .why = "its metadata does not list " + name(f.leader) + " as alive",
        .alike = fmt::format("cannot follow {}", kNodes),
        .plain = {"<who> cannot follow <nodes>",
                  "*<who> cannot follow <nodes>*<for>, because [its|their] metadata does not list <nodes> as alive."}});
}

bool Narrator::was_wiped(NodeId node, sim::Time since) const {
  // Such a server has no other way to lose records.
  if (std::binary_search(plan_.ephemeral.begin(), plan_.ephemeral.end(), node)) return true;
  return std::any_of(faults_.begin(), faults_.end(), [&](const sim::RecordedFault& recorded) {
    const sim::AppliedFault& applied = recorded.applied;
    const bool is_wipe = plan_.faults[applied.row].kind == sim::FaultKind::wipe && !applied.undo;
    return is_wipe && since <= applied.at && applied.at <= now_->at &&
           std::find(applied.who.begin(), applied.who.end(), node) != applied.who.end();
  });
}

void Narrator::operator()(const model::LogLost& f) {
  partitions_[model::index(f.partition)].former_leaders.erase(now_->node);
  const bool is_wiped = was_wiped(now_->node, now_->at);
  const std::string_view with = is_wiped ? "with its disk" : "that had not been written to its disk";
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("loses {} {}", kRecords, with),
        .why = fmt::format("log end {} -> {}", f.from, f.to),
        .alike = fmt::format("loses {} {}", kRecords, with),
        .records = f.from - f.to,
        .ink = Ink::red,
        .plain = {"<who> [loses|lose] records",
                  fmt::format(
                      "*<who> [loses|lose] <count> [c:record|records]*<of>[| in all]{}.",
                      is_wiped ? " with [its disk|their disks]" : ", because [c:it was|they were] not on disk yet")}});
}

void Narrator::operator()(const model::InvariantViolated& f) {
  std::string statement(model::row_of(f.invariant).statement);
  statement.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(statement.front())));
  const std::string where = f.has_partition ? config_.name_of(f.partition) + " " : "";
  const auto row = static_cast<std::size_t>(f.invariant);
  const std::string what = row < invariants_.size() ? invariants_[row].breach.what : "";
  say(f.broker == model::kNoNode ? "" : name(f.broker),
      fmt::format("{}breaks the invariant {}{}{}", where, model::row_of(f.invariant).name, what.empty() ? "" : ": ",
                  what),
      {"an invariant is broken", fmt::format("The run *breaks the invariant {}*.", model::row_of(f.invariant).name),
       "It demands that " + verbatim(statement)},
      Ink::red);
}

}  // namespace reports
