package fencepost.driver;

import fencepost.loading.Probes;
import fencepost.machine.Census;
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
  private final Census census;
  private final Notices notices;

  PlaceCommands(Places places, Census census, Notices notices) {
    this.places = places;
    this.census = census;
    this.notices = notices;
    places.setListener((watch, stop, process, probe, thread) ->
        notices.add("arrival", watch, stop + "," + process + "," + probe + "," + hexOf(thread) + ";"));
  }

  /** Reads NUMBER CLASS METHOD DESCRIPTOR IS_EXIT for each probe. */
  static void install(ClassLoader loader, Words words) {
    List<Probes.Probe> probes = new ArrayList<>();
    while (!words.isEmpty()) {
      probes.add(new Probes.Probe((int) words.number(), words.text(), words.text(), words.text(), words.flag()));
    }
    Probes.install(loader, probes);
  }

  /**
   * "watch" takes the id of the watch and the members of Places.Order, and "cancel" that id. "release" and "fail" take
   * the number of a stop. "census" takes the arguments of Census.begin.
   */
  void execute(String verb, Words words) {
    switch (verb) {
      case "watch" -> places.watch(words.text(), orderOf(words));
      case "cancel" -> places.cancel(words.text());
      case "census" -> census.begin(new HashSet<>(words.list()), words.list());
      case "sightings" -> census.takeSightings().forEach(each -> notices.add("sightings", "", rowOf(each)));
      case "running" -> census.runningMethods().forEach(each -> notices.add("running", "", each + ";"));
      case "visits" -> {
        for (long count : places.visits()) notices.add("visits", "", count + ";");
      }
      case "release" -> places.release(words.number());
      case "fail" -> {
        String stop = words.text();
        places.failNextOperation(Long.parseLong(stop), path -> notices.add("io-error", stop, hexOf(path.toString())));
      }
      default -> throw new IllegalArgumentException(verb);
    }
  }

  private static Places.Order orderOf(Words words) {
    Set<String> processes = new HashSet<>(words.list());
    String thread = words.text();
    Set<Integer> probes = new HashSet<>();
    for (String probe : words.list()) probes.add(Integer.valueOf(probe));
    return new Places.Order(processes, thread, probes, words.list(), words.number(), words.number(), words.number());
  }

  private static String rowOf(Census.Sighting sighting) {
    return hexOf(sighting.thread()) + "," + sighting.owner() + "," + sighting.method() + "," + sighting.changesDisk()
        + ";";
  }

  private static String hexOf(String text) {
    return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
  }
}
