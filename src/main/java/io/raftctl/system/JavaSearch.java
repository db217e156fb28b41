package io.raftctl.system;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * Finds a Java that is new enough. It looks in the folders that {@code dist/raftctl} searches, and
 * in those of the installers for Windows. It is compiled for Java 8.
 */
public final class JavaSearch {
  private static final int JAVA_MIN = 25;

  /** The variable with the folder of the Java to use. */
  private static final String CHOICE = "RAFTCTL_JAVA_HOME";

  private JavaSearch() {}

  /** Whether the Java of this process can run raftctl. */
  public static boolean isThisRecent() {
    return major(System.getProperty("java.specification.version")) >= JAVA_MIN;
  }

  /**
   * Returns the program {@code java} of a recent Java.
   *
   * @throws IOException if there is none; its message says what to do
   */
  public static File find() throws IOException {
    String chosen = System.getenv(CHOICE);
    File home = newerJava(chosen);
    if (home == null) {
      throw new IOException(withoutJava(chosen, System.getProperty("java.version")));
    }
    return program(home);
  }

  private static File program(File home) {
    File windows = new File(home, "bin/java.exe");
    return windows.isFile() ? windows : new File(home, "bin/java");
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
            "%s=%s has no Java %d or newer; set it to the folder of such a Java, or unset" + " it",
            CHOICE, chosen, JAVA_MIN)
        : String.format(
            "needs Java %d or newer, and this is %s: set %s to its folder, or install one with: %s",
            JAVA_MIN, version, CHOICE, installCommand(systemName()));
  }

  /** The name of the system; on Linux, the distribution with its version, such as debian:13. */
  private static String systemName() {
    Properties release = new Properties();
    try (InputStream in = new FileInputStream("/etc/os-release")) {
      release.load(in);
    } catch (IOException e) {
      return System.getProperty("os.name");
    }
    return (release.getProperty("ID") + ":" + release.getProperty("VERSION_ID", ""))
        .replace("\"", "");
  }

  /** The launcher has the same table. */
  static String installCommand(String system) {
    if (system.matches("debian:(1[3-9])?|ubuntu:2[2-9].*")) {
      return "sudo apt install openjdk-25-jdk-headless";
    } else if (system.matches("(fedora|rhel|rocky|almalinux):.*")) {
      return "sudo dnf install java-25-openjdk-devel";
    } else if (system.startsWith("alpine:")) {
      return "apk add openjdk25-jdk";
    } else if (system.startsWith("Mac")) {
      return "brew install --cask temurin@25";
    } else if (system.startsWith("Windows")) {
      return "winget install EclipseAdoptium.Temurin.25.JDK";
    }
    return "curl -s https://get.sdkman.io | bash && bash -ic 'sdk install java 25-tem'";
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
    String programs = System.getenv().getOrDefault("ProgramFiles", "/nonexistent");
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
            "/Library/Java/JavaVirtualMachines",
            user + "/Library/Java/JavaVirtualMachines",
            "/opt/homebrew/opt",
            "/usr/local/opt",
            programs + "/Java",
            programs + "/Eclipse Adoptium",
            programs + "/Microsoft",
            programs + "/Zulu",
            programs + "/Amazon Corretto")) {
      File[] found = new File(folder).listFiles();
      if (found != null) {
        Arrays.sort(found);
        for (File home : found) {
          homes.add(home);
          homes.add(new File(home, "Contents/Home"));
          homes.add(new File(home, "libexec/openjdk.jdk/Contents/Home")); // Homebrew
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
    if (!program(home).canExecute()) {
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
