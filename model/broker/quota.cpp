#include "model/broker/quota.h"

#include "model/data/throttles.h"
#include "model/step.h"

namespace model {
namespace {

QuotaSample new_sample(const Clock& clock) { return {clock.now(), clock.now()}; }

bool has_lasted(const Clock& clock, Instant since, Duration least) {
  return clock.has_elapsed(since, least - microseconds(1));
}

}  // namespace

void record(Quota& quota, const BrokerSettings& settings, const Clock& clock, std::int64_t bytes) {
  if (quota.samples.empty()) quota.samples.push_back(new_sample(clock));
  if (has_lasted(clock, quota.samples[quota.current].began, seconds(settings.replication_quota_window_size_seconds))) {
    // One more than the setting says: the oldest sample lies only in part within the window.
    quota.current = (quota.current + 1) % static_cast<std::uint32_t>(settings.replication_quota_window_num + 1);
    if (quota.current == quota.samples.size()) quota.samples.emplace_back();
    quota.samples[quota.current] = new_sample(clock);
  }
  quota.samples[quota.current].bytes += bytes;
  quota.samples[quota.current].last = clock.now();
}

bool is_exceeded(Quota& quota, const BrokerSettings& settings, const Clock& clock, std::int64_t rate) {
  if (quota.samples.empty()) quota.samples.push_back(new_sample(clock));
  const Duration window = seconds(settings.replication_quota_window_size_seconds);
  std::int64_t bytes = 0;
  Instant oldest = clock.now();
  for (QuotaSample& sample : quota.samples) {
    if (has_lasted(clock, sample.last, window * settings.replication_quota_window_num)) sample = new_sample(clock);
    bytes += sample.bytes;
    if (clock.is_older(sample.began, oldest)) oldest = sample.began;
  }
  // The bytes are too many until the time has passed that they take at that rate.
  const Duration paid_after = time_for(bytes, rate);
  return paid_after > window && !has_lasted(clock, oldest, paid_after);
}

bool holds_back(const Context& context, const Throttle& throttle, Quota& quota, PartitionId p, NodeId broker) {
  return is_throttled(throttle, context.config, p, broker) &&
         is_exceeded(quota, context.config.broker(broker), context.clock,
                     throttle.rates[static_cast<std::size_t>(broker)]);
}

}  // namespace model
