package fencepost.machine;

import fencepost.scheduler.Baton;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Keeps what the Kafka clients of the user's program were told, until the driver's next answer takes it along. */
public final class ClientEvents {
  private final StringBuilder rows = new StringBuilder();

  ClientEvents() {}

  /** Adds the row "KIND,TIME,VALUE...;", with the Unix time in nanoseconds. A String is written in hexadecimal. */
  public void add(String kind, Object... values) {
    rows.append(kind).append(',').append(Baton.task().scheduler().now());
    for (Object each : values) {
      rows.append(',');
      rows.append(each instanceof String text ? HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)) : each);
    }
    rows.append(';');
  }

  /** Returns the rows, and forgets them. */
  public String take() {
    String text = rows.toString();
    rows.setLength(0);
    return text;
  }
}
