package org.apache.kafka.coordinator.group;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.*;
import org.apache.kafka.coordinator.group.classic.ClassicGroup;
import org.apache.kafka.coordinator.group.classic.ClassicGroupMember;
import org.apache.kafka.coordinator.group.classic.ClassicGroupState;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetricsShard;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.timeline.SnapshotRegistry;

/** Kafka's coordinator of the group "g", with manual timers and a log that commits at once. */
final class RealCoordinator implements CoordinatorTimer<CoordinatorRecord> {
  private record Timer(long due, TimeoutOperation<CoordinatorRecord> operation) {}

  final GroupMetadataManager groups;
  final OffsetMetadataManager offsets;
  private final Map<String, Timer> timers = new LinkedHashMap<>();
  private final List<String> order = new ArrayList<>();
  private final Predicate<String> isInGeneration;
  boolean hasCutDelayShort;  // an expired session has ended the initial delay
  private long now;
  private int generation;

  @SuppressWarnings("unchecked")
  RealCoordinator(int initialDelayMs, Predicate<String> isInGeneration) {
    this.isInGeneration = isInGeneration;
    var registry = new SnapshotRegistry(new LogContext());
    var config = GroupCoordinatorConfig.fromProps(Map.of("group.initial.rebalance.delay.ms", initialDelayMs));
    var metrics = new GroupCoordinatorMetricsShard(registry, Map.of(), new TopicPartition("__consumer_offsets", 0));
    var executor = (CoordinatorExecutor<CoordinatorRecord>) Proxy.newProxyInstance(getClass().getClassLoader(),
        new Class<?>[] {CoordinatorExecutor.class}, (self, method, arguments) -> {
          throw new IllegalStateException("the classic protocol needs no executor");
        });
    groups = new GroupMetadataManager.Builder().withSnapshotRegistry(registry).withTimer(this).withExecutor(executor)
        .withConfig(config).withGroupConfigManager(new GroupConfigManager(config, ShareGroupConfig.fromProps(Map.of())))
        .withGroupCoordinatorMetricsShard(metrics).build();
    offsets = new OffsetMetadataManager.Builder().withSnapshotRegistry(registry).withGroupMetadataManager(groups)
        .withGroupCoordinatorConfig(config).withGroupCoordinatorMetricsShard(metrics).build();
  }

  static RequestContext context(ApiKeys api, int version) {
    var header = new RequestHeader(api, (short) version, "client", 0);
    return new RequestContext(header, "", InetAddress.getLoopbackAddress(), null, null, null, null, false);
  }

  ClassicGroup group() {
    try {
      return (ClassicGroup) groups.group("g");
    } catch (GroupIdNotFoundException absent) {
      return null;
    }
  }

  <T> T commit(CoordinatorResult<T, CoordinatorRecord> result) throws ReflectiveOperationException {
    if (result.appendFuture() != null) result.appendFuture().complete(null);
    if (group() == null) return result.response();
    group().allPendingSyncMembers().retainAll(group().allMemberIds());
    fixOrder(group());
    return result.response();
  }

  /** Kafka takes a new leader in the hash order of random ids. Here the oldest member comes first. */
  private void fixOrder(ClassicGroup group) throws ReflectiveOperationException {
    Map<String, ClassicGroupMember> byKey = new HashMap<>();
    for (var member : group.allMembers()) byKey.put(member.groupInstanceId().orElse(member.memberId()), member);
    order.retainAll(byKey.keySet());
    for (String key : byKey.keySet()) if (!order.contains(key)) order.add(key);
    if (generation != group.generationId())
      order.sort(Comparator.comparing(key -> !isInGeneration.test(byKey.get(key).memberId())));
    generation = group.generationId();
    Map<String, ClassicGroupMember> members = new LinkedHashMap<>();
    for (String key : order) members.put(byKey.get(key).memberId(), byKey.get(key));
    Field field = ClassicGroup.class.getDeclaredField("members");
    field.setAccessible(true);
    field.set(group, members);
  }

  void pass(long ms) throws ReflectiveOperationException {
    long end = now + ms;
    while (!timers.isEmpty()) {
      String key = Collections.min(timers.keySet(), Comparator.comparing(one -> timers.get(one).due));
      if (timers.get(key).due > end) break;
      now = timers.get(key).due;
      boolean isDelayed = group().previousState() == ClassicGroupState.EMPTY;
      int before = generation;
      commit(timers.remove(key).operation.generateRecords());
      hasCutDelayShort |= isDelayed && generation != before && !key.equals(GroupMetadataManager.classicGroupJoinKey("g"));
    }
    now = end;
  }

  public void schedule(String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<CoordinatorRecord> work) {
    timers.remove(key);
    timers.put(key, new Timer(now + unit.toMillis(delay), work));
  }

  public void schedule(String key, long delay, TimeUnit unit, boolean retry, long backoff,
      TimeoutOperation<CoordinatorRecord> work) {
    schedule(key, delay, unit, retry, work);
  }

  public void scheduleIfAbsent(String key, long delay, TimeUnit unit, boolean retry,
      TimeoutOperation<CoordinatorRecord> work) {
    if (!isScheduled(key)) schedule(key, delay, unit, retry, work);
  }

  public void cancel(String key) {
    timers.remove(key);
  }

  public boolean isScheduled(String key) {
    return timers.containsKey(key);
  }
}
