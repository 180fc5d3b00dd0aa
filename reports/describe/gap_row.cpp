#include "reports/describe/gap_row.h"

#include <fmt/format.h>

#include <string>
#include <vector>

#include "model/invariants/invariant.h"
#include "model/rules/rules.h"
#include "reports/text/words.h"

namespace reports {
namespace {

bool release_has(const model::Profile& release, const model::Gap& gap) {
  const bool has_mode = (release.zookeeper && model::applies_in(gap.modes, false)) ||
                        (release.kraft && model::applies_in(gap.modes, true));
  return has_mode && model::has_gap(release.rules, gap.id);
}

// "3.3 to 3.7 and 4.3 to 4.4"
std::string releases_with(const model::Gap& gap) {
  const std::span<const model::Profile> all = model::profiles();
  std::vector<std::string> ranges;
  for (std::size_t first = 0; first < all.size(); ++first) {
    if (!release_has(all[first], gap)) continue;
    std::size_t last = first;
    while (last + 1 < all.size() && release_has(all[last + 1], gap)) ++last;
    ranges.push_back(first == last ? all[first].version : all[first].version + " to " + all[last].version);
    first = last;
  }
  return ranges.empty() ? fmt::format("releases without {}", gap.fixed_by) : listed(ranges);
}

std::string_view mode_prefix(model::Modes modes) {
  if (modes == model::Modes::both) return "";
  return modes == model::Modes::kraft ? " in KRaft mode" : " in ZooKeeper mode";
}

}  // namespace

TableRow gap_row(const model::Gap& gap) {
  const std::string what =
      fmt::format("{} Kafka {}{}. {}", gap.kind == model::GapKind::kafka_bug ? "A bug of" : "By design in",
                  releases_with(gap), mode_prefix(gap.modes), gap.what);
  std::string why(gap.harm);
  if (gap.reason != model::LossReason::none) why += fmt::format(" Such a loss has the reason {}.", name_of(gap.reason));
  std::vector<std::string> damaged;
  for (std::size_t i = 0; i < model::kPropertyWords.size(); ++i) {
    if (gap.damages.overlaps({static_cast<model::Property>(i)})) damaged.emplace_back(model::kPropertyWords.at(i));
  }
  why += " The gap damages " + listed(damaged) + ".";
  const std::vector<std::string_view> suspended = model::invariants_relying_on(gap.damages);
  why += fmt::format(" Evidence, {}: {}. Scope: {}. Suspends: {}.", name_of(gap.grade), gap.evidence,
                     name_of(gap.scope), joined({suspended.begin(), suspended.end()}, ", "));
  return {std::string(gap.name), what, why};
}

}  // namespace reports
