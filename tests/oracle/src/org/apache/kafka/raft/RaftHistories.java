package org.apache.kafka.raft;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import fencepost.Seeds;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/** Draws what the other voters send to one real voter, and prints a transcript. See README.md. */
public final class RaftHistories {
    private static final int SETTLE_MS = 37;  // longer than the retry backoff, and no divisor of a timeout
    private static final int[] PASSES_MS = {100, 300, 700, 1100, 2100, 3100};

    private final Random random;
    private final int voters;
    private final boolean drawsHighest;
    private final boolean hasPreVote;
    private final RealVoter voter;
    private final Map<Integer, Integer> leaders = new HashMap<>();  // by epoch, so that no epoch has two leaders
    private final Map<String, String> printed = new HashMap<>();

    private RaftHistories(String version, long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        voters = new int[] {3, 3, 3, 5, 4, 2}[random.nextInt(6)];
        drawsHighest = random.nextBoolean();
        hasPreVote = !version.startsWith("3.");
        voter = new RealVoter(voters, drawsHighest);
    }

    public static void main(String[] arguments) {
        for (long seed : Seeds.of(arguments[1])) {
            RaftHistories history = new RaftHistories(arguments[0], seed);
            history.voter.start();
            history.print(JsonNodeFactory.instance.objectNode().put("seed", seed).put("kafka", arguments[0])
                .put("voters", history.voters).put("draws", history.drawsHighest ? "highest" : "lowest"));
            for (int i = 0; i < Integer.parseInt(arguments[2]); i++) history.step();
        }
    }

    private void step() {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        try {
            operate(line);
            voter.pass(SETTLE_MS);
        } catch (IllegalStateException | IllegalArgumentException fatal) {
            // KafkaRaftClientDriver passes any exception of a poll to the fault handler, which ends the process.
            line.put("exits", fatal.getMessage());
            voter.start();
        }
        print(line);
    }

    private void operate(ObjectNode line) {
        int draw = random.nextInt(100);
        if (draw < 42 && !voter.awaited().isEmpty()) {
            RealVoter.Asked asked = voter.awaited().get(random.nextInt(voter.awaited().size()));
            drawAnswer(line, asked);
            voter.answer(asked, RaftMessages.response(asked.request().data(), line));
        } else if (draw < 60) {
            line.put("do", "pass").put("ms", PASSES_MS[random.nextInt(PASSES_MS.length)]);
            voter.pass(line.get("ms").asInt());
        } else if (draw < 67) {
            line.put("do", "restart");
            voter.start();
        } else if (draw < 70 && voter.quorum().isLeader()) {
            line.put("do", "resign");
            voter.resign();
        } else {
            drawRequest(line);
            line.put("got", RaftMessages.describe(voter.receive(RaftMessages.request(line))));
        }
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private int other() {
        return 2 + random.nextInt(voters - 1);
    }

    private int leaderOf(int epoch) {
        return epoch == 0 ? 0 : leaders.computeIfAbsent(epoch, key -> other());
    }

    private void drawRequest(ObjectNode line) {
        int epoch = Math.max(1, voter.quorum().epoch() + new int[] {-1, 0, 0, 0, 0, 1, 1, 2}[random.nextInt(8)]);
        int draw = voter.quorum().isLeader() && !oneIn(3) ? 9 : random.nextInt(10);
        if (draw < 3 && leaderOf(epoch) != 1) {
            line.put("do", draw == 0 ? "end-epoch" : "begin-epoch").put("from", leaderOf(epoch)).put("epoch", epoch);
            if (draw != 0) return;
            List<Integer> successors = new ArrayList<>();
            for (int id = 1; id <= voters; id++) successors.add(id);
            successors.remove((Integer) leaderOf(epoch));
            Collections.shuffle(successors, random);
            successors.forEach(line.putArray("successors")::add);
            return;
        }
        String kind = draw == 9 ? "fetch" : hasPreVote && oneIn(3) ? "pre-vote" : "vote";
        int end = Math.max(0, voter.disk.end() + random.nextInt(3) - 1);
        int lastEpoch = voter.disk.epochBefore(Math.min(end, voter.disk.end())) + (oneIn(3) ? random.nextInt(3) - 1 : 0);
        line.put("do", kind).put("from", other()).put("epoch", epoch).put("end", end);
        line.put("last-epoch", end == 0 ? 0 : Math.max(1, lastEpoch));
    }

    /** A response that a real voter could give, in the same epoch or in a later one. */
    private void drawAnswer(ObjectNode line, RealVoter.Asked asked) {
        String kind = RaftMessages.kind(asked.request().data());
        int epoch = voter.quorum().epoch();
        line.put("do", "answer").put("to", name(asked)).put("error", "none").put("epoch", epoch).put("leader", 0);
        if (kind.equals("vote") && voter.disk.epochBefore(voter.disk.end()) >= epoch) {
            line.put("error", "invalid_request").put("leader", oneIn(2) ? leaderOf(epoch) : 0);
        } else if (oneIn(10)) {
            line.put("error", "fenced_leader_epoch").put("epoch", epoch + 1).put("leader", oneIn(2) ? leaderOf(epoch + 1) : 0);
        } else if (kind.endsWith("vote")) {
            boolean granted = !oneIn(3);
            line.put("granted", granted).put("leader", !granted && oneIn(2) ? leaderOf(epoch) : 0);
        } else if (!kind.equals("fetch")) {
            line.put("leader", 1);
        } else if (voter.quorum().isFollower() && !oneIn(6)) {
            line.put("leader", leaderOf(epoch)).put("records", random.nextInt(2)).put("high-watermark", voter.disk.end());
        } else {
            line.put("error", "not_leader_or_follower").put("leader", oneIn(2) ? leaderOf(epoch) : 0);
        }
    }

    /** A voter that follows no leader fetches from a random node, so that destination is left out. */
    private String name(RealVoter.Asked asked) {
        String kind = RaftMessages.kind(asked.request().data());
        return kind.equals("fetch") && !voter.quorum().isFollower() ? kind : kind + " " + asked.request().destination().id();
    }

    private String role() {
        QuorumState state = voter.quorum();
        if (state.isLeader()) return "leader";
        if (state.isFollower()) return "follower";
        if (state.isCandidate()) return "candidate";
        if (state.isResigned()) return "resigned";
        return state.isUnattached() ? "unattached" : "prospective";
    }

    private void print(ObjectNode line) {
        QuorumState state = voter.quorum();
        ElectionState stored = voter.disk.readElectionState().orElseThrow();
        if (state.isLeader()) leaders.put(state.epoch(), 1);
        putIfChanged(line, "role", role() + " epoch " + state.epoch() + " leader " + state.leaderId().orElse(0));
        putIfChanged(line, "stored", "epoch " + stored.epoch() + " leader " + stored.optionalLeaderId().orElse(0) + " voted "
            + stored.optionalVotedKey().map(ReplicaKey::id).orElse(0));
        putIfChanged(line, "log", "end " + voter.disk.end() + " epoch " + voter.disk.epochBefore(voter.disk.end()));
        putIfChanged(line, "awaits", String.join(", ", voter.awaited().stream().map(this::name).toList()));
        System.out.println(line);
    }

    private void putIfChanged(ObjectNode line, String key, String value) {
        if (!value.equals(printed.put(key, value))) line.put(key, value);
    }
}
