package fencepost.machine;

import fencepost.scheduler.Nanos;
import fencepost.scheduler.Waiters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Lets a program ask the driver's caller for something, such as a fault. The runtime does not read the lines. */
public final class Requests {
  /** Work that another process can run with the classes and objects of the process that has offered it. */
  public record SharedWork(Application application, ClassLoader contextLoader, Runnable main) {}

  private final Map<String, String> answers = new HashMap<>(); // by the id of the request
  private final List<SharedWork> offered = new ArrayList<>();
  private final Waiters askers = new Waiters();
  private BiConsumer<String, String> listener;
  private long count;

  /** Blocks the calling thread until the answer has come. Programs call this method by reflection. */
  public static String ask(String line) throws InterruptedException {
    VirtualProcess process = VirtualProcess.current();
    Requests requests = process.machine().requests();
    String id = Long.toString(++requests.count);
    requests.listener.accept(id, process.name() + " " + line);
    requests.askers.awaitInterruptibly(Nanos.FOREVER, () -> requests.answers.containsKey(id));
    return requests.answers.remove(id);
  }

  /** Returns the number by which a request can name the work. Programs call this method by reflection. */
  public static int offer(Runnable main) {
    VirtualProcess process = VirtualProcess.current();
    List<SharedWork> offered = process.machine().requests().offered;
    offered.add(new SharedWork(process.application(), Thread.currentThread().getContextClassLoader(), main));
    return offered.size() - 1;
  }

  public SharedWork offered(int number) {
    return offered.get(number);
  }

  /** The listener gets the id of each request, and the name of its process followed by a space and its line. */
  public void setListener(BiConsumer<String, String> replacement) {
    listener = replacement;
  }

  public void answer(String id, String text) {
    answers.put(id, text);
    askers.wakeAll();
  }
}
