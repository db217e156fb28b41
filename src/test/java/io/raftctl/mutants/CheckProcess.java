package io.raftctl.mutants;

import io.raftctl.lab.simulation.Simulation;
import io.raftctl.lab.simulation.SimulationFailure;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// A process that runs checks on the classes of its class path. It prints one [MutantResult], and
/// ends at the first failure.
///
/// The main thread runs the tests. Another thread ends the process if a test or a seed exceeds
/// [#LONGEST_TEST].
final class CheckProcess {
  /// The timeout in `junit-platform.properties`.
  private static final Duration LONGEST_TEST = Duration.ofMinutes(2);

  /// The current test and its start.
  private record Running(String what, long sinceNanos) {}

  private final AtomicReference<Running> running =
      new AtomicReference<>(new Running("the start", System.nanoTime()));

  private volatile String check = "";

  private CheckProcess() {}

  /// @param arguments the checks, in the form of [Check#argument()]
  public static void main(String[] arguments) {
    CheckProcess process = new CheckProcess();
    try (ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor()) {
      var _ = watch.scheduleAtFixedRate(process::watch, 1, 1, TimeUnit.SECONDS);
      for (String argument : arguments) {
        process.run(Check.parse(argument));
      }
      end(new MutantResult.Survived());
    } catch (OutOfMemoryError e) { // JUnit does not report it as a failed test.
      process.caught(process.running.get().what, e);
    } catch (Throwable e) {
      end(new MutantResult.Broken(e.toString()));
    }
  }

  private void run(Check next) {
    check = next.name();
    if (next.seeds() > 0) {
      simulate(next.seeds());
    } else if (!next.tests().isEmpty()) {
      test(next.tests());
    }
  }

  private void simulate(long seeds) {
    for (long seed = 1; seed <= seeds; seed++) {
      begin("seed " + seed);
      try {
        Simulation.run(seed, RunOptions.NONE, RunObservers.none());
      } catch (SimulationFailure e) {
        caught("seed " + seed, reason(e));
      }
    }
  }

  /// The cause names the broken invariant.
  private static Throwable reason(SimulationFailure failure) {
    return Objects.requireNonNullElse(failure.getCause(), failure);
  }

  private void test(List<String> tests) {
    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(tests.stream().map(DiscoverySelectors::selectClass).toList())
            .build();
    LauncherFactory.create().execute(request, new FirstFailure());
  }

  /// Ends the process at the first failure.
  private final class FirstFailure implements TestExecutionListener {
    @Override
    public void executionStarted(TestIdentifier test) {
      if (test.isTest()) {
        begin(nameOf(test));
      }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (result.getStatus() == TestExecutionResult.Status.FAILED) {
        caught(nameOf(test), result.getThrowable().orElseGet(AssertionError::new));
      }
    }

    private String nameOf(TestIdentifier test) {
      String place =
          test.getSource()
              .map(source ->
                  switch (source) {
                    case MethodSource method ->
                        simple(method.getClassName()) + "." + method.getMethodName();
                    case ClassSource type -> simple(type.getClassName());
                    default -> source.toString();
                  })
              .orElse(test.getUniqueId());
      boolean isNamed = place.endsWith("." + test.getDisplayName().replace("()", ""));
      return isNamed || !test.isTest() ? place : place + " " + test.getDisplayName();
    }

    private String simple(String className) {
      return className.substring(className.lastIndexOf('.') + 1).replace('$', '.');
    }
  }

  private void begin(String what) {
    running.set(new Running(what, System.nanoTime()));
  }

  private void watch() {
    Running now = running.get();
    if (System.nanoTime() - now.sinceNanos > LONGEST_TEST.toNanos()) {
      end(new MutantResult.Caught(check, now.what, "no end within two minutes"));
    }
  }

  private void caught(String what, Throwable failure) {
    end(
        failure instanceof LinkageError
            ? new MutantResult.Broken("does not link: " + failure)
            : new MutantResult.Caught(check, what, beginning(failure)));
  }

  private static String beginning(Throwable failure) {
    String text = failure.toString();
    return text.substring(0, Math.min(text.length(), 300));
  }

  private static synchronized void end(MutantResult verdict) {
    System.out.println();
    System.out.println(MutantResult.line(verdict));
    System.out.flush();
    Runtime.getRuntime().halt(0); // Running tests must not print anything after the result.
  }
}
