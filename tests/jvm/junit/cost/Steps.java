package shop;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The ten tests that junit_cost.py runs under each annotation. */
@SpringBootTest
abstract class Steps {
  @Autowired OrderService orders;
  @Autowired Shipping shipping;

  @RepeatedTest(10)
  void shipsTwoOrders(RepetitionInfo repetition) {
    placeAndAwait("first " + repetition.getCurrentRepetition());
    placeAndAwait("second " + repetition.getCurrentRepetition());
  }

  private void placeAndAwait(String id) {
    orders.place(id);
    await().atMost(Duration.ofMinutes(1)).until(() -> shipping.shippedOrders().contains(id));
  }
}
