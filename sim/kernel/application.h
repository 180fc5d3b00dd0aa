// The machine of a real application. It carries out the inputs of a session on the simulated network. When a finished
// session is replayed, it also tells the observer what the wire shows, in the facts and reports of modelled clients.
// These are not part of the fingerprint, because the live run cannot know them yet.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "sim/kernel/real_writes.h"

namespace sim {

struct Engine;

class Application {
 public:
  explicit Application(Engine& engine);

  // Queues the next input, if there is one and it is not queued yet.
  void schedule(Engine& engine);
  void carry_out_input(Engine& engine);
  void on_delivery(Engine& engine, const model::Input& input);
  void on_fault(Time at);

 private:
  struct Link {
    model::ConnectionId id;
    std::deque<std::size_t> unanswered{};  // indexes into Session::inputs
    std::optional<Time> last_used{};       // for records, or for a group
  };
  struct LastFetch {
    model::ConnectionId via{};
    std::size_t input = 0;
  };
  struct AnsweredFetch {
    Time at;
    model::PartitionId partition{};
    std::size_t input = 0;
  };

  void note_request(Engine& engine, Link& link, std::size_t input);
  void note_answer(Engine& engine, Link& link, const model::Body& answer);
  void note_end(Engine& engine, const Link& link, bool is_broken);
  void end_idle_fetches(Engine& engine);
  void finish_step(Engine& engine) const;

  std::uint32_t slot_;  // of its Control
  std::size_t next_ = 0;
  bool is_queued_ = false;
  std::map<std::uint32_t, Link> links_;  // the open ones, by their number
  std::map<model::PartitionId, LastFetch> fetches_;
  std::deque<AnsweredFetch> answered_;      // in the last second, without an error
  std::set<std::int32_t> members_;          // the clients that are in a group
  std::set<model::PartitionId> committed_;  // at any time of the session
  std::optional<RealWrites> writes_;        // only in an observed replay
};

}  // namespace sim
