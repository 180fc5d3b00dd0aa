package shop;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import fencepost.junit.Cluster;
import fencepost.junit.FencepostCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** `mvn test` passes, and `mvn test -Dmistake=true` loses an order. */
@SpringBootTest
@FencepostCluster(seeds = 2, beforePlay = Database.class)
class OrdersTest {
  @Autowired OrderService orders;
  @Autowired Shipping shipping;

  @Test
  void everyOrderIsShippedAfterAFailover(Cluster cluster) {
    orders.place("first");
    awaitShipments("first");

    cluster.fault("crash leader(orders-0) for 20s");
    orders.place("second");

    awaitShipments("first", "second");
  }

  private void awaitShipments(String... ids) {
    await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertEquals(List.of(ids), shipping.shippedOrders()));
  }
}
