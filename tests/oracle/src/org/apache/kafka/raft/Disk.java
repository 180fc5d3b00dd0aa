package org.apache.kafka.raft;

import fencepost.Reflection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.server.common.KRaftVersion;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a voter keeps across restarts: the quorum-state file, and a log whose batches have one record each. */
final class Disk implements QuorumStateStore {
    static final TopicPartition PARTITION = new TopicPartition("__cluster_metadata", 0);
    private static final Class<?> RECORDS = Reflection.type("MemoryRecords", "common.record", "common.record.internal");

    private final List<Integer> epochs = new ArrayList<>();
    private ElectionState election;

    int end() {
        return epochs.size();
    }

    /** The epoch of the record before that offset, or 0 at the start of the log. */
    int epochBefore(int offset) {
        return offset == 0 ? 0 : epochs.get(offset - 1);
    }

    /** A MemoryRecords with `count` records. */
    static Object records(long offset, int epoch, int count) {
        Class<?> simple = Reflection.type("SimpleRecord", "common.record", "common.record.internal");
        Object records = Array.newInstance(simple, count);
        try {
            for (int i = 0; i < count; i++) Array.set(records, i, simple.getConstructor(byte[].class).newInstance(new byte[1]));
            return RECORDS.getMethod("withRecords", long.class, Compression.class, int.class, records.getClass())
                .invoke(null, offset, Compression.NONE, epoch, records);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The log's interface and its types were renamed in Kafka 4, so a proxy implements it. */
    Object log() {
        return Reflection.proxy(Reflection.type("ReplicatedLog|RaftLog", "raft"), this::callLog);
    }

    private Object callLog(Object log, Method method, Object[] arguments) throws Throwable {
        if (method.isDefault()) return InvocationHandler.invokeDefault(log, method, arguments);
        return switch (method.getName()) {
            case "appendAsLeader", "appendAsFollower" -> {
                epochs.add((Integer) arguments[1]);
                yield new LogAppendInfo(end() - 1, end() - 1);
            }
            case "read" -> {
                int offset = ((Long) arguments[0]).intValue();
                Object records = offset < end() ? records(offset, epochs.get(offset), 1) : records(offset, 0, 0);
                yield Reflection.construct(LogFetchInfo.class, records, new LogOffsetMetadata(offset));
            }
            case "endOffsetForEpoch" -> {
                int end = (int) epochs.stream().filter(epoch -> epoch <= (Integer) arguments[0]).count();
                yield Reflection.build(method.getReturnType(), end, epochBefore(end));
            }
            case "lastFetchedEpoch" -> epochBefore(end());
            case "endOffset" -> new LogOffsetMetadata(end());
            case "startOffset" -> 0L;
            case "topicPartition" -> PARTITION;
            case "topicId" -> Uuid.METADATA_TOPIC_ID;
            case "maybeClean" -> false;
            case "latestSnapshot", "latestSnapshotId", "earliestSnapshotId" -> Optional.empty();
            case "initializeLeaderEpoch", "updateHighWatermark", "flush" -> null;
            default -> throw new AssertionError("the oracle's log does not implement " + method);
        };
    }

    @Override
    public Optional<ElectionState> readElectionState() {
        return Optional.ofNullable(election);
    }

    /** Only what fits into the file's format is kept. */
    @Override
    public void writeElectionState(ElectionState latest, KRaftVersion version) {
        election = ElectionState.fromQuorumStateData(latest.toQuorumStateData(version.quorumStateVersion()));
    }

    @Override
    public Path path() {
        return Path.of("quorum-state");
    }

    @Override
    public void clear() {
        election = null;
    }
}
