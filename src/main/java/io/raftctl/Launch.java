package io.raftctl;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The jar's main class, and the only one that an old Java can run. On Java 25 or newer, it calls
 * the program. On an older Java, it looks for Java 25 or newer on this machine and runs the program
 * there, with the same streams and the same exit code.
 *
 * <p>It is compiled for Java 8, so it uses nothing newer. It looks in most of the folders that
 * {@code dist/raftctl} searches.
 */
public final class Launch {
  private static final int JAVA_MIN = 25;
  private static final int EXIT_LOCAL = 6;

  /** The variable with the folder of the Java to use. */
  private static final String CHOICE = "RAFTCTL_JAVA_HOME";

  private Launch() {}

  /** Runs the program here or on a newer Java. */
  public static void main(String[] args) throws Exception {
    if (major(System.getProperty("java.specification.version")) < JAVA_MIN) {
      System.exit(runOnNewerJava(args));
    }
    // A broken invariant must stop a node in production too. The setting applies to each class that
    // is initialized later, so to all classes except this one.
    Launch.class.getClassLoader().setPackageAssertionStatus("io.raftctl", true);
    io.raftctl.cli.Main.main(args);
  }

  private static int runOnNewerJava(String[] args) throws InterruptedException {
    String chosen = System.getenv(CHOICE);
    File home = newerJava(chosen);
    if (home == null) {
      System.err.println(withoutJava(chosen, System.getProperty("java.version")));
      return EXIT_LOCAL;
    }
    List<String> command = new ArrayList<>();
    command.add(new File(home, "bin/java").getPath());
    command.add("-XX:-UsePerfData");
    command.addAll(Arrays.asList("-cp", System.getProperty("java.class.path")));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add(Launch.class.getName());
    command.addAll(Arrays.asList(args));
    Process process;
    try {
      process = new ProcessBuilder(command).inheritIO().start();
    } catch (IOException e) {
      System.err.println("raftctl: cannot run " + command.get(0) + ": " + e.getMessage());
      return EXIT_LOCAL;
    }
    // A signal to this process is passed on to the program, which gets time to stop gracefully.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> endWith(process)));
    return process.waitFor();
  }

  private static void endWith(Process process) {
    process.destroy();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The error if no Java is new enough.
   *
   * @param chosen the value of {@code RAFTCTL_JAVA_HOME}, or null
   * @param version the version of this Java
   */
  private static String withoutJava(String chosen, String version) {
    return isSet(chosen)
        ? String.format(
            "raftctl: %s=%s has no Java %d or newer; set it to the folder of such a Java, or unset"
                + " it",
            CHOICE, chosen, JAVA_MIN)
        : String.format(
            "raftctl: needs Java %d or newer, and this is %s: install one, or set %s to its folder",
            JAVA_MIN, version, CHOICE);
  }

  private static boolean isSet(String chosen) {
    return chosen != null && !chosen.isEmpty();
  }

  private static File newerJava(String chosen) {
    if (isSet(chosen)) {
      File home = new File(chosen);
      return isRecent(home) ? home : null;
    }
    List<File> homes = new ArrayList<>();
    if (System.getenv("JAVA_HOME") != null) {
      homes.add(new File(System.getenv("JAVA_HOME")));
    }
    String user = System.getProperty("user.home");
    for (String folder :
        Arrays.asList(
            "/usr/lib/jvm",
            "/opt/java",
            "/usr/java",
            "/usr/local",
            "/opt",
            user + "/.sdkman/candidates/java",
            user + "/.jdks",
            "/Library/Java/JavaVirtualMachines")) {
      File[] found = new File(folder).listFiles();
      if (found != null) {
        Arrays.sort(found);
        for (File home : found) {
          homes.add(home);
          homes.add(new File(home, "Contents/Home"));
        }
      }
    }
    for (File home : homes) {
      if (isRecent(home)) {
        return home;
      }
    }
    return null;
  }

  /** Whether a folder holds a Java that is new enough, by its {@code release} file. */
  private static boolean isRecent(File home) {
    if (!new File(home, "bin/java").canExecute()) {
      return false;
    }
    File release = new File(home, "release");
    try {
      for (String line : Files.readAllLines(release.toPath(), StandardCharsets.ISO_8859_1)) {
        if (line.startsWith("JAVA_VERSION=")) {
          return major(line.substring("JAVA_VERSION=".length()).replace("\"", "")) >= JAVA_MIN;
        }
      }
    } catch (IOException e) {
      return false; // An unreadable file counts as missing.
    }
    return false;
  }

  /** The first number of a version; 1 for Java 8, whose versions begin with {@code 1.8}. */
  private static int major(String version) {
    String digits = version.split("\\D", 2)[0];
    return digits.isEmpty() ? 0 : Integer.parseInt(digits);
  }
}
