package shop;

import fencepost.junit.BeforePlay;
import fencepost.junit.PlaySetup;
import java.sql.DriverManager;
import java.sql.SQLException;

/** With `-Dpostgres.port=PORT`, the shop uses the schema `shop` of that PostgreSQL instead of H2. */
class Database implements BeforePlay {
  @Override
  public void prepare(PlaySetup play) throws SQLException {
    Integer port = Integer.getInteger("postgres.port");
    if (port == null) return;
    String url = "jdbc:postgresql://localhost:" + port + "/postgres?user=postgres&currentSchema=shop";
    try (var database = DriverManager.getConnection(url); var statement = database.createStatement()) {
      statement.execute("drop schema if exists shop cascade; create schema shop");
    }
    play.outsidePort(port).property("spring.datasource.url", url);
  }
}
