package fencepost.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs all Jupiter tests of a class beside Kafka's own servers, on a virtual clock. It replaces {@code @EmbeddedKafka}
 * or a Kafka container. Any method of the class may take a {@link Cluster}.
 *
 * <p>Each seed is one play in a new JVM. The tests keep their order, and share the cluster, their static fields and a
 * Spring context. After each test, its faults end and the cluster recovers. A {@link FencepostTest} in the class keeps
 * its own play, and takes only {@link #beforePlay}, {@link #outsidePorts} and {@link #bootstrapServersProperty} from
 * here. The elements mean what they mean in {@link FencepostTest}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith({ClusterResolver.class, ScenarioInterceptor.class})
public @interface FencepostCluster {
  /** The number of plays. A test passes only if it passes in each. */
  int seeds() default 1;

  /** The seed of the first play. The others count up from it. */
  long seed() default 1;

  /** Whether faults are drawn while each test's method runs. The class is undecided if no client meets one. */
  boolean drawFaults() default false;

  /** Whether the drawn faults of each test wait for {@link Cluster#beginFailure}. */
  boolean deferred() default false;

  /** The greatest length of a drawn fault, such as "30s". By default, one fault outlasts the clients' timeouts. */
  String longestFault() default "";

  /** The virtual time that one test may take, besides the lengths of its faults. The default is "10m". */
  String until() default "";

  /** Code that runs in the build's JVM before each play, for example to reset a database. */
  Class<? extends BeforePlay>[] beforePlay() default {};

  /** Ports of localhost at which the play reaches real servers. The property {@code fencepost.outside} adds more. */
  int[] outsidePorts() default {};

  /** Further system properties that get the bootstrap servers. */
  String[] bootstrapServersProperty() default {};

  /** Topics that exist from the start, such as "orders", or "orders:6:3" with partitions and replicas. */
  String[] topic() default {};

  /** Like {@link #topic}, but each topic has two partitions by default, as in {@code @EmbeddedKafka}. */
  String[] topics() default {};

  /** The number of partitions of each topic, including those that are created on first use. */
  int partitions() default 0;

  /** The number of replicas of each declared topic. */
  int replicas() default 0;

  /** The number of brokers. The default is 3. */
  int brokers() default 0;

  /** The number of KRaft controllers. The default is 1. */
  int controllers() default 0;

  /** Whether the first brokers are the controllers too. */
  boolean combined() default false;

  /** The number of racks. */
  int racks() default 0;

  /** The one-way latency between racks, such as "40ms". */
  String latency() default "";

  /** Settings such as "auto.create.topics.enable=false". group.initial.rebalance.delay.ms defaults to 0. */
  String[] settings() default {};

  /** "kraft" or "zookeeper". */
  String mode() default "";

  /** The release of the servers, such as "3.9". The default is nearest to the test's kafka-clients. */
  String kafkaVersion() default "";

  /** A folder with a download or a build of Kafka. */
  String kafkaHome() default "";

  /** Folders or jars that precede the jars of the servers. */
  String[] classpath() default {};

  /** A scenario file that has a cluster, but neither clients nor faults. */
  String scenario() default "";

  /** The files of a real cluster, or their folder. */
  String[] from() default {};

  /** Globs that exclude files of {@link #from}. */
  String[] ignore() default {};

  /** The rack of each broker of {@link #from}, such as "a,b,c". */
  String brokerRacks() default "";

  /** Expectations about the whole play. "records_lost &gt;= 0" allows the loss of records. */
  String[] expect() default {};

  /** Facts that must not occur, such as "truncates". They do not cover the test's own records. */
  String[] never() default {};

  /** Further loggers, such as "org.apache.kafka.controller=DEBUG". The logs are then kept after a pass too. */
  String[] log() default {};
}
