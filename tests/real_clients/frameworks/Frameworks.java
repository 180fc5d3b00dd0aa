import java.nio.file.*;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.connect.cli.ConnectStandalone;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.springframework.context.annotation.*;
import org.springframework.kafka.annotation.*;
import org.springframework.kafka.config.*;
import org.springframework.kafka.core.*;

/** `Frameworks streams|connect|spring COUNT` sends words through the topic "words", and fails unless all arrive. */
public class Frameworks {
  static final String SERVERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
  static final Map<String, Object> SETTINGS = Map.of("bootstrap.servers", SERVERS, "auto.offset.reset", "earliest");
  static final Set<String> ARRIVED = ConcurrentHashMap.newKeySet();
  static final Path SINK = Path.of("sink.txt");

  interface Sender {
    void send(String word) throws Exception;
  }

  @Configuration
  @EnableKafka
  public static class Spring {
    @Bean
    KafkaAdmin admin() {
      return new KafkaAdmin(SETTINGS);
    }

    @Bean
    NewTopic words() {
      return TopicBuilder.name("words").partitions(4).build();
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
      var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
      var strings = new StringDeserializer();
      factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(SETTINGS, strings, strings));
      return factory;
    }

    @KafkaListener(id = "listener", topics = "words")
    public void listen(String word) {
      ARRIVED.add(word);
    }
  }

  static Sender spring() {
    new AnnotationConfigApplicationContext(Spring.class).registerShutdownHook();
    var strings = new StringSerializer();
    var template = new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(SETTINGS, strings, strings));
    return word -> template.send("words", word, word);
  }

  /** Each line has its word twice, and a word arrives when the output topic has the count 2. */
  static Sender streams() {
    var producer = new KafkaProducer<>(SETTINGS, new StringSerializer(), new StringSerializer());
    producer.partitionsFor("words");
    producer.partitionsFor("counts");
    var builder = new StreamsBuilder();
    builder.stream("words", Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
        .count().toStream().to("counts", Produced.with(Serdes.String(), Serdes.Long()));
    builder.stream("counts", Consumed.with(Serdes.String(), Serdes.Long()))
        .filter((word, count) -> count == 2).foreach((word, count) -> ARRIVED.add(word));
    var settings = new HashMap<>(SETTINGS);
    settings.putAll(Map.of("application.id", "word-count", "commit.interval.ms", 500, "state.dir", "state"));
    var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings));
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
    return word -> producer.send(new ProducerRecord<>("words", word, word + " " + word));
  }

  static String file(String name, String... lines) throws Exception {
    return Files.write(Path.of(name), List.of(lines)).toString();
  }

  static Sender connect() throws Exception {
    String converter = ".converter=org.apache.kafka.connect.storage.StringConverter";
    String[] files = {
      file("worker", "bootstrap.servers=" + SERVERS, "key" + converter, "value" + converter,
          "offset.storage.file.filename=offsets", "listeners=http://127.0.0.1:0", "plugin.discovery=service_load"),
      file("source", "name=source", "connector.class=FileStreamSource", "file=" + file("source.txt"), "topic=words"),
      file("sink", "name=sink", "connector.class=FileStreamSink", "file=" + SINK, "topics=words")};
    new Thread(() -> ConnectStandalone.main(files)).start();
    while (!Files.exists(SINK)) Thread.sleep(100);
    return word -> Files.write(Path.of("source.txt"), List.of(word), StandardOpenOption.APPEND);
  }

  public static void main(String[] arguments) throws Exception {
    Sender sender = arguments[0].equals("streams") ? streams() : arguments[0].equals("spring") ? spring() : connect();
    int count = Integer.parseInt(arguments[1]);
    for (int i = 0; i < count + 900 && ARRIVED.size() < count; ++i) {
      if (i < count) sender.send("word" + i);
      if (Files.exists(SINK)) ARRIVED.addAll(Files.readAllLines(SINK));
      Thread.sleep(100);
    }
    System.out.println(ARRIVED.size() + " of " + count + " words arrived");
    System.exit(ARRIVED.size() == count ? 0 : 1);
  }
}
