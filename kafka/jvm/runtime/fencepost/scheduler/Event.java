package fencepost.scheduler;

/** An action at a virtual time. Events of equal times run in the order of their creation. The action never blocks. */
public record Event(long time, long order, Runnable action) implements Comparable<Event> {
  @Override
  public int compareTo(Event other) {
    return time != other.time ? Long.compare(time, other.time) : Long.compare(order, other.order);
  }
}
