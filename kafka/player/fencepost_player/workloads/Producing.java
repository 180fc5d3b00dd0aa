import java.io.IOException;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;

/** A producer sends numbered records at a fixed rate. `start` is the wall-clock time of its first record. */
final class Producing {
  private Producing() {}

  static void run(Client client, long start) throws InterruptedException, IOException {
    var producer = new KafkaProducer<>(client.settings(), new StringSerializer(), new StringSerializer());
    boolean hasFailed = false;
    for (long value = 0; value < client.count(); value++) {
      Client.sleepUntil(client.due(start, value));
      if (value >= client.count()) {  // the player has chosen the end meanwhile
        break;
      }
      Callback answer = client.answerTo(value);
      try {
        producer.send(client.recordOf(value), answer);
      } catch (KafkaException | IllegalStateException e) {
        if (!hasFailed) {  // the errors of a single record go to the callback instead
          client.reportFailure("fatal", e);
        }
        hasFailed = true;
        answer.onCompletion(null, e);
      }
    }
    producer.close();
  }

  /** A record is never sent again, even if its transaction has failed. */
  static void runTransactions(Client client, long start) throws InterruptedException, IOException {
    var transactions = new Transactions(client, start);
    long first = transactions.firstUnusedValue();
    while (first < client.count()) {
      if (!transactions.awaitProducer()) {
        break;
      }
      Client.sleepUntil(client.due(start, first));
      long last = Math.min(first + client.number("records"), client.count()) - 1;
      if (last < first) {  // the player has chosen the end meanwhile
        break;
      }
      transactions.begin(first, last, "");
      for (long value = first; value <= last; value++) {
        Client.sleepUntil(client.due(start, value));
        transactions.send(client.recordOf(value), client.answerTo(value));
      }
      Thread.sleep(client.number("open_ms"));
      transactions.end(!client.isTurn("abort_every", first / client.number("records")));
      first = last + 1;
    }
    transactions.close();
  }
}
