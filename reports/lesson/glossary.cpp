#include "reports/lesson/glossary.h"

#include <algorithm>
#include <array>
#include <string>

namespace reports {
namespace {

constexpr auto kGlossary = std::to_array<Term>({
    {"acknowledgement", "The answer that tells a producer that its record is written.",
     "acknowledge|acknowledged|acknowledgement|unacknowledged"},
    {"acks",
     "The producer's setting for when a write counts as done: at once (0), when the leader has it (1), or when all "
     "in-sync replicas have it (all)."},
    {"active controller", "The controller that leads the quorum. The other controllers are standbys, which follow it.",
     "active controller|standby|standby controller"},
    {"broker", "A Kafka server, which stores records. The brokers b1, b2 and b3 form a cluster.", "broker|cluster"},
    {"broker id", "The number that names a broker, also after a restart. b3 has the id 3.", "broker id|id"},
    {"candidate", "A controller that asks the others for their votes, so that it can lead the quorum."},
    {"check-quorum timer",
     "How long the leader of the quorum waits for fetches from a majority. Then it gives up its role.",
     "check-quorum timer"},
    {"clean shutdown", "A planned stop, in which a process says goodbye before it ends.",
     "clean shutdown|shut down|shuts down"},
    {"client.rack", "The consumer's setting that names its rack."},
    {"committed", "Below the high watermark. A committed record has been copied widely enough to count.",
     "commit|committed|uncommitted"},
    {"committed offset",
     "The offset at which a group will go on reading a partition. A member saves it at the coordinator.",
     "committed offset|commits its offset|last commit"},
    {"consumer", "A program that reads records. It is also called a reader.", "consumer|reader"},
    {"controller", "The server that chooses the leaders of all partitions.", "controller|/controller"},
    {"controller epoch", "The epoch that counts the controllers. A controller puts it into each of its requests."},
    {"coordinator", "The broker that keeps track of the members of a group."},
    {"crash", "The sudden end of a process, which cannot tell anybody. Its disk stays intact.",
     "crash|crashes|crashed"},
    {"election", "The choice of a new leader or a new controller.", "elect|elected|electing|election"},
    {"eligible leader replica",
     "In Kafka 4, a replica that has left the ISR but is known to have every committed record.",
     "eligible leader replica|ELR"},
    {"ephemeral node",
     "An entry in ZooKeeper that lasts as long as one session. It has a path, such as /brokers/ids/3.",
     "ephemeral node|node"},
    {"epoch", "A number that grows whenever a role gets a new holder. It tells old messages from new ones."},
    {"failover", "The move of a role from a server that has failed to a healthy server.",
     "failover|fail over|fails over"},
    {"fence", "To shut out a server that has lost its role or its session.", "fence|fenced|fencing"},
    {"fetch timeout", "How long a follower of the quorum waits for an answer from its leader.",
     "fetch timeout|fetch timer"},
    {"FetchRequest",
     "The request with which a follower or a consumer asks for records, from one offset on. It is also called a fetch.",
     "FetchRequest|fetch|fetches|fetched|fetching"},
    {"follower", "A replica that is not the leader. It copies the leader's log.", "follower|follow"},
    {"group", "Consumers that read a topic together. Each of them is a member.", "group"},
    {"heartbeat", "A small, regular message that says that its sender is alive."},
    {"high watermark", "The offset up to which the leader knows that its followers have copied its log."},
    {"ISR",
     "The in-sync replicas: the leader, and the followers that keep up with it. The high watermark waits only for "
     "them.",
     "ISR|in sync|in-sync|out of sync"},
    {"key", "A value that a producer can attach to a record. Records with the same key go to the same partition."},
    {"KIP", "A Kafka Improvement Proposal, which is a numbered design document."},
    {"KRaft",
     "The mode without ZooKeeper, in which a few controllers keep the metadata. They agree on it by the method Raft.",
     "KRaft|Raft"},
    {"leader", "The broker that takes the writes of a partition.", "leader|lead|led|leading|leadership"},
    {"leader epoch",
     "The epoch that counts the leaders of one partition. Each record carries the epoch in which it was written, and "
     "the picture gives each epoch a colour."},
    {"LeaderAndIsr",
     "The control request in which the controller tells a broker who leads a partition, and who is in its ISR. "
     "UpdateMetadata is another control request, which carries the same news for clients.",
     "LeaderAndIsr|control request|UpdateMetadata"},
    {"log",
     "The records of one partition, in the order of their arrival. In a picture, an empty box is a record that the log "
     "still lacks."},
    {"metadata", "The state of the cluster: its brokers, its topics, and the leader and the ISR of each partition."},
    {"metadata log",
     "The log in which KRaft controllers record every change of the metadata. A cell names what has changed: a server, "
     "a topic, a feature (feat.) or the leader (lead). A blank cell changes nothing."},
    {"min.insync.replicas", "The setting for the smallest ISR with which a partition takes writes with acks=all."},
    {"offset", "The position of a record in a log, counted from 0."},
    {"partition", "One part of a topic. t-0 is partition 0 of the topic t."},
    {"pause",
     "A freeze of a process, as in a long garbage collection. The process keeps its memory, and later resumes.",
     "pause|paused|freeze|frozen"},
    {"pre-vote", "In Kafka 4, a trial vote that a controller asks for before it becomes a candidate."},
    {"producer", "A program that writes records, with Produce requests. Producers are named p1 and p2."},
    {"quorum", "The KRaft controllers c1, c2 and c3, which decide by majority."},
    {"quorum epoch",
     "The epoch that counts the elections of the quorum. A controller that sees a newer one gives up its role, and has "
     "no leader until the election ends. Raft calls it a term."},
    {"rack", "A place, such as a data centre, whose machines are close together."},
    {"rebalance",
     "The step in which the members of a group divide the partitions again. Each rebalance begins a new generation.",
     "rebalance|generation"},
    {"record", "One message, such as an order. The lessons name records with letters."},
    {"replica", "One broker's copy of a partition. The leader has one of the replicas."},
    {"replica selector",
     "The brokers' rule for the replica that serves a consumer. By default that is the leader, and the rack-aware "
     "selector prefers the consumer's rack.",
     "replica selector|replica.selector.class"},
    {"replica.lag.time.max.ms", "The setting that limits how long a follower may lag, that is, stay behind its leader.",
     "replica.lag.time.max.ms|lag limit|lag"},
    {"session",
     "The registration of a process. It expires when the heartbeats stop for as long as the session timeout. A "
     "periodic check notices that, up to a few seconds later.",
     "session|registered|register"},
    {"topic", "A named stream of records. The lessons use the topic t."},
    {"truncate", "To delete the records at the end of a log.", "truncate|truncated|truncation"},
    {"unclean election", "The election of a leader that is not in the ISR.",
     "unclean election|unclean.leader.election.enable"},
    {"watch", "A request that ZooKeeper report the next change of a node.", "watch|watches"},
    {"zombie", "A server that still believes that it has a role which it has lost."},
    {"ZooKeeper", "A separate service that stores the state of the cluster, such as which brokers are alive."},
});

std::string without_capitals(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower;
}

bool is_letter_or_digit(std::string_view text, std::size_t at) {
  return at < text.size() && ((text[at] >= 'a' && text[at] <= 'z') || (text[at] >= '0' && text[at] <= '9'));
}

// A dot between letters joins the parts of a setting's name, which is one word.
bool has_whole_word(std::string_view text, std::string_view word) {
  for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
    std::size_t end = at + word.size();
    if (text.substr(end).starts_with('s')) ++end;
    const bool begins = at == 0 || (!is_letter_or_digit(text, at - 1) && text[at - 1] != '.');
    const bool goes_on = is_letter_or_digit(text, text.substr(end).starts_with('.') ? end + 1 : end);
    if (begins && !goes_on) return true;
  }
  return false;
}

}  // namespace

std::span<const Term> glossary() { return kGlossary; }

std::vector<std::string_view> words_of_term(const Term& term) {
  const std::string_view all = term.words.empty() ? term.name : term.words;
  std::vector<std::string_view> words;
  for (std::size_t begin = 0; begin < all.size(); begin += words.back().size() + 1) {
    words.push_back(all.substr(begin, all.find('|', begin) - begin));
  }
  return words;
}

bool is_used_in(const Term& term, std::string_view text) {
  const std::string lower = without_capitals(text);
  return std::ranges::any_of(words_of_term(term),
                             [&](std::string_view word) { return has_whole_word(lower, without_capitals(word)); });
}

}  // namespace reports
