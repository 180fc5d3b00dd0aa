#include "cli/kafka/kafka_shrinking.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/output.h"
#include "cli/progress.h"
#include "kafka/search/smaller_plays.h"
#include "reports/text/words.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

struct Proposals {
  std::vector<scenarios::SmallerPlay> playable{};
  int exit = kGood;  // of the player
};

// Returns at most `most` proposals. The player is asked about all of them at once, because that starts Python.
Proposals playable_proposals(Player& player, const scenarios::PlayOrder& order, const std::set<std::string>& tried,
                             std::int64_t most) {
  std::vector<scenarios::SmallerPlay> loadable;
  std::vector<std::string> scripts;
  for (scenarios::SmallerPlay& one : smaller_plays(order.scenario)) {
    if (std::ssize(loadable) / 2 >= most) break;
    const std::optional<std::string> script =
        tried.contains(one.change) ? std::nullopt : scenarios::script_of({one.scenario, order.goal});
    if (!script || !plan_of_tree(one.scenario)) continue;
    scripts.push_back(*script);
    loadable.push_back(std::move(one));
  }
  const PlayerRefusals refusals = scripts.empty() ? PlayerRefusals{} : check_scripts(player, scripts);
  Proposals proposals{.exit = refusals.exit};
  for (std::size_t i = 0; i < refusals.by_script.size() && std::ssize(proposals.playable) < most; ++i) {
    if (refusals.by_script[i].empty()) proposals.playable.push_back(std::move(loadable[i]));
  }
  return proposals;
}

}  // namespace

ShrinkingResult shrink_play(Player player, const RehearseArguments& arguments, scenarios::PlayOrder order,
                            ShrinkingBudget budget, const TakePlay& fails_alike) {
  ShrinkingResult result;
  std::set<std::string> tried;
  std::int64_t switches = 0;
  for (bool has_shrunk = true; std::exchange(has_shrunk, false) && result.exit == kGood;) {
    const std::int64_t left = switches < budget.switches ? budget.plays - result.plays : 0;
    const Proposals proposals = playable_proposals(player, order, tried, left + 1);
    if (proposals.exit != kGood) return {proposals.exit, result.plays, true};
    const std::vector<scenarios::SmallerPlay>& smaller = proposals.playable;
    const std::size_t count = std::min(smaller.size(), static_cast<std::size_t>(left));
    std::size_t started = 0, taken = 0;
    const auto next = [&]() -> std::optional<scenarios::PlayOrder> {
      if (started == count) return std::nullopt;
      return scenarios::PlayOrder{smaller[started++].scenario, order.goal};
    };
    expect_plays(count);
    result.exit = play_orders(player, arguments, next, [&](const scenarios::SearchedPlay& play) {
      tried.insert(smaller[taken++].change);
      ++result.plays;
      switches += play.switches;
      has_shrunk = fails_alike(play);
      if (!has_shrunk) return switches < budget.switches;
      order.scenario = play.scenario;
      print_error("  a smaller scenario fails too; it has " +
                  reports::counted(std::ssize(part_or_null(play.scenario, "faults").items), "fault") + "\n");
      return false;
    });
    expect_plays(0);
    result.is_cut_short = taken < smaller.size();
  }
  return result;
}

}  // namespace cli
