package io.raftctl.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Adds a line with the reason to `target/skipped-tests.txt` for each skipped test. `.ci/run` ends
/// with this list.
public final class SkippedTests implements TestExecutionListener {
  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    String folder = System.getProperty("raftctl.basedir");
    if (folder == null) {
      return;
    }
    String name =
        switch (test.getSource().orElse(null)) {
          case MethodSource method -> method.getClassName() + "." + method.getMethodName();
          case ClassSource type -> type.getClassName();
          case null, default -> test.getDisplayName();
        };
    try {
      Files.writeString(
          Files.createDirectories(Path.of(folder, "target")).resolve("skipped-tests.txt"),
          name + ": " + reason.replaceAll("\\s+", " ") + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, result.getThrowable().map(Throwable::getMessage).orElse(""));
    }
  }
}
