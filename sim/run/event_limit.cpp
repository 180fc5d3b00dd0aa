#include "sim/run/event_limit.h"

namespace sim {
namespace {

// A run that is cut short has no outcome, so the limit leaves the run by an exception.
class EventLimit : public Observer {
 public:
  struct Exceeded {
    Time at;
  };

  EventLimit(std::uint64_t events, Observer* observer) : left_(events), observer_(observer) {}
  void on_fact(Time at, model::NodeId node, const model::Fact& fact) override {
    if (observer_ != nullptr) observer_->on_fact(at, node, fact);
  }
  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override {
    if (left_ == 0) throw Exceeded{event.at};
    --left_;
  }

 private:
  std::uint64_t left_;
  Observer* observer_;
};

}  // namespace

std::variant<Outcome, Time> run_within(std::uint64_t events, const Plan& plan, RunOptions options) {
  EventLimit limit(events, options.observer);
  options.observer = &limit;
  try {
    return run(plan, options);
  } catch (const EventLimit::Exceeded& exceeded) {
    return exceeded.at;
  }
}

}  // namespace sim
