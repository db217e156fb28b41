package io.raftctl.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the style of the Java files of the product and of its tests, and each rule on a sample
/// that breaks it.
class TidyTest {
  private static final Path ROOT = Path.of(System.getProperty("raftctl.basedir", "."));
  private static final List<SourceFile> OURS = new ArrayList<>();

  @BeforeAll
  static void readOurs() throws IOException {
    Map<String, String> texts = new TreeMap<>();
    for (String folder : List.of("src/main/java", "src/test/java", "testing/src")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
        for (Path file : files.filter(it -> it.toString().endsWith(".java")).sorted().toList()) {
          String path = ROOT.relativize(file).toString().replace('\\', '/');
          texts.put(path, Files.readString(file));
        }
      }
    }
    OURS.addAll(SourceFile.parse(texts));
  }

  @Test
  void filesOfTheProductAndOfItsTestsAreChecked() {
    assertThat(OURS)
        .extracting(SourceFile::path)
        .contains("src/main/java/io/raftctl/Launch.java")
        .contains("src/test/java/io/raftctl/architecture/TidyTest.java");
  }

  /// Without its tag, a test would run before the jar exists. Without its name, it would not run.
  @Test
  void endToEndTestsHaveTheirTagAndTheirName() {
    List<String> tagged =
        OURS.stream()
            .filter(file -> file.text().lines().anyMatch(line -> line.strip().equals("@EndToEnd")))
            .map(SourceFile::path)
            .toList();
    assertThat(OURS)
        .extracting(SourceFile::path)
        .filteredOn(path -> path.startsWith("src/test/") && path.endsWith("EndToEndTest.java"))
        .isNotEmpty()
        .isEqualTo(tagged);
  }

  @ParameterizedTest
  @MethodSource("rules")
  void productKeepsTheRule(String name, Function<SourceFile, List<String>> rule) {
    assertThat(OURS.stream().flatMap(it -> rule.apply(it).stream())).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("rules")
  void ruleFindsItsBadSamples(
      String name, Function<SourceFile, List<String>> rule, String good, String bad, int count) {
    String path = "src/test/java/Sample.java";
    if (name.contains("package-info")) {
      path = "src/main/java/io/package-info.java";
    }
    assertThat(rule.apply(SourceFile.of(path, good))).isEmpty();
    assertThat(rule.apply(SourceFile.of(path, bad))).hasSize(count);
  }

  static Stream<Arguments> rules() {
    return Stream.of(
        rule(
            "a name tells",
            TidyRules::tellingNames,
            "class Implant { record Utility() {} }\n",
            "class LogManager { record DiskUtil() {} interface RaftImpl {} enum KeyHelper {} }\n",
            4),
        rule(
            "a record has no getters",
            TidyRules::recordsHaveNoGetters,
            "record A(int b) { int getting() { return b; } int getAt(int i) { return b; } }\n",
            "record A(int b) { int getB() { return b; } }\n"),
        rule(
            "a test does not sleep",
            TidyRules::testsDoNotSleep,
            "class A { String s = \"Thread.sleep(1)\"; } // Thread.sleep(1);\n",
            """
            class A {
              void f() throws Exception {
                Thread.sleep(1);
                java.util.concurrent.TimeUnit.SECONDS.sleep(1);
              }
            }
            """,
            2),
        rule(
            "a line is clean",
            TidyRules::cleanLines,
            "// " + "x".repeat(97) + "\n",
            "// "
                + "x".repeat(98)
                + "\n//\t\n// TO"
                + "DO\n// FIX"
                + "ME\n/// @"
                + "author me\n  @"
                + "Disabled\nclass A {}",
            8),
        rule(
            "a package-info is null-marked",
            TidyRules::nullMarked,
            "/// A door.\n@NullMarked\npackage io;\n",
            "/// A door without @NullMarked.\npackage io;\n"));
  }

  private static Arguments rule(
      String name, Function<SourceFile, List<String>> rule, String good, String bad) {
    return rule(name, rule, good, bad, 1);
  }

  private static Arguments rule(
      String name, Function<SourceFile, List<String>> rule, String good, String bad, int count) {
    return Arguments.of(name, rule, good, bad, count);
  }

  @Test
  void eachPackageIsExplained() {
    Map<String, List<String>> packages = new TreeMap<>();
    for (SourceFile file : OURS) {
      int slash = file.path().lastIndexOf('/');
      packages
          .computeIfAbsent(file.path().substring(0, slash), _ -> new ArrayList<>())
          .add(file.path().substring(slash + 1));
    }
    List<String> complaints = new ArrayList<>();
    packages.forEach((folder, names) ->
        complaints.addAll(TidyRules.explainedPackage(folder.replaceFirst("^testing/", ""), names)));
    assertThat(complaints).isEmpty();
  }

  @Test
  void packageWithoutExplanationIsReported() {
    List<String> names = List.of("A.java");
    assertThat(TidyRules.explainedPackage("src/main/java/io", names)).hasSize(1);
    assertThat(TidyRules.explainedPackage("src/test/java/io", names)).isEmpty();
    assertThat(
            TidyRules.explainedPackage("src/main/java/io", List.of("A.java", "package-info.java")))
        .isEmpty();
  }

  /// Among the tests, only `Await` may sleep. The rule recognizes it by its path.
  @Test
  void amongTestsOnlyAwaitMaySleep() {
    String sleeps = "class A { void f() throws Exception { Thread.sleep(1); } }\n";
    String await = "src/test/java/io/raftctl/testing/Await.java";
    assertThat(TidyRules.testsDoNotSleep(SourceFile.of(await, sleeps))).isEmpty();
    assertThat(TidyRules.testsDoNotSleep(SourceFile.of("src/main/java/A.java", sleeps))).isEmpty();
    assertThat(TidyRules.testsDoNotSleep(SourceFile.of("src/test/java/A.java", sleeps))).hasSize(1);
  }
}
