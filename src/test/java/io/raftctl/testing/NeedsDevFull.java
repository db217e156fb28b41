package io.raftctl.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledIf;

/// Marks a test that writes to `/dev/full`. Some systems allow that only for root.
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@NeedsRoot
@EnabledIf(
    value = "io.raftctl.testing.NeedsDevFull$Device#isWritable",
    disabledReason = "this user cannot write to /dev/full")
public @interface NeedsDevFull {
  /// The condition that JUnit evaluates.
  final class Device {
    private Device() {}

    static boolean isWritable() {
      return Files.isWritable(Path.of("/dev/full"));
    }
  }
}
