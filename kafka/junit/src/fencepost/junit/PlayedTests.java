package fencepost.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.platform.engine.ConfigurationParameters;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.opentest4j.TestAbortedException;

/** Plays the seeds of the tests that share one annotation, and keeps the worst result of each. Ids are Jupiter's. */
final class PlayedTests {
  private static final String DEBUG = "fencepost.debug";
  private static final int LONGEST_NAME = 150;

  private final TestDescriptor owner;
  private final List<TestDescriptor> tests;
  private final Options options;
  private final Build build;
  private final Map<String, Result> results = new LinkedHashMap<>();
  private final Map<String, List<Outcome.Subject>> children = new HashMap<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private Result ofClass = Result.passed();

  /** `platform` has a class of each jar that a build tool may add to the test's own class path. */
  record Build(ConfigurationParameters parameters, List<Class<?>> platform, Selection selection) {}

  /** `owner` has the annotation. `tests` are its selected methods, of which at least one is not disabled. */
  PlayedTests(TestDescriptor owner, List<TestDescriptor> tests, Options options, Build build) {
    this.owner = owner;
    this.tests = tests;
    this.options = options;
    this.build = build;
  }

  void play() {
    Preparations preparations = new Preparations(options, build.parameters());
    try {
      playSeeds(preparations);
    } catch (TestAbortedException abortion) {
      giveAll(new Result(Result.Kind.PREVENTED, abortion));
    } catch (IOException error) {
      giveAll(Result.failed(new PlayException("The play cannot run: " + error, error)));
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      giveAll(Result.failed(new PlayException("The play was interrupted", error)));
    } catch (Exception | AssertionError | LinkageError error) { // a BeforePlay can throw anything
      giveAll(Result.failed(error));
    }
    for (Exception error : preparations.close()) ofClass = ofClass.worseOf(Result.failed(error));
    if (!options.isOfClass()) giveAll(ofClass.kind() == Result.Kind.FAILED ? ofClass : resultOf(idOf(owner)));
  }

  Result resultOf(String id) {
    return results.get(id);
  }

  Result ofClass() {
    return ofClass;
  }

  /** Returns the invocations or the dynamic tests that any play has had directly below this id. */
  List<Outcome.Subject> childrenOf(String id) {
    return children.getOrDefault(id, List.of());
  }

  static String idOf(TestDescriptor node) {
    return Jupiter.idOf(node.getUniqueId()).toString();
  }

  private void playSeeds(Preparations preparations) throws Exception {
    Optional<Repetition> repetition = Repetition.of(build.parameters());
    long first = repetition.map(Repetition::seed).orElse(options.number("seed"));
    long count = repetition.isPresent() ? 1 : options.number("seeds");
    Class<?> testClass = ((MethodSource) tests.get(0).getSource().orElseThrow()).getJavaClass();
    List<String> command = new ArrayList<>(List.of(Program.find().toString(), "test"));
    command.addAll(ScenarioOptions.of(options, testClass.getClassLoader()));
    command.addAll(debugOptions());
    JavaCommand java = new JavaCommand(testClass, build.platform(), build.parameters());
    PlayOrder order = orderFor(repetition.map(Repetition::lastTest).orElse(""));
    for (long seed = first; seed < first + count && (seed == first || isOpen()); seed++) {
      PlaySetup setup = preparations.prepare(seed);
      for (String key : options.surroundings("bootstrapServersProperty", String[].class)) {
        setup.property(key, JavaCommand.BOOTSTRAP);
      }
      note(new Play(seed, folder().resolve("seed-" + seed)).run(command, java, order, setup));
    }
  }

  private void note(Verdict verdict) {
    if (options.isOfClass()) {
      ClassVerdict shares = new ClassVerdict(verdict);
      List<String> ids = tests.stream().map(PlayedTests::idOf).toList();
      ids.forEach(id -> results.merge(id, shares.resultOf(id), Result::worseOf));
      for (Outcome.Subject each : shares.subjects()) {
        if (ids.stream().noneMatch(id -> each.id().startsWith(id + "/"))) continue;
        String parent = each.id().substring(0, each.id().lastIndexOf('/')); // an id encodes every other slash
        if (!results.containsKey(each.id())) children.computeIfAbsent(parent, key -> new ArrayList<>()).add(each);
        results.merge(each.id(), shares.resultOf(each.id()), Result::worseOf);
      }
      ofClass = ofClass.worseOf(shares.ofClass(ids));
    } else {
      results.merge(idOf(owner), verdict.ofMethod(), Result::worseOf);
    }
    if (options.flag("drawFaults")) {
      System.out.println("seed " + verdict.play().seed() + ": " + String.join("; ", verdict.report().faults()));
    }
    for (String note : verdict.report().notes()) {
      if (notes.add(note)) System.err.println("note: " + owner.getDisplayName() + ": " + note);
    }
  }

  /** A template's own result says nothing about its invocations. */
  private boolean isOpen() {
    return ofClass.isOpen()
        && results.entrySet().stream().anyMatch(it -> it.getValue().isOpen() && !children.containsKey(it.getKey()));
  }

  private void giveAll(Result result) {
    tests.forEach(test -> results.merge(idOf(test), result, Result::worseOf));
  }

  private PlayOrder orderFor(String lastTest) {
    PlayOrder.Drawing drawing = !options.flag("drawFaults") ? PlayOrder.Drawing.NEVER
        : options.flag("deferred") ? PlayOrder.Drawing.DEFERRED : PlayOrder.Drawing.WITH_METHOD;
    List<String> ids = tests.stream().flatMap(test -> build.selection().idsWithin(test).stream()).toList();
    List<String> topics = Arrays.stream(ScenarioOptions.topicsOf(options)).map(each -> each.split(":")[0]).toList();
    int partitions = (int) Math.max(ScenarioOptions.partitionsOf(options), 1);
    return new PlayOrder(options.isOfClass() ? idOf(owner) : "", ids, lastTest, drawing, options.text("longestFault"),
        ScenarioOptions.limitOf(options), topics, partitions, Runtime.version().toString());
  }

  /** Maven gives a property without a value the value "true". */
  private List<String> debugOptions() {
    String port = build.parameters().get(DEBUG).orElse("false").strip();
    if (port.equals("false")) return List.of();
    return List.of(port.isEmpty() || port.equals("true") ? "--debug" : "--debug=" + port);
  }

  /** Each annotation has its own folder, and its name suits every file system and locale. */
  private Path folder() {
    String name = Jupiter.pathOf(owner.getUniqueId()).stream()
        .map(UniqueId.Segment::getValue)
        .collect(Collectors.joining("."))
        .replace("(" + Cluster.class.getName() + ")", "")
        .replace("()", "");
    String plain = name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceAll("[^\\w.]", "_");
    if (!plain.equals(name)) plain += "-" + Integer.toHexString(name.hashCode());
    boolean usesBuild = !Files.isDirectory(Path.of("target")) && Files.isDirectory(Path.of("build"));
    return Path.of(usesBuild ? "build" : "target", "fencepost", plain).toAbsolutePath();
  }
}
