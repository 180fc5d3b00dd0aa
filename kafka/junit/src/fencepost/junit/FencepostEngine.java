package fencepost.junit;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.EngineDiscoveryListener;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.EngineExecutionListener;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.SelectorResolutionResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;

/**
 * Runs each {@link FencepostCluster} and {@link FencepostTest} in plays, and none of their code in the build tool's
 * JVM. Jupiter does the discovery, so selectors, tags, nesting, inheritance, names and order follow the user's JUnit.
 */
public final class FencepostEngine implements TestEngine {
  static final String ID = "fencepost";
  private static final String NAME = "Fencepost";

  /** JUnit calls this constructor. */
  public FencepostEngine() {}

  @Override
  public String getId() {
    return ID;
  }

  @Override
  public TestDescriptor discover(EngineDiscoveryRequest request, UniqueId id) {
    // Jupiter then keeps the tests, and ScenarioInterceptor fails them with the reason.
    if (Refusals.ofBuild().isPresent()) return new EngineDescriptor(id, NAME);
    TestEngine jupiter = Jupiter.engine();
    Root root = new Root(id, request, jupiter.getClass());
    mirror(jupiter.discover(withoutIssues(request), id), root);
    for (ClassSelector each : request.getSelectorsByType(ClassSelector.class)) {
      Refusals.ofJUnit4(each.getJavaClass())
          .ifPresent(reason -> root.addChild(new RefusedClass(id, each.getJavaClass(), reason)));
    }
    return root;
  }

  @Override
  public void execute(ExecutionRequest request) {
    EngineExecutionListener listener = request.getEngineExecutionListener();
    TestDescriptor top = request.getRootTestDescriptor();
    if (top instanceof Root root) {
      PlayedTests.Build build =
          new PlayedTests.Build(request.getConfigurationParameters(), root.platform, root.selection);
      new Execution(build, listener).execute(root);
    } else {
      listener.executionStarted(top);
      listener.executionFinished(top, TestExecutionResult.successful());
    }
  }

  private static void mirror(TestDescriptor original, TestDescriptor copy) {
    Set<Method> methods = new HashSet<>();
    for (TestDescriptor child : original.getChildren()) {
      if (child.getSource().orElse(null) instanceof MethodSource source) {
        TestDescriptor owner = Annotations.ownerOf(child).orElse(null);
        if (owner == null) continue;
        JupiterFilter.takeOver(child.getUniqueId());
        if (owner != child) {
          copy.addChild(new MirroredNode(child, child.getType()));
        } else if (methods.add(source.getJavaMethod())) { // one refusal is enough if it is a template too
          copy.addChild(new MirroredNode(child, TestDescriptor.Type.TEST));
        }
      } else {
        TestDescriptor container = new MirroredNode(child, TestDescriptor.Type.CONTAINER);
        mirror(child, container);
        if (!container.getChildren().isEmpty()) copy.addChild(container);
      }
    }
  }

  /** Jupiter's own discovery already warns of malformed tests. A proxy also has the methods of later releases. */
  private static EngineDiscoveryRequest withoutIssues(EngineDiscoveryRequest request) {
    EngineDiscoveryListener listener = new EngineDiscoveryListener() {
      @Override
      public void selectorProcessed(UniqueId engine, DiscoverySelector selector, SelectorResolutionResult result) {
        request.getDiscoveryListener().selectorProcessed(engine, selector, result);
      }
    };
    InvocationHandler handler = (proxy, method, arguments) ->
        method.getName().equals("getDiscoveryListener") ? listener : method.invoke(request, arguments);
    Class<EngineDiscoveryRequest> type = EngineDiscoveryRequest.class;
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static final class Root extends EngineDescriptor {
    /** A class of each jar that a build tool may add to the test's own class path. */
    private final List<Class<?>> platform;
    private final Selection selection;

    Root(UniqueId id, EngineDiscoveryRequest request, Class<?> ofJupiter) {
      super(id, NAME);
      platform =
          List.of(request.getClass(), ofJupiter, TestEngine.class, AnnotationSupport.class, FencepostEngine.class);
      selection = new Selection(request.getSelectorsByType(DiscoverySelector.class));
    }
  }
}
