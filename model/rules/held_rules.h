// Rules as a value, for those who only carry them: a file that includes this one is not compiled again when a rule is
// added or changed. Who asks a rule something includes model/rules/rules.h.
#pragma once

#include <memory>

namespace model {

struct Rules;

class HeldRules {
 public:
  HeldRules();                    // without any functions
  HeldRules(const Rules& rules);  // NOLINT(google-explicit-constructor): it is the same value
  HeldRules(const HeldRules& other);
  HeldRules(HeldRules&& other) noexcept;
  HeldRules& operator=(const HeldRules& other);
  HeldRules& operator=(HeldRules&& other) noexcept;
  ~HeldRules();

  operator Rules&() { return *rules_; }
  operator const Rules&() const { return *rules_; }
  Rules* operator->() { return rules_.get(); }
  const Rules* operator->() const { return rules_.get(); }

 private:
  std::unique_ptr<Rules> rules_;  // never null, but after it was moved from
};

}  // namespace model
