package io.raftctl;

import io.raftctl.system.JavaSearch;
import io.raftctl.system.SecondJava;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * The jar's main class. On Java 25 or newer, it calls the program. On an older Java, it looks for a
 * newer one on this machine and runs the program there. It is compiled for Java 8.
 */
public final class Launch {
  private static final int EXIT_USAGE = 2;
  private static final int EXIT_LOCAL = 6;

  private Launch() {}

  /** Runs the program here or on a newer Java. */
  public static void main(String[] args) throws Exception {
    // A broken invariant must stop a node in production too. The setting applies to each class that
    // is initialized later, so to all classes except this one.
    Launch.class.getClassLoader().setPackageAssertionStatus("io.raftctl", true);
    if (!JavaSearch.isThisRecent()) {
      System.exit(runOnNewerJava(Arrays.asList(args)));
    }
    io.raftctl.cli.Main.main(args);
  }

  private static int runOnNewerJava(List<String> arguments)
      throws InterruptedException, ReflectiveOperationException {
    // This Java has replaced the bytes that it cannot decode, and would forward question marks.
    if (arguments.stream().anyMatch(word -> word.indexOf('\uFFFD') >= 0)) {
      System.err.println(
          "raftctl: the locale does not allow all characters of the arguments; set LC_ALL=C.UTF-8");
      return EXIT_USAGE;
    }
    try {
      return SecondJava.run(JavaSearch.find(), Launch.class, arguments);
    } catch (IOException e) {
      System.err.println("raftctl: " + e.getMessage());
      return EXIT_LOCAL;
    }
  }
}
