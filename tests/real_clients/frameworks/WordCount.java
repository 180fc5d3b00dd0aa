import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/** Counts the words of the topic "lines" into the topic "counts" until SIGTERM, with Kafka's default timeouts. */
public class WordCount {
  public static void main(String[] arguments) {
    var builder = new StreamsBuilder();
    builder.stream("lines", Consumed.with(Serdes.String(), Serdes.String()))
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
        .count().toStream().to("counts", Produced.with(Serdes.String(), Serdes.Long()));
    var streams = new KafkaStreams(builder.build(), new StreamsConfig(Map.of(
        "application.id", "word-count",
        "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
        "state.dir", System.getenv("FENCEPOST_DIR"))));
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
