package fencepost.driver;

import fencepost.loading.Probes;
import fencepost.machine.Places;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/** The commands that stop a thread at a place in its code, and that decide how it goes on. */
final class PlaceCommands {
  private final Places places;
  private final Notices notices;

  PlaceCommands(Places places, Notices notices) {
    this.places = places;
    this.notices = notices;
    places.setListener((watch, stop, thread) -> notices.add("arrival", watch, stop + "," + hexOf(thread) + ";"));
  }

  /** Reads NUMBER CLASS METHOD DESCRIPTOR IS_EXIT for each probe. */
  static void install(ClassLoader loader, Words words) {
    List<Probes.Probe> probes = new ArrayList<>();
    while (!words.isEmpty()) {
      probes.add(new Probes.Probe((int) words.number(), words.text(), words.text(), words.text(), words.flag()));
    }
    Probes.install(loader, probes);
  }

  /** "watch" takes the id of the watch and the members of Places.Order. The others take the number of a stop. */
  void execute(String verb, Words words) {
    switch (verb) {
      case "watch" -> places.watch(words.text(), orderOf(words));
      case "release" -> places.release(words.number());
      case "fail" -> {
        String stop = words.text();
        places.failNextOperation(Long.parseLong(stop), path -> notices.add("io-error", stop, hexOf(path.toString())));
      }
      default -> throw new IllegalArgumentException(verb);
    }
  }

  private static Places.Order orderOf(Words words) {
    String process = words.text();
    String thread = words.text();
    Set<Integer> probes = new HashSet<>();
    for (String probe : words.list()) probes.add(Integer.valueOf(probe));
    return new Places.Order(process, thread, probes, words.list(), words.number(), words.number(), words.number());
  }

  private static String hexOf(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
  }
}
