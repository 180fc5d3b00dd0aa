package stock;

import jakarta.persistence.EntityManager;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Stores each delivered item, and tells their number over HTTP. */
@SpringBootApplication
@RestController
class Warehouse {
  private final EntityManager entities;
  private final TransactionTemplate transactions;

  Warehouse(EntityManager entities, TransactionTemplate transactions) {
    this.entities = entities;
    this.transactions = transactions;
  }

  @KafkaListener(topics = "deliveries")
  void store(String id) {
    Item item = new Item();
    item.id = id;
    transactions.executeWithoutResult(status -> entities.merge(item));
  }

  @GetMapping("/count")
  long count() {
    return entities.createQuery("select count(*) from Item", Long.class).getSingleResult();
  }
}
