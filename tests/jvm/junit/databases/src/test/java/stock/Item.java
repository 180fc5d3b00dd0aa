package stock;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** A row that Hibernate writes. */
@Entity
class Item {
  @Id String id;
  int amount;
}
