#include "playground/scenario_limits.h"

#include <string>

#include "reports/text/words.h"
#include "sim/kernel/world.h"
#include "sim/run/event_limit.h"
#include "sim/run/story_end.h"

namespace playground {
namespace {

ProblemList too_large(const std::string& message, const std::string& remedy) {
  return {problem_without_place("too-large", message,
                                remedy + " The command \"fencepost run\" takes much larger scenarios.")};
}

std::string excess_text(std::size_t count, const std::string& things, std::size_t most) {
  return "The scenario has " + reports::grouped(count) + " " + things + ", but the playground allows at most " +
         reports::grouped(most) + ".";
}

}  // namespace

ProblemList check_text_size(std::string_view text) {
  if (text.size() <= kScenarioBytesMax) return {};
  return too_large(excess_text(text.size(), "bytes", kScenarioBytesMax), "Shorten the text.");
}

ProblemList check_plan_size(const sim::Plan& plan) {
  // The first node is ZooKeeper, which KRaft mode does not use.
  const std::size_t nodes = plan.config.node_count() - (plan.config.is_kraft() ? 1 : 0);
  if (nodes > kNodesMax) {
    return too_large(excess_text(nodes, "servers and clients", kNodesMax), "Use fewer brokers or clients.");
  }
  const std::size_t partitions = plan.config.partitions.size();
  if (partitions > kPartitionsMax) {
    return too_large(excess_text(partitions, "partitions", kPartitionsMax), "Use fewer partitions.");
  }
  sim::World world(plan);
  while (world.step()) {
    if (world.events() <= kEventsMax) continue;
    return too_large("The run reaches the playground's limit of " + reports::grouped(kEventsMax) + " events at " +
                         reports::seconds_text(world.now().us) + " s of simulated time.",
                     R"(Use an earlier "until", a lower "rate" or fewer brokers.)");
  }
  return {};
}

void end_within_limits(sim::Plan& plan) {
  if (!plan.origins.has_open_end) return;
  run_to_end(plan, [](const sim::Plan& one) {
    auto ran = sim::run_within(kEventsMax, one, {.keep_figures = true});
    return std::holds_alternative<sim::Outcome>(ran) ? std::get<sim::Outcome>(std::move(ran)) : sim::Outcome{};
  });
}

}  // namespace playground
