package shop;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Service;

/** Ships each announced order once, although the outbox may announce it twice. */
@Service
public class Shipping {
  private final JdbcTemplate database;

  Shipping(JdbcTemplate database) {
    this.database = database;
  }

  @KafkaListener(topics = ShopApplication.ORDERS)
  void ship(String id) {
    database.update("insert into shipments select cast(? as varchar(40)) except select order_id from shipments", id);
  }

  public List<String> shippedOrders() {
    return database.queryForList("select order_id from shipments order by order_id", String.class);
  }
}
