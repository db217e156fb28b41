package io.raftctl.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the imports of the product, and each rule on a sample that breaks it.
@Slow
class ArchitectureTest {
  /// Without the generated classes, to which the rules need only the references.
  private static final JavaClasses OURS =
      new ClassFileImporter()
          .withImportOption(location -> location.contains("/classes/"))
          .withImportOption(location -> !location.contains("/io/raftctl/proto/"))
          .importPackages("io.raftctl");

  private static final Pattern SYSTEM_KNOWLEDGE =
      Pattern.compile(
          "/proc\\b|/bin/sh|\"/dev/|\"os\\.(name|arch)|Posix|\"(posix|unix):|AclFile"
              + "|java\\.lang\\.foreign|ATOMIC_MOVE|getFD\\(");
  private static final String BAD = "io.raftctl.architecture.bad";
  private static final JavaClasses SAMPLES = new ClassFileImporter().importPackages(BAD);

  @ParameterizedTest
  @MethodSource("rules")
  void productKeepsTheRule(String name, Function<Rules, ArchRule> rule) {
    // A layer that has no class yet breaks nothing.
    rule.apply(new Rules("io.raftctl")).allowEmptyShould(true).check(OURS);
  }

  @Test
  void checkedClassesAreThoseOfTheProduct() {
    assertThat(OURS.contain("io.raftctl.cli.Main")).isTrue();
    assertThat(OURS.contain(ArchitectureTest.class)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"lab.cluster", "lab.simulation", "lab.testraft", "service"})
  void subpackagesHaveNoCircularImports(String parent) {
    JavaClasses classes = OURS.that(resideInAPackage("io.raftctl." + parent + ".."));
    slices().matching("io.raftctl.(**)").should().beFreeOfCycles().check(classes);
  }

  @Test
  void noInstanceFieldIsPublic() {
    fields().that().areNotStatic().should().notBePublic().check(OURS);
  }

  /// A real node cannot import the simulator, by the rule for layers. So no flag, variable or file
  /// of a node can take a rule of safety away.
  @Test
  void onlyTheSimulatorCanTakeARuleOfRaftAway() {
    JavaClass rules = OURS.get("io.raftctl.raft.Rules");
    List<String> users =
        Stream.concat(
                rules.getAllSubclasses().stream(),
                rules.getDirectDependenciesToSelf().stream().map(Dependency::getOriginClass))
            .map(JavaClass::getPackageName)
            .toList();

    // The package `node` only passes the rules on, and cannot create any.
    assertThat(users)
        .containsOnly("io.raftctl.raft", "io.raftctl.node", "io.raftctl.lab.simulation.world");
    assertThat(rules.getAllSubclasses())
        .extracting(JavaClass::getName)
        .containsExactly("io.raftctl.lab.simulation.world.MissingRule$RulesOfNode");
    assertThat(rules.getFields()).allMatch(it -> it.getModifiers().contains(JavaModifier.FINAL));
    assertThat(Layers.allowed("server")).contains("node").doesNotContain("lab.simulation");
  }

  /// Class files show no strings to ArchUnit, so this rule reads the sources.
  @Test
  void onlyOnePackageKnowsTheOperatingSystem() throws IOException {
    Path sources = Path.of(System.getProperty("raftctl.basedir"), "src/main/java/io/raftctl");
    List<Path> knowing = new ArrayList<>();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String code = Files.readString(file).replaceAll("(?m)^\\s*//.*", "");
        if (SYSTEM_KNOWLEDGE.matcher(code).find()) {
          knowing.add(sources.relativize(file));
        }
      }
    }
    assertThat(knowing).isNotEmpty().allMatch(file -> file.startsWith("system"));
  }

  /// Each rule must name the samples that break it, and no others.
  @ParameterizedTest
  @MethodSource("rules")
  void ruleFindsItsBadSamples(String name, Function<Rules, ArchRule> rule, List<String> offenders) {
    List<String> details =
        rule.apply(new Rules(BAD)).evaluate(SAMPLES).getFailureReport().getDetails();
    assertThat(offenders).isNotEmpty();
    for (String offender : offenders) {
      assertThat(details).as("complaints about %s", offender).anyMatch(it -> it.contains(offender));
    }
    assertThat(details)
        .allMatch(it -> offenders.stream().anyMatch(it::contains), "names an expected offender");
  }

  static Stream<Arguments> rules() {
    return Stream.of(
        rule(
            "imports run one way",
            Rules::importsRunOneWay,
            "raft.ImportsNode",
            "storage.ImportsStateMachine",
            "node.ImportsLab",
            "nowhere.InNoLayer"),
        rule(
            "the store imports nothing of the laboratory",
            Rules::theStoreImportsNothingOfTheLaboratory,
            "node.ImportsLab"),
        rule(
            "wire types stay at the edge",
            Rules::wireTypesStayAtTheEdge,
            "node.UsesProtobuf",
            "node.UsesGrpc",
            "node.UsesNetty"),
        rule(
            "only the bypass works below gRPC",
            Rules::onlyTheBypassWorksBelowGrpc,
            "server.BypassesGrpc.stream",
            "server.BypassesGrpc.internal"),
        rule(
            "only the service decides about permissions",
            Rules::onlyTheServiceDecidesAboutPermissions,
            "server.ChecksAPermission"),
        rule("picocli stays in the commands", Rules::picocliStaysInTheCommands, "node.UsesPicocli"),
        rule("JLine stays in the REPL", Rules::jlineStaysInTheRepl, "client.UsesJline"),
        rule(
            "the locale is set once",
            Rules::theLocaleIsSetOnce,
            "client.FollowsTheLocale.title",
            "client.FollowsTheLocale.country"),
        rule(
            "simulated code is repeatable",
            Rules::simulatedCodeIsRepeatable,
            "raft.ReadsTheClock",
            "raft.RefersToTheClock",
            "raft.StartsAThread",
            "raft.IteratesInHashOrder",
            "raft.CollectsInHashOrder",
            "raft.CopiesInHashOrder",
            "raft.ListsInHashOrder.set",
            "raft.ListsInHashOrder.map",
            "raft.ListsInHashOrder.array",
            "storage.UsesTheCommonPool",
            "storage.UsesRandomWithoutASeed",
            "statemachine.CallsInstantNow"),
        rule(
            "files are used through interfaces",
            Rules::filesAreUsedThroughInterfaces,
            "storage.OpensAFile",
            "statemachine.OpensASocket"),
        rule("the core knows no streams", Rules::theCoreKnowsNoStreams, "raft.ReadsAStream"));
  }

  private static Arguments rule(String name, Function<Rules, ArchRule> rule, String... offenders) {
    return Arguments.of(name, rule, List.of(offenders));
  }
}
