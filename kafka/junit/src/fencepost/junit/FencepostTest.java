package fencepost.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that runs beside Kafka's own servers, on a virtual clock. The method may take a {@link Cluster}.
 *
 * <p>Each seed is one play in a new JVM, which runs the test's whole lifecycle. The first seed that does not pass ends
 * the test. Most elements are options of {@code fencepost test --on-kafka}, and an empty or zero value omits the
 * option. Without {@link #scenario} and {@link #from}, the cluster has three brokers and one separate controller.
 * It has no topic, and the release of the test's kafka-clients. Paths are relative to the test's working directory.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Test
@ExtendWith({ClusterResolver.class, ScenarioInterceptor.class})
public @interface FencepostTest {
  /** The number of plays. The system property {@code fencepost.seed} selects a single seed instead. */
  int seeds() default 1;

  /** The seed of the first play. The others count up from it. */
  long seed() default 1;

  /** Whether faults are drawn from the seed while the method runs. The play is undecided if none strikes. */
  boolean drawFaults() default false;

  /** Whether the drawn faults wait for {@link Cluster#beginFailure}. */
  boolean deferred() default false;

  /** The greatest length of a drawn fault, such as "30s". By default, one fault outlasts the clients' timeouts. */
  String longestFault() default "";

  /** Code that runs in the build's JVM before each play, for example to reset a database. */
  Class<? extends BeforePlay>[] beforePlay() default {};

  /** Ports of localhost at which the play reaches real servers. The property {@code fencepost.outside} adds more. */
  int[] outsidePorts() default {};

  /** Further system properties that get the bootstrap servers. */
  String[] bootstrapServersProperty() default {};

  /** A scenario file, or the name of a scenario in Fencepost's library. */
  String scenario() default "";

  /** The files of a real cluster, or their folder. */
  String[] from() default {};

  /** A file with the output of {@code kafka-topics.sh --describe}. */
  String topics() default "";

  /** Globs that exclude files of {@link #from}. */
  String[] ignore() default {};

  /** The rack of each broker of {@link #from}, such as "a,b,c". */
  String brokerRacks() default "";

  /** Faults whose times count from the start of the play, such as "crash b1 at 10s for 20s". */
  String[] faults() default {};

  /** The number of brokers. */
  int brokers() default 0;

  /** The number of KRaft controllers. */
  int controllers() default 0;

  /** Whether the first brokers are the controllers too. */
  boolean combined() default false;

  /** Topics that exist from the start, such as "orders", or "orders:6:3" with partitions and replicas. */
  String[] topic() default {};

  /** The number of partitions of each topic of the scenario. */
  int partitions() default 0;

  /** The number of replicas of each partition of the scenario. */
  int replicas() default 0;

  /** The number of racks. */
  int racks() default 0;

  /** The one-way latency between racks, such as "40ms". */
  String latency() default "";

  /** The rate of each producer of the scenario, such as "500/s". */
  String rate() default "";

  /** The size of a group that replaces the scenario's first consumer. */
  int consumers() default 0;

  /** The library of the scenario's clients. */
  String library() default "";

  /** The Kafka version of the scenario's Java clients. The test's own clients come from its class path. */
  String clientVersion() default "";

  /** The latest end of the scenario. By default, the test has ten minutes besides the lengths of its faults. */
  String until() default "";

  /** Exact times that replace the windows of the faults. */
  String moment() default "";

  /** The delay of the scenario's producers. */
  String shiftWrites() default "";

  /** The setting acks of the scenario's producers. */
  String acks() default "";

  /** Kafka's settings, such as "num.partitions=3". */
  String[] settings() default {};

  /** "kraft" or "zookeeper". */
  String mode() default "";

  /** The release of the servers, such as "3.9". The default is nearest to the test's kafka-clients. */
  String kafkaVersion() default "";

  /** A folder with a download or a build of Kafka. */
  String kafkaHome() default "";

  /** Folders or jars that precede the jars of the servers. */
  String[] classpath() default {};

  /** Expectations, such as "writes_stopped &lt;= 15s". Only records_lost covers the test's own clients. */
  String[] expect() default {};

  /** Facts that must not occur, such as "truncates". They do not cover the test's own records. */
  String[] never() default {};

  /** A JSON file with further invariants. */
  String invariants() default "";

  /** Further loggers, such as "org.apache.kafka.controller=DEBUG". The logs are then kept after a pass too. */
  String[] log() default {};
}
