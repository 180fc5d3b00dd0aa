// Lines about ZooKeeper's nodes and sessions, the controller of ZooKeeper mode, topics, and the end of a process.
#include <fmt/format.h>

#include "reports/story/narrator.h"
#include "reports/text/words.h"

namespace reports {

using model::NodeId;

void Narrator::operator()(const model::ZkSessionClosed& f) {
  std::vector<std::string> gone;
  for (const model::Path& path : f.ephemerals) gone.push_back(model::text_of(path, config_));
  const auto same_transaction = [&](const auto&, const auto& next) { return next.zxid == f.zxid; };
  if (take_next<model::ControllerVacated>({}, same_transaction) != nullptr) controller_ = model::kNoNode;
  if (take_next<model::BrokerUnregistered>({}, same_transaction) != nullptr) {
    alive_.erase(f.owner);
    were_dead_.insert(f.owner);
  }
  std::string text = f.expired ? "session of " + name(f.owner) + " expired" : name(f.owner) + " closed its session";
  if (!gone.empty()) text += fmt::format(": {} {} gone", joined(gone, " and "), gone.size() == 1 ? "is" : "are");
  const std::string_view alike = f.expired ? "sessions of {} expired: their registrations are gone"
                                           : "{} closed their sessions: their registrations are gone";
  const Wording plain = f.expired ? Wording("<nodes> [n:loses its session|lose their sessions]",
                                            "*The ZooKeeper [n:session|sessions] of <nodes> [n:expires|expire]*.")
                                  : Wording("<nodes> [n:closes its session|close their sessions]",
                                            "<nodes> *[n:closes its|close their] ZooKeeper [n:session|sessions]*.");
  const std::string deleted =
      fmt::format("ZooKeeper deletes its ephemeral {} {}.", gone.size() == 1 ? "node" : "nodes", listed(gone));
  tell({.who = "zk",
        .nodes = {name(f.owner)},
        .what = text,
        .alike = fmt::format(fmt::runtime(alike), kNodes),
        .plain = {plain.label, plain.sentence + (gone.empty() ? "" : " " + deleted)},
        .plain_alike = Wording(plain.label, plain.sentence, "ZooKeeper deletes their ephemeral nodes.")});
}

void Narrator::operator()(const model::TopicConfigChanged& f) {
  const std::string& topic = config_.topics[model::index(f.topic)].name;
  const char* unclean = f.unclean_leader_election_enable ? "allowed" : "forbidden";
  story_.tell(
      now({.who = committer(),
           .what = fmt::format("config of {}: min.insync.replicas {}, unclean leader election {}", topic,
                               f.min_insync_replicas, unclean),
           .is_alone = true,
           .plain = {"the new setting is stored",
                     fmt::format("The topic <topic> now has *min.insync.replicas={}*, and unclean elections are {}.",
                                 f.min_insync_replicas, unclean)}}),
      {.subjects = {topic}});
}

void Narrator::operator()(const model::TopicConfigApplied& f) {
  tell_again(
      {.subjects = {config_.topics[model::index(f.topic)].name},
       .what = fmt::format("now uses min.insync.replicas {}", f.min_insync_replicas),
       .ink = Ink::dim,
       .plain = {"<who> [applies|apply] the setting",
                 fmt::format("<who> now *[uses|use] min.insync.replicas={}* for <topic>.", f.min_insync_replicas)}});
}

void Narrator::operator()(const model::BrokerRegistered& f) {
  if (config_.is_kraft()) return broker_registers(f.broker, f.session);
  const bool again = !ever_registered_.insert(f.broker).second;
  alive_.insert(f.broker);
  stopping_.erase(f.broker);
  if (in_boot_) return;
  tell({.who = "zk",
        .nodes = {name(f.broker)},
        .what = fmt::format("{} is registered{}, broker epoch {}", name(f.broker), again ? " again" : "", f.zxid),
        .alike = fmt::format("{} are registered{}", kNodes, again ? " again" : ""),
        .plain = {"<nodes> [n:registers|register]",
                  fmt::format("*<nodes> [n:registers|register]{}* in ZooKeeper.", again ? " again" : ""),
                  fmt::format("It creates the ephemeral node /brokers/ids/{}.", config_.kafka_id(f.broker))}});
}

void Narrator::operator()(const model::BrokerUnregistered& f) {
  alive_.erase(f.broker);
  were_dead_.insert(f.broker);
  say(committer(),
      config_.is_kraft() ? name(f.broker) + " is unregistered"
                         : fmt::format("/brokers/ids/{} is gone", config_.kafka_id(f.broker)),
      {name(f.broker) + " is unregistered", fmt::format("*{} is no longer registered* as a broker.", name(f.broker))});
}

// A vacated controller's name is still known by its epoch.
std::string Narrator::predecessor_of(NodeId node, std::int32_t epoch) const {
  // A single voter has committed its epoch before it reports its role.
  const auto later = controllers_.lower_bound(std::min(epoch, epoch_ + 1));
  if (later == controllers_.begin()) return "";
  const auto& [last_epoch, last] = *std::prev(later);
  return last == node ? fmt::format(" (again, was epoch {})", last_epoch)
                      : fmt::format(" (was {}, epoch {})", name(last), last_epoch);
}

void Narrator::operator()(const model::ControllerElected& f) {
  const auto* raised = take_next<model::ControllerEpochChanged>(
      model::seconds(1),
      [&](const auto&, const model::ControllerEpochChanged& next) { return next.broker == f.broker; });
  const std::string was = predecessor_of(f.broker, epoch_ + 1);
  controller_ = f.broker;
  elected_at_ = now_->at;
  if (raised == nullptr) {
    say(name(f.broker), "takes /controller" + was,
        {"<who> takes /controller", "*<who> creates /controller* in ZooKeeper.",
         "It has not raised the controller epoch yet."});
    return;
  }
  epoch_ = raised->epoch;
  controllers_[epoch_] = f.broker;
  if (in_boot_) {
    boot_elected_ = now_->at;
  } else {
    say(name(f.broker), fmt::format("controller, epoch {}{}", epoch_, was),
        {"<who> is the controller", "<who> is the first to create /controller, so *<who> becomes the controller*.",
         fmt::format("The controller epoch is now {}.", epoch_)},
        Ink::green);
  }
}

// A broker that starts later, or learns later that /controller is gone, took no part in the race.
void Narrator::operator()(const model::ControllerRaceLost& f) {
  if (!elected_at_ || now_->at - *elected_at_ > kDirectEffect) return;
  if (in_boot_) {
    came_second_.push_back(now_->node);
    return;
  }
  const std::string holder = f.controller == model::kNoNode ? "" : fmt::format(", {} holds it", name(f.controller));
  const std::string_view error = f.error == model::ZkCode::ok ? "" : model::name_of(f.error);
  tell({.what = fmt::format("comes second: /controller exists{}{}", holder,
                            error.empty() ? "" : fmt::format(" ({})", error)),
        .plain = {"<who> [comes|come] too late", "<who> *[loses|lose] the race* for /controller.",
                  f.controller == model::kNoNode ? "Another broker has created it first."
                                                 : name(f.controller) + " has created it first."}});
}

void Narrator::operator()(const model::ControllerVacated& f) {
  controller_ = model::kNoNode;
  say("zk", fmt::format("/controller is gone, which {} held", name(f.broker)),
      {"/controller is gone",
       fmt::format("ZooKeeper deletes /controller, so *{} is no longer the controller*.", name(f.broker))});
}

void Narrator::operator()(const model::ControllerEpochChanged& f) {
  epoch_ = f.epoch;
  controllers_[epoch_] = f.broker;
  if (in_boot_) return;
  say(f.broker == model::kNoNode ? "zk" : name(f.broker), fmt::format("raises the controller epoch to {}", f.epoch),
      {fmt::format("controller epoch {}", f.epoch),
       fmt::format("The *controller epoch* in ZooKeeper rises to {}.", f.epoch)});
}

void Narrator::operator()(const model::TopicCreated& f) {
  if (in_boot_) return;
  const model::TopicConfig& topic = config_.topics[model::index(f.topic)];
  const auto partitions = std::ssize(topic.assignment);
  story_.tell(now({.who = committer(),
                   .what = fmt::format("topic {} is created, {}", topic.name, counted(partitions, "partition")),
                   .is_alone = true,
                   .plain = {"a topic is created", fmt::format("*The topic <topic> is created* with {}.",
                                                               spelled(partitions, "partition"))}}),
              {.subjects = {topic.name}});
}

// --- a broker's life and the controller's beliefs ------------------------------------------------

void Narrator::operator()(const model::Halted&) {
  say(teller(), "halts, because a write to its disk has failed",
      {"<who> [halts|halt]", "*<who> [halts|halt]*, because a write to [its disk|their disks] has failed."}, Ink::red);
}

void Narrator::operator()(const model::LogRecoveryStarted&) {
  const std::string takes = short_seconds(config_.startup.log_recovery);
  const std::string_view again =
      !recovering_.insert(now_->node).second ? " from the beginning again" : " after an unclean stop";
  say(teller(), fmt::format("starts log recovery{}, which takes {}", again, takes),
      {"log recovery starts", fmt::format("*<who> [starts|start] log recovery*{}.", again),
       fmt::format("[It serves|They serve] nobody for {}.", takes)});
}

void Narrator::operator()(const model::LogRecovered&) {
  recovering_.erase(now_->node);
  say(teller(), "has recovered its logs", {"log recovery ends", "*<who> [has|have] recovered* [its|their] logs."});
}

void Narrator::operator()(const model::StartFailed&) {
  if (config_.is_kraft()) {
    const std::string timeout = short_seconds(config_.quorum.initial_broker_registration_timeout);
    say(teller(), fmt::format("could not register for {}; the process exits", timeout),
        {"<who> [fails|fail] to start",
         fmt::format("*<who> [exits|exit]*, because [it|they] could not register with the controller within {}.",
                     timeout)},
        Ink::red);
    return;
  }
  if (!process(now_->node).has_had_session) {
    const std::string timeout = short_seconds(config_.broker(now_->node).zookeeper_connection_timeout());
    say(teller(), fmt::format("could not reach ZooKeeper for {}; the process exits", timeout),
        {"<who> [fails|fail] to start",
         fmt::format("*<who> [exits|exit]*, because [it|they] could not reach ZooKeeper within {}.", timeout)},
        Ink::red);
    return;
  }
  say(teller(),
      fmt::format("cannot register: an older session still owns /brokers/ids/{}; the process exits",
                  config_.kafka_id(now_->node)),
      {"<who> fails to start",
       fmt::format("*<who> cannot register and exits*, because its earlier session still owns /brokers/ids/{}.",
                   config_.kafka_id(now_->node))},
      Ink::red);
}
// The controller does not try to move a partition with a single replica (KafkaController.doControlledShutdown).
bool Narrator::keeps_a_leadership(model::NodeId broker) {
  return std::ranges::any_of(process(broker).leads, [&](model::PartitionId partition) {
    const auto& state = partitions_[model::index(partition)].state;
    return state && state->leader == broker && assignment_of(partition).size() > 1;
  });
}
void Narrator::operator()(const model::Stopped&) {
  if (config_.is_broker(now_->node) && !config_.broker(now_->node).controlled_shutdown_enable) {
    say(teller(), "stopped without a controlled shutdown",
        {"<who> [has|have] stopped", "*<who> [exits|exit]* without a controlled shutdown."});
    return;
  }
  if (!config_.is_kraft() && (process(now_->node).left_as_leader || keeps_a_leadership(now_->node))) {
    say(teller(), "stopped while still a leader: the controlled shutdown has failed",
        {"<who> [has|have] stopped", "*<who> [exits|exit]* without having handed over every partition."});
    return;
  }
  say(teller(), "stopped after a controlled shutdown",
      {"<who> [has|have] stopped", "*<who> [exits|exit]* at the end of [its|their] controlled shutdown."});
}

void Narrator::operator()(const model::ZkConnectionLost&) {
  tell_again({.what = "loses its connection to ZooKeeper",
              .plain = {"<who> [loses|lose] the connection",
                        "<who> *[loses its connection|lose their connections]* to ZooKeeper.",
                        "A lost connection alone does not end a session."}});
}

void Narrator::operator()(const model::ZkSessionExpiredSeen& f) {
  const bool resigns = resigns_soon(now_->node);
  const bool is_new = expiry_seen_.insert({now_->node, f.session}).second;
  if (!is_new && !resigns) return;
  say(teller(), resigns ? "learns that its session expired, resigns as controller" : "learns that its session expired",
      {"<who> [learns|learn] of the expiry",
       "<who> *[learns|learn] that [its|their] ZooKeeper [session has|sessions have] expired*.",
       resigns ? "[It|They] must resign as controller."
               : "[It needs a new session|They need new sessions] to register again."});
}

void Narrator::operator()(const model::ControllerResigned& f) {
  // A leader of the quorum that lost its role has told that already.
  const auto& role = members_[static_cast<std::size_t>(now_->node)].role;
  if (config_.is_kraft() && (!role || role->role != model::QuorumRole::leader)) return;
  if (f.epoch == 0) return;
  say(teller(), fmt::format("resigns as controller of epoch {}", f.epoch),
      {"<who> [resigns|resign]", fmt::format("*<who> [resigns|resign]* as the controller of epoch {}.", f.epoch)});
}

void Narrator::operator()(const model::ControllerMoved& f) {
  const bool resigns = resigns_soon(now_->node);
  say(teller(),
      fmt::format("ZooKeeper refuses its write: controller epoch {} is stale{}", f.epoch, resigns ? "; resigns" : ""),
      {"ZooKeeper refuses <who>",
       fmt::format("*ZooKeeper refuses a write from <who>*, because controller epoch {} is over.", f.epoch),
       resigns ? "<who> must resign as controller." : ""},
      Ink::cyan);
}

}  // namespace reports
