#include "sim/run/outages.h"

namespace sim {

std::string_view name_of(Absence how) {
  switch (how) {
    case Absence::dead:
      return "dead";
    case Absence::paused:
      return "paused";
    case Absence::stopping:
      return "stopping";
    case Absence::cut_off:
      return "cut off";
    case Absence::behind:
      return "behind";
  }
  return "";
}

}  // namespace sim
