#include "model/broker/disk.h"

#include <algorithm>
#include <utility>

#include "model/rules/rules.h"

namespace model {
namespace {

constexpr Duration kFirstFlush = seconds(30);            // LogManager.initialTaskDelayMs
constexpr std::int64_t kLongestFlushMs = 1'000'000'000;  // no run lasts so long

std::int64_t flush_ms_of(const BrokerSettings& settings, const TopicConfig& topic) {
  if (topic.flush_ms != kInherited) return topic.flush_ms;
  return settings.log_flush_interval_ms != kInherited ? settings.log_flush_interval_ms
                                                      : settings.log_flush_scheduler_interval_ms;
}

void force_to_disk(const Context& context, PartitionDisk& disk) {
  disk.recovery_point = disk.log.flushed = disk.log.end();
  disk.last_flush = context.clock.now();
}

void finish_loading(const Context& context, Broker& broker) {
  broker.memory.logs = LogState::loaded;
  broker.memory.logs_loaded = context.clock.now();
  const auto has_limit = [&](const TopicConfig& topic) {
    return flush_ms_of(context.config.broker(broker.id), topic) < kLongestFlushMs;
  };
  if (has_any(context.config.topics, has_limit)) context.arm({TimerKind::flush_logs}, kFirstFlush);
}

void flush_old_logs(const Context& context, Broker& broker) {
  const BrokerSettings& settings = context.config.broker(broker.id);
  broker.disk.partitions.for_each_used([&](std::size_t p, PartitionDisk& disk) {
    const Duration limit =
        milliseconds(std::min(flush_ms_of(settings, context.config.topic_of(partition_id(p))), kLongestFlushMs));
    const Instant last = context.clock.later_of(disk.last_flush, broker.memory.logs_loaded);
    if (disk.recovery_point < disk.log.end() && context.clock.has_elapsed(last, limit - microseconds(1)))
      force_to_disk(context, disk);
  });
  if (settings.log_flush_scheduler_interval_ms < kLongestFlushMs)
    context.arm_on_grid({TimerKind::flush_logs}, milliseconds(settings.log_flush_scheduler_interval_ms));
}

}  // namespace

[[gnu::noinline]] void flush_full_log(const Context& context, Broker& broker, PartitionId p) {
  const RecoveryRules& rules = context.rules.recovery;
  if (!rules.followers_flush && broker.partition(p).role != Role::leader) return;
  PartitionDisk& disk = broker.disk.partitions[index(p)];
  const Offset unflushed = disk.log.end() - disk.recovery_point - (rules.flushes_at_limit ? 0 : 1);
  if (unflushed >= flush_messages_of(context.config, broker.id, p)) force_to_disk(context, disk);
}

void open_disk(const Context& context, Broker& broker) {
  const auto has_limit = [](const TopicConfig& topic) { return topic.flush_messages != kInherited; };
  broker.memory.counts_unflushed = context.config.broker(broker.id).log_flush_interval_messages != kNoFlush ||
                                   has_any(context.config.topics, has_limit);
}

bool load_logs(const Context& context, Broker& broker) {
  if (broker.memory.logs != LogState::closed) return broker.memory.logs == LogState::loaded;
  const Duration takes = context.config.startup.log_recovery;
  if (!std::exchange(broker.disk.needs_recovery, true) || takes == Duration{}) {
    finish_loading(context, broker);
    return true;
  }
  broker.memory.logs = LogState::recovering;
  context.tell(LogRecoveryStarted{});
  context.arm({TimerKind::log_recovery}, takes);
  return false;
}

bool on_disk_timer(const Context& context, Broker& broker, TimerKey key) {
  if (key.kind == TimerKind::flush_logs) flush_old_logs(context, broker);
  if (key.kind != TimerKind::log_recovery) return key.kind == TimerKind::flush_logs;
  finish_loading(context, broker);
  context.tell(LogRecovered{});
  if (!broker.memory.kraft) start_registration(context, broker);
  return true;
}

}  // namespace model
