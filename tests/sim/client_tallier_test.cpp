#include "sim/run/client_tallier.h"

#include <doctest/doctest.h>

#include "tests/support/sim/cluster_fixture.h"

namespace client_tallier_test {

using namespace sim::test;
using namespace model;
using sim::ClientTallier;
using sim::ConsumerFigures;

namespace {

// Two brokers have t-0, p1 writes ten records a second from 0 on, one consumer reads. Everything is told by hand.
struct Scene {
  sim::Plan plan = three_brokers();
  static constexpr NodeId kReader{5};

  explicit Scene(Acks acks = Acks::all) {
    add_topic(plan, "t", {{kB1, kB2}});
    add_producer(plan, acks, at_s(0), milliseconds(100), 100);
    ConsumerConfig reader;
    reader.name = "r";
    reader.auto_offset_reset = OffsetReset::earliest;
    plan.config.consumers = {reader};
    plan.until = at_s(60);
  }
};

struct Teller {
  explicit Teller(const Scene& scene) : tallier(scene.plan) {}
  void lead(NodeId node, LeaderEpoch epoch, Offset end) {
    tallier.on_fact(at_s(1), node, BecameLeader{kT0, epoch, epoch - 1, epoch, end, 0, {node}});
  }
  void commit(NodeId leader, Offset to) { tallier.on_fact(at_s(5), leader, HighWatermarkMoved{kT0, 0, to, true}); }
  void begin(Offset to, ResetReason reason = ResetReason::no_position) {
    tallier.on_fact(at_s(5), Scene::kReader, PositionReset{kT0, kUnknownOffset, to, reason});
  }
  // It is given the records of p1 from `base` on, whose offsets are their numbers.
  void read(Offset base, std::int32_t count, std::int64_t ms = 10'000) {
    tallier.on_fact(at_ms(ms), Scene::kReader,
                    RecordsConsumed{kT0, kB1, base, count, 0, kP1, static_cast<std::int32_t>(base)});
  }
  ConsumerFigures reader() { return tallier.consumers(at_s(60)).front(); }

  ClientTallier tallier;
};

}  // namespace

TEST_CASE("nobody is behind with records that an unclean election took away, and all that was read was there to read") {
  const Scene scene;
  Teller told(scene);
  told.lead(kB1, 0, 0);
  told.begin(0);
  told.commit(kB1, 20);
  told.read(0, 20);
  told.lead(kB2, 1, 5);
  told.commit(kB1, 30);  // the old leader does not know
  told.begin(5, ResetReason::truncated);
  told.commit(kB2, 8);
  told.read(5, 3);
  const ConsumerFigures reader = told.reader();
  CHECK(reader.read == 23);
  CHECK(reader.committed == 23);
  CHECK(reader.read_again == 0);
  CHECK(reader.most_behind == 3);
}

TEST_CASE("what was committed before a consumer began is no part of what it could read") {
  const Scene scene;
  Teller told(scene);
  told.lead(kB1, 0, 0);
  told.commit(kB1, 50);
  told.begin(50);
  told.commit(kB1, 60);
  told.read(50, 10);
  CHECK(told.reader().committed == 10);
  CHECK(told.reader().read == 10);
}

TEST_CASE("records that a consumer is given another time are counted apart") {
  const Scene scene;
  Teller told(scene);
  told.lead(kB1, 0, 0);
  told.begin(0);
  told.commit(kB1, 10);
  told.read(0, 10);
  told.begin(4, ResetReason::out_of_range);
  told.read(4, 6);
  CHECK(told.reader().committed == 10);
  CHECK(told.reader().read == 10);
  CHECK(told.reader().read_again == 6);
}

TEST_CASE("a record's way to its reader begins when it was due, not when it was sent") {
  const Scene scene;
  Teller told(scene);
  told.begin(0);
  told.read(0, 10, 1'000);  // due from 0 to 900 ms
  CHECK(told.reader().median == milliseconds(500));
  CHECK(told.reader().p99 == milliseconds(1'000));
}

TEST_CASE("with acks=0 what was sent and is not in the log is lost, unless it may still be on its way") {
  const Scene scene(Acks::none);
  Teller told(scene);
  told.tallier.on_fact(at_s(10), kP1, RecordsAcknowledged{kT0, 0, 40, kUnknownOffset});
  told.tallier.on_fact(at_s(59), kP1, RecordsAcknowledged{kT0, 40, 5, kUnknownOffset});
  Log log;
  append(log, Batch{0, 30, 0, 0, -1, -1, kP1});
  append(log, Batch{30, 2, 0, 28, -1, -1, kP1});  // 28 and 29 once more
  told.tallier.on_log(kT0, log);
  const sim::ProducerFigures producer = told.tallier.producers(at_s(60)).front();
  CHECK(producer.acknowledged == 45);
  CHECK(producer.in_log == 30);
  CHECK(producer.lost == 10);
}

TEST_CASE("only bytes between racks that are known count") {
  Scene scene;
  scene.plan.places = {"", "east", "west", "west", "east", "west"};
  Teller told(scene);
  told.lead(kB2, 0, 0);
  told.tallier.on_fact(at_s(3), kP1, RecordsAcknowledged{kT0, 0, 10, 0});
  told.begin(0);
  told.read(0, 4);  // from b1
  CHECK(told.tallier.producers(at_s(60)).front().bytes_across_racks == 10 * scene.plan.config.record_bytes);
  CHECK(told.reader().bytes_across_racks == 4 * scene.plan.config.record_bytes);
  scene.plan.places[5] = "";
  Teller unknown(scene);
  unknown.read(0, 4);
  CHECK(unknown.reader().bytes_across_racks == 0);
}

}  // namespace client_tallier_test
