package stock;

import fencepost.junit.BeforePlay;
import fencepost.junit.PlaySetup;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** Empties the database that the property `database` names, and passes it on. */
class Database implements BeforePlay {
  static Connection connect() throws SQLException {
    return DriverManager.getConnection(System.getProperty("database"));
  }

  @Override
  public void prepare(PlaySetup play) throws SQLException {
    try (var database = connect(); var statement = database.createStatement()) {
      statement.execute("drop table if exists item, flyway_schema_history, counter");
    }
    String url = System.getProperty("database");
    play.outsidePort(URI.create(url.substring("jdbc:".length())).getPort()).property("spring.datasource.url", url);
  }
}
