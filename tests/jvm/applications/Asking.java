import java.io.IOException;
import java.lang.reflect.Method;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Takes each argument as a request, and prints the answer. "send" writes a record to "orders", "read PORT" reads from
 * localhost, and "fail" fails.
 */
public final class Asking {
  private Asking() {}

  public static void main(String[] lines) throws Exception {
    Method ask = Class.forName("fencepost.machine.Requests").getMethod("ask", String.class);
    Map<String, Object> settings = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    KafkaProducer<String, String> producer = null; // an idle producer would already talk to the brokers
    for (String line : lines) {
      if (producer == null && line.equals("send")) {
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
      }
      long before = System.currentTimeMillis();
      Object answer = switch (line) {
        case "send" -> producer.send(new ProducerRecord<>("orders", "order")).get().offset();
        case "fail" -> throw new AssertionError("the test fails");
        default -> line.startsWith("read ") ? read(Integer.parseInt(line.substring(5))) : ask.invoke(null, line);
      };
      System.out.println("ASKED\t" + line + "\t" + (System.currentTimeMillis() - before) + "\t" + answer);
    }
  }

  private static String read(int port) throws IOException {
    try (Socket socket = new Socket("localhost", port)) {
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
