#include "model/rules/held_rules.h"

#include "model/rules/rules.h"

namespace model {

HeldRules::HeldRules() : rules_(std::make_unique<Rules>()) {}
HeldRules::HeldRules(const Rules& rules) : rules_(std::make_unique<Rules>(rules)) {}
HeldRules::HeldRules(const HeldRules& other) : HeldRules(*other.rules_) {}
HeldRules::HeldRules(HeldRules&& other) noexcept = default;
HeldRules& HeldRules::operator=(const HeldRules& other) {
  if (this != &other) rules_ = std::make_unique<Rules>(*other.rules_);
  return *this;
}
HeldRules& HeldRules::operator=(HeldRules&& other) noexcept = default;
HeldRules::~HeldRules() = default;

}  // namespace model
