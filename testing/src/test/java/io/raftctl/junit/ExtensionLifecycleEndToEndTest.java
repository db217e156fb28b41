package io.raftctl.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

/// Runs test classes that use the extension, as another project has them.
@Tag("end-to-end")
class ExtensionLifecycleEndToEndTest {
  private static final String SAMPLES = "raftctl.samples";

  /// The nodes that the samples have seen, in the order of their tests.
  private static final List<RaftctlNode> SEEN = new ArrayList<>();

  private static void run(Class<?> sample) {
    SEEN.clear();
    System.setProperty(SAMPLES, "true");
    try {
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request().selectors(selectClass(sample)).build());
    } finally {
      System.clearProperty(SAMPLES);
    }
  }

  @EnabledIfSystemProperty(named = SAMPLES, matches = "true")
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class OneForAll {
    @RegisterExtension static final RaftctlCluster cluster = RaftctlCluster.of(1);

    @Test
    void first() {
      SEEN.add(cluster.leader());
    }

    @Nested
    class Inner {
      @Test
      void second() {
        SEEN.add(cluster.leader());
      }
    }
  }

  @EnabledIfSystemProperty(named = SAMPLES, matches = "true")
  static class OneForEach {
    @RegisterExtension final RaftctlCluster cluster = RaftctlCluster.of(1);

    @Test
    void first() {
      SEEN.add(cluster.leader());
    }

    @Test
    void second() {
      SEEN.add(cluster.leader());
      throw new IllegalStateException("this test fails");
    }

    @Test
    void third() {
      SEEN.add(cluster.leader());
      throw new TestAbortedException("an assumption does not hold, so this test is skipped");
    }
  }

  @EnabledIfSystemProperty(named = SAMPLES, matches = "true")
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class OneInstance {
    @RegisterExtension final RaftctlCluster cluster = RaftctlCluster.of(1);

    @Test
    void first() {
      SEEN.add(cluster.leader());
    }

    @Nested
    class Inner {
      @RepeatedTest(2)
      void later() {
        SEEN.add(cluster.leader());
      }
    }
  }

  @Test
  void instanceFieldGivesEachTestItsOwnAlsoIfTheyShareTheInstance() {
    run(OneInstance.class);

    assertThat(SEEN).doesNotHaveDuplicates().hasSize(3);
  }

  @EnabledIfSystemProperty(named = SAMPLES, matches = "true")
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class PreparedOnce {
    @RegisterExtension final RaftctlCluster cluster = RaftctlCluster.of(1);

    @BeforeAll
    void prepare() {
      SEEN.add(cluster.leader());
    }

    @RepeatedTest(2)
    void later() {
      SEEN.add(cluster.leader());
    }
  }

  @Test
  void testsShareAClusterThatBeforeAllHasUsed() {
    run(PreparedOnce.class);

    assertThat(SEEN).hasSize(3).containsOnly(SEEN.get(0));
  }

  /// An extension that runs before the cluster, and fails at the beginning of the first test.
  static final class FailsFirst implements BeforeEachCallback {
    private boolean failed;

    @Override
    public void beforeEach(ExtensionContext context) {
      if (!failed) {
        failed = true;
        throw new IllegalStateException("this extension fails");
      }
    }
  }

  @EnabledIfSystemProperty(named = SAMPLES, matches = "true")
  static class AfterAFailure {
    @Order(1)
    @RegisterExtension
    static final FailsFirst other = new FailsFirst();

    @Order(2)
    @RegisterExtension
    static final RaftctlCluster cluster = RaftctlCluster.of(1);

    @RepeatedTest(3)
    void test() {
      SEEN.add(cluster.leader());
    }
  }

  @Test
  void failureOfAnotherExtensionDoesNotEndTheCluster() throws Exception {
    run(AfterAFailure.class);

    assertThat(SEEN).hasSize(2);
    assertThat(SEEN.get(0)).isSameAs(SEEN.get(1));
    TestFolder.delete(SEEN.get(0).log().getParent(), ""); // Kept because of the failure.
  }

  @Test
  void staticFieldGivesOneClusterToAllTests() {
    run(OneForAll.class);

    assertThat(SEEN).hasSize(2);
    assertThat(SEEN.get(0)).isSameAs(SEEN.get(1));
    assertThat(SEEN.get(0).log().getParent()).doesNotExist();
  }

  @Test
  void instanceFieldGivesEachTestItsOwnAndKeepsTheLogsOfAFailure() throws Exception {
    run(OneForEach.class);

    assertThat(SEEN).doesNotHaveDuplicates().hasSize(3);
    List<RaftctlNode> kept = SEEN.stream().filter(node -> node.log().toFile().exists()).toList();
    assertThat(kept).hasSize(1);
    assertThat(kept.get(0).log().getParent()).isDirectoryNotContaining("glob:**node-1");
    TestFolder.delete(kept.get(0).log().getParent(), "");
  }
}
