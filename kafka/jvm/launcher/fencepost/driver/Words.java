package fencepost.driver;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** The words of one command. Each method consumes what it returns. */
final class Words {
  private final Queue<String> words;

  Words(List<String> words) {
    this.words = new ArrayDeque<>(words);
  }

  boolean isEmpty() {
    return words.isEmpty();
  }

  String text() {
    return words.remove();
  }

  long number() {
    return Long.parseLong(text());
  }

  boolean flag() {
    return Boolean.parseBoolean(text());
  }

  byte[] bytes() {
    return HexFormat.of().parseHex(text());
  }

  InetAddress address() throws UnknownHostException {
    return InetAddress.getByName(text());
  }

  /** Reads a count, and that many words. */
  List<String> list() {
    List<String> list = new ArrayList<>();
    for (long count = number(); count > 0; count--) list.add(text());
    return list;
  }

  /** Reads a list whose words are KEY=VALUE. */
  Map<String, String> pairs() {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : list()) pairs.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
    return pairs;
  }

  String[] rest() {
    String[] rest = words.toArray(new String[0]);
    words.clear();
    return rest;
  }
}
