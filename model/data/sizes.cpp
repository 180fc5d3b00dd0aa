#include "model/data/sizes.h"

#include <algorithm>

namespace model {

std::int64_t bytes_of(const ClusterConfig& config, PartitionId p, std::span<const Batch> batches, Offset from) {
  std::int64_t bytes = 0;
  for (const Batch& batch : batches.subspan(first_batch_in(batches, from))) {
    bytes += batch.payload.bytes > 0 ? batch.payload.bytes
                                     : header_bytes(batch) + (batch.end() - std::max(from, batch.base_offset)) *
                                                                 record_bytes(config, p, batch.producer);
  }
  return bytes;
}

std::string bytes_text(std::int64_t bytes) {
  if (bytes < 1'000) return std::to_string(bytes) + " B";
  std::int64_t tenth = 100;
  const char* prefix = "kMGTPE";
  const auto tenths = [&] { return (bytes / (tenth / 2) + 1) / 2; };
  for (; tenths() >= 10'000; ++prefix) tenth *= 1'000;
  return std::to_string(tenths() / 10) + (tenths() % 10 == 0 ? "" : "." + std::to_string(tenths() % 10)) + ' ' +
         *prefix + 'B';
}

Log held_log(Offset records) {
  constexpr Offset kBatchMax = 2'000'000'000;  // a batch counts in 32 bits
  Log log;
  while (log.end() < records) {
    const auto count = static_cast<std::int32_t>(std::min(kBatchMax, records - log.end()));
    append(log, {.base_offset = log.end(), .count = count, .epoch = 0, .first_sequence = Batch::kHeld});
  }
  log.flushed = records;
  return log;
}

}  // namespace model
