package org.apache.kafka.coordinator.group;

import static org.apache.kafka.coordinator.group.RealCoordinator.context;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Draws operations of the classic group protocol, and prints Kafka's answers. README.md lists what it avoids. */
public final class GroupHistories {
  private static final class Client {
    String name, id = "", instance, protocol = "range", topic = "a", next = "join";
    List<String> protocols = List.of("sticky", "range"), assigns = List.of();
    int generation = -1, session, rebalance;
    boolean waits;
  }

  private final Random random;
  private final RealCoordinator real;
  private final List<Client> clients = new ArrayList<>();
  private final Map<String, String> names = new HashMap<>(Map.of("", "")), answers = new TreeMap<>();
  private final Map<String, Object> line = new LinkedHashMap<>();
  private int started;

  // The odd milliseconds keep the timers apart from each other, and from the operations.
  private GroupHistories(int seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    int delay = pick(0, 2_013);
    real = new RealCoordinator(delay, this::isInGeneration);
    System.out.println("{\"seed\":" + seed + ",\"initial-delay\":" + delay + "}");
    for (int i = 2 + random.nextInt(3); i > 0; --i) clients.add(newClient());
  }

  private boolean isInGeneration(String id) {
    return clients.stream().anyMatch(one -> one.id.equals(id) && one.generation == real.group().generationId());
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private boolean rarely() {
    return random.nextInt(12) == 0;
  }

  private Client newClient() {
    Client client = new Client();
    client.name = "c" + ++started;
    client.instance = pick(null, null, null, "x", "y");
    client.session = (client.instance == null ? random.nextBoolean() : client.instance.equals("x")) ? 12_047 : 30_059;
    client.rebalance = pick(8_029, 20_029);
    return client;
  }

  private String name(String id) {
    return names.getOrDefault(id, "?");
  }

  private void answer(Client client, short error, String rest) {
    client.waits = false;
    answers.put(client.name, error + (error == 0 ? rest : ""));
    if (error != 0) client.next = error == 25 || error == 82 || error == 23 ? "restart" : "join";
  }

  private void join(Client client, String instance, List<Runnable> later) throws Exception {
    if (rarely()) client.topic = pick("a", "b");
    if (random.nextInt(6) == 0) client.protocols = pick(List.of("sticky", "range"), List.of("range"), List.of("sticky"));
    var request = new JoinGroupRequestData().setGroupId("g").setMemberId(client.id).setGroupInstanceId(instance)
        .setProtocolType("consumer").setSessionTimeoutMs(client.session).setRebalanceTimeoutMs(client.rebalance);
    for (String name : client.protocols)
      request.protocols().add(
          new JoinGroupRequestData.JoinGroupRequestProtocol().setName(name).setMetadata(client.topic.getBytes()));
    line.put("protocols", client.protocols);
    line.put("topic", client.topic);
    line.put("timeouts", List.of(client.session, client.rebalance));
    var future = new CompletableFuture<JoinGroupResponseData>();
    future.thenAccept(got -> {
      if (got.errorCode() == 0 || got.errorCode() == 79) client.id = got.memberId();
      names.putIfAbsent(client.id, client.name);
      if (got.errorCode() == 0) {
        client.generation = got.generationId();
        client.protocol = got.protocolName();
        client.assigns = got.members().stream().map(one -> one.memberId()).toList();
        client.next = "sync";
      }
      // The names of static members are known only once all answers have come.
      later.add(() -> answer(client, got.errorCode(), " generation " + got.generationId() + " " + got.protocolName()
          + " leader " + name(got.leader()) + " of " + got.members().size() + (got.skipAssignment() ? " skip" : "")));
    });
    real.commit(real.groups.classicGroupJoin(context(ApiKeys.JOIN_GROUP, 9), request, future, false));
  }

  private void sync(Client client, String instance, int generation) throws Exception {
    var request = new SyncGroupRequestData().setGroupId("g").setMemberId(client.id).setGroupInstanceId(instance)
        .setGenerationId(generation).setProtocolType("consumer").setProtocolName(rarely() ? "other" : client.protocol);
    for (String id : client.assigns)
      request.assignments().add(new SyncGroupRequestData.SyncGroupRequestAssignment().setMemberId(id)
          .setAssignment((name(id) + "@" + generation).getBytes()));
    line.put("protocol", request.protocolName());
    client.next = "heartbeat";
    var future = new CompletableFuture<SyncGroupResponseData>();
    future.thenAccept(got -> answer(client, got.errorCode(), " " + new String(got.assignment())));
    real.commit(real.groups.classicGroupSync(context(ApiKeys.SYNC_GROUP, 5), request, future));
    if (future.isDone() && future.get().errorCode() == 0) ask("heartbeat", client.id, instance, generation);
  }

  private short ask(String operation, String id, String instance, int generation) throws Exception {
    if (operation.equals("heartbeat"))
      return real.commit(real.groups.classicGroupHeartbeat(context(ApiKeys.HEARTBEAT, 4), new HeartbeatRequestData()
          .setGroupId("g").setMemberId(id).setGroupInstanceId(instance).setGenerationId(generation))).errorCode();
    if (operation.equals("commit")) {
      real.offsets.commitOffset(context(ApiKeys.OFFSET_COMMIT, 9), new OffsetCommitRequestData().setGroupId("g")
          .setMemberId(id).setGroupInstanceId(instance).setGenerationIdOrMemberEpoch(generation));
      return 0;
    }
    var member = new LeaveGroupRequestData.MemberIdentity().setMemberId(operation.equals("remove") ? "" : id);
    var request = new LeaveGroupRequestData().setGroupId("g").setMembers(List.of(member.setGroupInstanceId(instance)));
    return real.commit(real.groups.classicGroupLeave(context(ApiKeys.LEAVE_GROUP, 5), request)).members().get(0).errorCode();
  }

  private void step(List<Runnable> later) throws Exception {
    int place = random.nextInt(clients.size());
    if (!clients.get(place).waits && (clients.get(place).next.equals("restart") || rarely())) clients.set(place, newClient());
    Client client = clients.get(place);
    String operation = random.nextInt(4) > 0 ? client.next
        : pick("join", "sync", "heartbeat", "commit", "commit", "leave", "remove");
    if (operation.equals("leave") && real.group() != null && real.group().isPendingMember(client.id)) operation = "join";
    boolean syncWaits = clients.stream().anyMatch(one -> one.waits && one.instance != null && one.next.equals("heartbeat"));
    if (syncWaits && (operation.equals("remove") || operation.equals("leave") && client.id.isEmpty())) operation = "join";
    line.put("do", client.waits ? "pass" : operation);
    if (!client.waits) {
      String instance = !operation.equals("join") && rarely() ? pick(null, "x", "z") : client.instance;
      int generation = client.generation - (client.generation > 0 && rarely() ? 1 : 0);
      line.put("who", client.name);
      if (instance != null) line.put("instance", instance);
      if (generation >= 0) line.put("generation", generation);
      client.waits = true;
      try {
        if (operation.equals("join")) join(client, instance, later);
        else if (operation.equals("sync")) sync(client, instance, generation);
        else answer(client, ask(operation, client.id, instance, generation), "");
      } catch (ApiException refusal) {
        answer(client, Errors.forException(refusal).code(), "");
      }
    }
    int seconds = rarely() ? pick(5, 10) : 1;
    if (seconds > 1) line.put("seconds", seconds);
    real.pass(seconds * 1_000L);
    if (real.hasCutDelayShort) return;
    later.forEach(Runnable::run);
    later.clear();
    line.put("got", answers);
    line.put("group", real.group() == null ? "Dead 0" : real.group().stateAsString() + " " + real.group().numMembers());
    System.out.println(JSON.writeValueAsString(line));
    line.clear();
    answers.clear();
  }

  private static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] arguments) throws Exception {
    String[] seeds = (arguments[1].contains(":") ? arguments[1] : "1:" + arguments[1]).split(":");
    for (int seed = Integer.parseInt(seeds[0]); seed <= Integer.parseInt(seeds[1]); ++seed) {
      GroupHistories history = new GroupHistories(seed);
      List<Runnable> later = new ArrayList<>();
      for (int i = 0; i < Integer.parseInt(arguments[2]) && !history.real.hasCutDelayShort; ++i) history.step(later);
    }
  }
}
