// The one table of words for the causes of a loss.
#pragma once

#include <string_view>

#include "sim/kernel/loss_cause.h"

namespace reports {

struct LossWords {
  std::string_view clause;    // "acks=1, the leader did not wait for its followers"
  std::string_view sentence;  // for a learner, in the notation of the narrator
};
LossWords words_of_loss(sim::LossCause cause);

}  // namespace reports
