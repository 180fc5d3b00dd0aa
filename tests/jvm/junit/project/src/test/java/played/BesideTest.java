package played;

import fencepost.junit.FencepostCluster;
import org.junit.jupiter.api.Test;

/** Its only client talks to another broker. */
@FencepostCluster(brokers = 1)
class BesideTest {
  @Test
  void beside() {
    Clients.producer("bootstrap.servers", "localhost:9092").close();
  }
}
