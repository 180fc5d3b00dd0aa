#include "reports/lesson/glossary.h"

#include <algorithm>
#include <array>
#include <string>

namespace reports {
namespace {

constexpr auto kGlossary = std::to_array<Term>({
    {"acknowledged", "The producer has been told that its record is written.",
     "acknowledge|acknowledged|acknowledgement"},
    {"acks",
     "The producer's setting for when a write counts as done: at once (0), when the leader has it (1), or when all "
     "in-sync replicas have it (all)."},
    {"candidate", "A KRaft controller that asks the others for their votes."},
    {"client.rack", "The consumer's setting that names its rack."},
    {"committed", "Copied widely enough to count: a record below the high watermark."},
    {"control request", "A message in which the controller tells a broker its roles."},
    {"controller", "The server that elects the leaders of partitions."},
    {"coordinator", "The broker that keeps the members and the offsets of a consumer group."},
    {"ephemeral node", "An entry in ZooKeeper that belongs to one client's session."},
    {"epoch",
     "A number that grows with each new leader or controller, and sometimes when the ISR shrinks. Raft calls it a "
     "term."},
    {"fetch", "The request with which a follower or a consumer asks for records.", "fetch|fetches"},
    {"group", "Consumers with the same group.id, which read a topic together."},
    {"high watermark", "The offset below which records are committed. Consumers read only up to it."},
    {"ISR", "The in-sync replicas: those that the cluster counts as up to date with the leader.",
     "ISR|in sync|in-sync"},
    {"KIP", "A Kafka Improvement Proposal, which is a numbered design document."},
    {"KRaft", "The mode without ZooKeeper, in which a quorum of controllers keeps the metadata."},
    {"metadata log", "The log in which KRaft controllers record every change of the cluster."},
    {"min.insync.replicas", "The setting for the smallest ISR that a topic should have."},
    {"offset", "The position of a record in a log, counted from 0."},
    {"paused", "Frozen, as in a long garbage collection. The process keeps its memory.", "pause|paused"},
    {"quorum", "The KRaft controllers, which decide by majority."},
    {"rack", "A place, such as a data centre, whose machines are close together."},
    {"rebalance", "The step in which the members of a group divide the partitions again."},
    {"replica", "One broker's copy of a partition. One replica leads, and the others follow."},
    {"replica.lag.time.max.ms", "The setting that limits a follower's lag."},
    {"session", "The registration of a broker or of a group's member, which heartbeats keep alive."},
    {"t-0", "Partition 0 of the topic t. Brokers are named b1, b2, producers p1, and KRaft controllers c1."},
    {"truncate", "To delete the records at the end of a log.", "truncate|truncated|truncation"},
    {"unclean election", "The election of a leader that is not in the ISR.",
     "unclean election|unclean.leader.election.enable"},
    {"ZooKeeper", "A separate service that stores the state of the cluster, unless the cluster uses KRaft."},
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
