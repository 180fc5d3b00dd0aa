// Asks an earlier build of Fencepost whether it has a hit of a search too.
#pragma once

#include <mutex>
#include <string>

#include "scenarios/json/json_value.h"
#include "sim/search/search.h"

namespace cli {

class Baseline {
 public:
  // `program` is a path. Scenarios for it are written into `folder` for a moment.
  Baseline(std::string program, const std::string& folder);

  // Whether the program is a Fencepost. If not, the reason has been printed.
  bool works() const;
  // Whether the program breaks the same invariant with the same faults, within kBaselineSeeds. A planted defect stands
  // for the change under test, so the program runs without it. A failure of the program counts as no, and the first one
  // is printed. Several threads may call this.
  bool has(const sim::Hit& hit, const scenarios::Value& origin);

 private:
  bool has_within(std::uint64_t count, const sim::Hit& hit, const scenarios::Value& origin);

  std::string program_, path_;
  std::mutex turn_;
  bool has_warned_ = false;
};

}  // namespace cli
