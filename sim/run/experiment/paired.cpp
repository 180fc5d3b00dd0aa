#include "sim/run/experiment/paired.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "sim/kernel/dice.h"
#include "sim/run/experiment/experiment.h"

namespace sim {
namespace {

// The moments cover a period evenly, so the differences between neighbouring moments estimate the error of the average
// (Wolter, Introduction to Variance Estimation, on systematic sampling).
bool exceeds_two_errors(const std::vector<std::int64_t>& gains) {
  std::map<std::uint64_t, std::int64_t> by_time;
  for (std::size_t i = 0; i < gains.size(); ++i) by_time[i * kGoldenGamma] = gains[i];
  const auto square = [](std::int64_t value) {
    return static_cast<Wide>(std::abs(value)) * static_cast<Wide>(std::abs(value));
  };
  Wide steps = 0;
  std::int64_t sum = 0, previous = by_time.rbegin()->second;
  for (const auto& [time, gain] : by_time) {
    steps += square(gain - std::exchange(previous, gain));
    sum += gain;
  }
  return square(sum) >= 2 * steps;
}

bool is_less_by(std::int64_t percent, std::int64_t less, std::int64_t more) {
  return (more - less) * 100 >= more * percent;
}

Measure sum_of(const std::vector<Measure>& measures) {
  Measure sum = exactly(0);
  for (const Measure& one : measures) {
    sum.value += one.value;
    if (is_comparable(sum)) sum.doubt = first_doubt(one.doubt, sum.doubt);
  }
  return sum;
}

}  // namespace

bool is_noticeable(bool is_time, std::int64_t a, std::int64_t b) {
  const std::int64_t more = std::max(a, b), apart = more - std::min(a, b);
  return is_time ? apart >= 1'000 && apart * 10 >= more : apart > 0 && apart * 100 >= more;
}

bool is_better(bool is_time, Measure a, Measure b, std::int64_t margin) {
  if (!is_comparable(a) || !b.is_measured()) return false;
  if (b.doubt == Doubt::never_succeeded) return true;
  if (!is_less_by(margin, a.value, b.value)) return false;
  // A harm that has not ended will exceed an equal one that has.
  const bool lasts = b.doubt == Doubt::not_recovered || (is_time && b.doubt == Doubt::ongoing && b.value > 0);
  return lasts || is_noticeable(is_time, a.value, b.value);
}

PairedResult compare_paired(bool is_time, const std::vector<Measure>& a, const std::vector<Measure>& b,
                            std::int64_t margin) {
  PairedResult found;
  std::vector<std::int64_t> gains;
  for (std::size_t i = 0; i < a.size(); ++i) {
    gains.push_back(a[i].value - b[i].value);
    found.better += is_better(is_time, b[i], a[i], margin) ? 1 : 0;
    found.worse += is_better(is_time, a[i], b[i], margin) ? 1 : 0;
  }
  const Measure sum_a = sum_of(a), sum_b = sum_of(b);
  const std::int64_t moments = std::ssize(a), gain = sum_a.value - sum_b.value;
  found.in_a = {(sum_a.value + moments - 1) / moments, sum_a.doubt};
  found.in_b = {(sum_b.value + moments - 1) / moments, sum_b.doubt};
  const auto [less, more] = std::minmax(sum_a.value, sum_b.value);
  if (!is_less_by(margin, less, more)) return found;
  const std::int64_t lead = found.better - found.worse, cast = found.better + found.worse;
  const bool is_agreed = cast > 0 && std::abs(lead) == cast && (!is_time || 2 * cast > moments);
  const bool has_one_sign = (lead > 0) == (gain > 0);
  std::int64_t direction = 0;
  if (!is_comparable(sum_a) || !is_comparable(sum_b) || moments == 1) {
    if (is_agreed || (lead * lead >= 4 * cast && has_one_sign)) direction = lead;
  } else {
    const bool is_large =
        is_time ? more - less >= 1'000 * moments && is_less_by(5, less, more) : is_less_by(1, less, more);
    if (is_large && ((is_agreed && has_one_sign) || (a.size() >= kFewMoments && exceeds_two_errors(gains))))
      direction = gain;
  }
  if (direction != 0) found.ranking = direction > 0 ? Ranking::better : Ranking::worse;
  return found;
}

}  // namespace sim
