package io.raftctl.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvent;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Set;

/// The rules for imports and calls. Each applies to the packages below a root: the product's, or
/// that of the bad samples.
final class Rules {
  private static final Set<String> HASH_ORDERED =
      Set.of(
          "java.util.HashMap",
          "java.util.HashSet",
          "java.util.Hashtable",
          "java.util.IdentityHashMap",
          "java.util.WeakHashMap",
          "java.util.concurrent.ConcurrentHashMap");

  /// Methods whose results differ from run to run: clocks, random numbers, and the salted order of
  /// hashes.
  private static final Set<String> UNREPEATABLE =
      Set.of(
          "java.lang.System.nanoTime",
          "java.lang.System.currentTimeMillis",
          "java.lang.System.identityHashCode",
          "java.lang.Object.hashCode",
          "java.lang.Math.random",
          "java.util.UUID.randomUUID",
          "java.util.Collections.shuffle",
          "java.util.Set.of",
          "java.util.Set.copyOf",
          "java.util.Map.of",
          "java.util.Map.ofEntries",
          "java.util.Map.copyOf",
          "java.util.stream.Collectors.toSet",
          "java.util.stream.Collectors.toUnmodifiableSet",
          "java.util.stream.Collectors.toMap",
          "java.util.stream.Collectors.toUnmodifiableMap",
          "java.util.stream.Collectors.groupingBy");

  private static final Set<String> CLOCKS_AND_THREADS =
      Set.of(
          "java.lang.Thread",
          "java.time.Clock",
          "java.time.Instant",
          "java.time.LocalDateTime",
          "java.time.ZonedDateTime",
          "java.util.Date",
          "java.util.Timer",
          "java.security.SecureRandom",
          "java.util.concurrent.ThreadLocalRandom",
          "java.util.concurrent.Executors",
          "java.util.concurrent.ForkJoinPool");

  /// The classes among the simulated packages that start or wait for threads, or call the system.
  private static final List<String> ONLY_IN_PRODUCTION =
      List.of(
          "node.NodeThreads",
          "node.TurnThreads",
          "node.AsyncApplierThread",
          "node.space.HeapSizing",
          "node.time.NodeClock",
          "service.Blocking");

  private final String root;

  Rules(String root) {
    this.root = root;
  }

  ArchRule importsRunOneWay() {
    return classes()
        .that(resideInAPackage(root + ".."))
        .should(
            new ArchCondition<>("import only layers below their own") {
              @Override
              public void check(JavaClass from, ConditionEvents events) {
                checkLayer(from, events);
              }
            });
  }

  private void checkLayer(JavaClass from, ConditionEvents events) {
    String folder = belowRoot(from);
    if (folder.isEmpty()) {
      return; // The main class is in no layer and may import all of them.
    }
    String layer = Layers.of(folder);
    if (layer == null) {
      events.add(violation(from, from.getName() + " is in no layer: give its package a place"));
      return;
    }
    Set<String> allowed = Layers.allowed(layer);
    for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
      JavaClass to = dependency.getTargetClass().getBaseComponentType();
      if (!to.getPackageName().startsWith(root + ".")) {
        continue;
      }
      String below = Layers.of(belowRoot(to));
      if (below == null || !(allowed.contains(below) || layer.equals("cli"))) {
        events.add(violation(from, layer + " may not import: " + dependency.getDescription()));
      }
    }
  }

  private String belowRoot(JavaClass type) {
    String name = type.getPackageName();
    return name.equals(root) ? "" : name.substring(root.length() + 1);
  }

  private static ConditionEvent violation(JavaClass where, String message) {
    return SimpleConditionEvent.violated(where, message);
  }

  /// It holds whatever [Layers] allows.
  ArchRule theStoreImportsNothingOfTheLaboratory() {
    return noClasses()
        .that(resideInAPackage(root + ".."))
        .and(not(resideInAnyPackage(root + ".lab..", root + ".cli..")))
        .should()
        .dependOnClassesThat(resideInAPackage(root + ".lab.."))
        .because("an audit of the store must not need the laboratory");
  }

  ArchRule wireTypesStayAtTheEdge() {
    return noClasses()
        .that(resideInAPackage(root + ".."))
        .and(
            not(
                resideInAnyPackage(
                    root + ".security.netty..",
                    root + ".transport.grpc..",
                    root + ".server..",
                    root + ".client..",
                    root + ".lab.benchmark..",
                    root + ".lab.testraft.grpc..",
                    root + ".proto..")))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                "com.google.protobuf..", "io.grpc..", "io.netty..", root + ".proto.."))
        .because("the core, the disk and the commands must not depend on how a message is coded");
  }

  ArchRule onlyTheBypassWorksBelowGrpc() {
    return noClasses()
        .that(resideInAPackage(root + ".."))
        .and(not(resideInAPackage(root + ".transport.grpc.bypass")))
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe("are below or inside grpc-java", Rules::isBelowGrpc))
        .because("an update of these libraries must need the audit of one package only");
  }

  private static boolean isBelowGrpc(JavaClass type) {
    String name = type.getName();
    return name.startsWith("io.netty.handler.codec.http2.")
        || name.startsWith("io.grpc.internal.")
        || (name.startsWith("io.grpc.") && outermost(type).isAnnotatedWith("io.grpc.Internal"));
  }

  /// The server may ask who the client is, to name it to the leader and in the log.
  ArchRule onlyTheServiceDecidesAboutPermissions() {
    return noClasses()
        .that(resideInAPackage(root + ".server.."))
        .should()
        .callMethodWhere(
            DescribedPredicate.describe("checks a permission", Rules::checksAPermission))
        .because("one audit must find all such decisions, for all APIs");
  }

  private static boolean checksAPermission(JavaMethodCall call) {
    return call.getTargetOwner()
            .getName()
            .matches("io.raftctl.service.(Caller|Permissions|admin.UserService)")
        && call.getName().matches("require.*|allow|may.*|readable|writable|roles");
  }

  ArchRule picocliStaysInTheCommands() {
    return onlyIn("picocli..", ".cli..");
  }

  ArchRule jlineStaysInTheRepl() {
    return onlyIn("org.jline..", ".lab.repl..");
  }

  private ArchRule onlyIn(String library, String home) {
    return noClasses()
        .that(resideInAPackage(root + ".."))
        .and(not(resideInAPackage(root + home)))
        .should()
        .dependOnClassesThat(resideInAPackage(library))
        .because("only " + home + " knows " + library);
  }

  /// [io.raftctl.cli.Main] sets one locale for all output. In some other locales, numbers are
  /// printed in a form that scripts cannot read.
  ArchRule theLocaleIsSetOnce() {
    return noClasses()
        .that(resideInAPackage(root + ".."))
        .and(not(DescribedPredicate.describe("are Main", type -> isOf(type, ".cli", "Main"))))
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "reads or sets the locale, or changes case by it", Rules::followsTheLocale))
        .because("the same text must come out in every country");
  }

  private boolean isOf(JavaClass type, String folder, String name) {
    return type.getPackageName().equals(root + folder) && type.getSimpleName().equals(name);
  }

  private static boolean followsTheLocale(JavaMethodCall call) {
    String owner = call.getTargetOwner().getName();
    return switch (call.getName()) {
      case "getDefault", "setDefault" -> owner.equals("java.util.Locale");
      case "toLowerCase", "toUpperCase" ->
          owner.equals("java.lang.String") && call.getTarget().getRawParameterTypes().isEmpty();
      default -> false;
    };
  }

  ArchRule simulatedCodeIsRepeatable() {
    return noClasses()
        .that(
            resideInAnyPackage(
                root + ".raft..",
                root + ".storage..",
                root + ".statemachine..",
                root + ".store..",
                root + ".node..",
                root + ".service",
                root + ".service.store..",
                root + ".service.budget",
                root + ".service.peers",
                root + ".client.logic",
                root + ".client.store.logic",
                root + ".client.stream.logic",
                root + ".lab.simulation.."))
        .and(not(resideInAPackage(root + ".statemachine.exec..")))
        .and(not(DescribedPredicate.describe("wait for threads", this::isNotSimulated)))
        .should(useSomethingUnrepeatable())
        .because("a seed must replay the same run: time and chance are parameters, order is fixed");
  }

  private boolean isNotSimulated(JavaClass type) {
    return ONLY_IN_PRODUCTION.stream()
        .anyMatch(name -> outermost(type).getName().equals(root + "." + name));
  }

  private static ArchCondition<JavaClass> useSomethingUnrepeatable() {
    return new ArchCondition<>("read a clock, start a thread, or iterate in hash order") {
      @Override
      public void check(JavaClass from, ConditionEvents events) {
        for (JavaAccess<?> access : from.getAccessesFromSelf()) {
          if (isUnrepeatable(access)) {
            events.add(SimpleConditionEvent.satisfied(from, access.getDescription()));
          }
        }
      }
    };
  }

  private static boolean isUnrepeatable(JavaAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    boolean creates = access.getName().equals("<init>");
    if (creates && owner.equals("java.util.Random")) {
      return access.getDescription().contains("java.util.Random.<init>()"); // Without a seed.
    }
    if (access.getName().equals("of") && access instanceof JavaCodeUnitAccess<?> call) {
      int arguments = call.getTarget().getRawParameterTypes().size();
      if (arguments <= (owner.equals("java.util.Map") ? 2 : 1) && !takesAnArray(call)) {
        return false; // With at most one element there is only one order.
      }
    }
    if (owner.equals("java.util.concurrent.CompletableFuture")) {
      // With an executor of the caller, the simulator decides where it runs.
      return access.getName().endsWith("Async")
          && !access.getDescription().contains("java.util.concurrent.Executor");
    }
    // The keys of these requests are numbers, whose order is the same in each run.
    boolean hasNumbers =
        List.of("PendingRequests", "ForwardedWrites")
            .contains(access.getOriginOwner().getSimpleName());
    return (creates && HASH_ORDERED.contains(owner) && !hasNumbers)
        || CLOCKS_AND_THREADS.contains(owner)
        || UNREPEATABLE.contains(owner + "." + access.getName());
  }

  private static boolean takesAnArray(JavaCodeUnitAccess<?> call) {
    return call.getTarget().getRawParameterTypes().stream().anyMatch(JavaClass::isArray);
  }

  /// The storage uses the disk only through the interface `Disk`, so that the simulator can replace
  /// it.
  ArchRule filesAreUsedThroughInterfaces() {
    return noClasses()
        .that(
            resideInAnyPackage(
                root + ".raft..", root + ".storage..", root + ".statemachine..", root + ".store.."))
        .and(not(resideInAPackage(root + ".statemachine.exec..")))
        .and(
            not(
                DescribedPredicate.describe(
                    "are FileDisk",
                    type ->
                        type.getPackageName().equals(root + ".storage")
                            && outermost(type).getSimpleName().equals("FileDisk"))))
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe("reach files or sockets", Rules::reachesOutside));
  }

  private static JavaClass outermost(JavaClass type) {
    return type.getEnclosingClass().map(Rules::outermost).orElse(type);
  }

  private static boolean reachesOutside(JavaClass type) {
    String name = type.getName();
    boolean harmless =
        List.of("Path", "FileSystemException", "NoSuchFileException")
            .contains(type.getSimpleName());
    return name.startsWith("java.net.")
        || name.startsWith("io.raftctl.system.")
        || (name.startsWith("java.nio.file.") && !harmless)
        || name.startsWith("java.nio.channels.")
        || name.startsWith("java.io.File")
        || name.equals("java.io.RandomAccessFile")
        || name.equals("java.io.PrintStream");
  }

  /// The core does not use streams either: the other packages read and write.
  ArchRule theCoreKnowsNoStreams() {
    return noClasses()
        .that(resideInAPackage(root + ".raft.."))
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are of java.io",
                type ->
                    type.getPackageName().equals("java.io")
                        && !type.getSimpleName().equals("Serializable")));
  }

  private static DescribedPredicate<JavaClass> not(DescribedPredicate<? super JavaClass> other) {
    return DescribedPredicate.not(other).forSubtype();
  }
}
