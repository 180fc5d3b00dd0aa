#include "reports/run/harm_table.h"

#include <fmt/format.h>

#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {

std::string measure_text(sim::Measure measure, const std::string& amount) {
  if (measure.is_exact()) return amount;
  if (!measure.is_measured()) return "not measured";
  if (measure.doubt == sim::Doubt::not_recovered) return "not recovered";
  if (measure.doubt == sim::Doubt::never_succeeded) return "infinite";
  return measure.value == 0 ? "unknown" : "at least " + amount;
}

std::string harm_text(std::size_t harm, sim::Measure measure) {
  const std::int64_t value = measure.value;
  if (!sim::kHarmMeasures[harm].is_time()) return measure_text(measure, grouped(static_cast<std::uint64_t>(value)));
  if (value >= 1'000'000) return measure_text(measure, seconds_text(value) + " s");
  return measure_text(measure, value == 0 ? "0 s" : fmt::format("{}.{} ms", value / 1'000, value / 100 % 10));
}

bool adds_nothing(const sim::Harms& harms, std::size_t harm) {
  using sim::harm_index;
  const sim::Measure measure = harms[harm];
  if (harm == harm_index("writes_slow_us")) return measure.value == harms[harm_index("writes_stopped_us")].value;
  if (harm == harm_index("reads_slow_us")) return measure.value == harms[harm_index("reads_stopped_us")].value;
  return measure.value == 0 && measure.doubt != sim::Doubt::never_succeeded &&
         measure.doubt != sim::Doubt::not_recovered;
}

std::string text_of_spread(const sim::Summary& summary, std::size_t columns) {
  const sim::Harms medians = medians_of(summary), worst = worst_harms_of(summary);
  std::vector<TextRow> rows{{"harm", "median", "worst", "worst seed"}};
  for (std::size_t i = 0; i < worst.size(); ++i) {
    if (adds_nothing(medians, i) && adds_nothing(worst, i)) continue;
    const sim::Moment& moment = worst_run_for(summary, i).moment;
    rows.push_back({std::string(sim::kHarmMeasures[i].name()), harm_text(i, medians[i]), harm_text(i, worst[i]),
                    moment.race == sim::Race::none ? std::to_string(moment.seed)
                    : is_about_write(moment.race)  ? "a race"
                                                   : "aimed"});
  }
  return rows.size() == 1 ? "" : with_broken_lines(indented(text_of_table(rows, "<>>>")), columns);
}

void write_spread(JsonWriter& json, const sim::Summary& summary) {
  const sim::Harms medians = medians_of(summary), worst = worst_harms_of(summary);
  json.key("harms");
  json.begin_object();
  for (std::size_t i = 0; i < sim::kHarmMeasures.size(); ++i) {
    json.key(sim::kHarmMeasures[i].key);
    json.begin_object();
    json.member("median", medians[i].value);
    json.member("median_kind",
                summary.estimates.empty() || !medians[i].is_measured() ? name_of(medians[i].kind()) : "estimate");
    json.member("worst", worst[i].value);
    json.member("worst_kind", name_of(worst[i].kind()));
    json.member("worst_seed", worst_run_for(summary, i).moment.seed);
    json.end_object();
  }
  json.end_object();
}

}  // namespace reports
