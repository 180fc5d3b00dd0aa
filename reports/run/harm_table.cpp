#include "reports/run/harm_table.h"

#include <fmt/format.h>

#include "reports/text/words.h"

namespace reports {

std::string harm_text(std::size_t harm, std::int64_t value) {
  if (!sim::kHarmMeasures[harm].is_time()) return grouped(static_cast<std::uint64_t>(value));
  return value == 0          ? "0 s"
         : value < 1'000'000 ? fmt::format("{}.{} ms", value / 1'000, value / 100 % 10)
                             : seconds_text(value) + " s";
}

std::string text_of_spread(const sim::HarmSpread& spread) {
  const auto line = [](std::string_view name, const std::string& median, const std::string& worst,
                       const std::string& seed) {
    return fmt::format("  {:<22}  {:>11}  {:>11}  {:>10}\n", name, median, worst, seed);
  };
  std::string rows;
  for (std::size_t i = 0; i < sim::kHarmMeasures.size(); ++i) {
    const auto [worst, seed] = spread.worst(i);
    if (worst > 0)
      rows +=
          line(sim::kHarmMeasures[i].name(), harm_text(i, spread.median(i)), harm_text(i, worst), std::to_string(seed));
  }
  return rows.empty() ? "" : line("harm", "median", "worst", "worst seed") + rows;
}

void write_spread(JsonWriter& json, const sim::HarmSpread& spread) {
  json.key("harms");
  json.begin_object();
  for (std::size_t i = 0; i < sim::kHarmMeasures.size(); ++i) {
    json.key(sim::kHarmMeasures[i].key);
    json.begin_object();
    json.member("median", spread.median(i));
    json.member("worst", spread.worst(i).value);
    json.member("worst_seed", spread.worst(i).seed);
    json.end_object();
  }
  json.end_object();
}

}  // namespace reports
