// The results of the trials, as text and JSON.
//
//   What helps                             writes stopped  price
//     (unchanged, at 8 moments)            32.2 to 44.8 s
//     --set replica.lag.time.max.ms=15000  16.7 to 22.3 s  a slow follower leaves the ISR sooner
#pragma once

#include <string>

#include "reports/text/json_writer.h"
#include "tools/remedies/trials.h"

namespace remedies {

// One row of the table, for a trial that helps.
struct OfferWords {
  std::string change;  // the options and the edits
  std::string harm, before, after, price;
  std::string options;  // only the options, quoted for a shell; may be empty
};
OfferWords words_of_offer(const Advice& advice, const Trial& trial);
// Says for which harm nothing was found, whether the limit stays broken, which fix an upgrade brings, where two harms
// need opposite changes, and whether the budget has left proposals untried. May be empty.
std::string remarks_on(const Advice& advice);

// Without `lists_all`, the text has only the recommended trials.
std::string text_of_advice(const Advice& advice, bool lists_all, std::size_t columns);
// Writes the members "remedies", "trade_offs" and "other_changes".
void write_advice(reports::JsonWriter& json, const Advice& advice);

}  // namespace remedies
