#include "sim/verdict/check.h"

#include <algorithm>
#include <utility>

namespace sim {
namespace {

const Check* worst_check(std::span<const Check> checks) {
  const auto worst = std::ranges::max_element(checks, {}, [](const Check& check) { return verdict_of(check); });
  return worst == checks.end() ? nullptr : &*worst;
}

}  // namespace

Check decided_check(std::string name, bool has_held, Verdict if_broken) {
  return {.name = std::move(name), .state = has_held ? CheckState::held : CheckState::broken, .if_broken = if_broken};
}

Check undecided_check(std::string name, std::string reason, std::string cure) {
  return {.name = std::move(name), .reason = std::move(reason), .cure = std::move(cure)};
}

Check broken_load_check() { return decided_check("the file loads", false, Verdict::bad_input); }

Verdict verdict_of(const Check& check) {
  if (check.state == CheckState::held || !check.is_required) return Verdict::passed;
  if (check.state == CheckState::undecided) return Verdict::undecided;
  return check.is_allowed ? Verdict::passed : check.if_broken;
}

Verdict verdict_of(std::span<const Check> checks) {
  const Check* worst = worst_check(checks);
  return worst == nullptr ? Verdict::undecided : verdict_of(*worst);
}

Check deciding_check(std::span<const Check> checks) {
  const Check* worst = worst_check(checks);
  return worst == nullptr ? undecided_check("something is checked") : *worst;
}

}  // namespace sim
