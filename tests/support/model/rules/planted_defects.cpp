#include "tests/support/model/rules/planted_defects.h"

#include <doctest/doctest.h>

namespace sim::test {

void check_planted(std::span<const PlantedCase> cases) {
  for (const PlantedCase& each : cases) {
    CAPTURE(each.defect);
    const model::Defect* defect = model::find_defect(each.defect);
    const model::Profile* profile = model::find_profile(each.version);
    REQUIRE(defect != nullptr);
    REQUIRE(profile != nullptr);
    model::Rules wrong = profile->rules;
    defect->plant(wrong);
    CHECK(each.outcome(profile->rules) == each.sound);
    CHECK(each.outcome(wrong) == each.wrong);
    CHECK(each.sound != each.wrong);
  }
}

}  // namespace sim::test
