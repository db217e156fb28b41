package io.raftctl.lab.repl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.scenario.ScenarioCluster;
import io.raftctl.lab.script.Cluster;
import io.raftctl.lab.script.ClusterPages;
import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.script.ProcessCluster;
import io.raftctl.lab.script.RecordedCommandLine;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.testing.Await;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jline.reader.Candidate;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser;
import org.jline.reader.impl.DefaultParser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionTest {
  private static final ClusterPages NO_PAGES =
      new ClusterPages() {
        @Override
        public String open() {
          return "";
        }

        @Override
        public String save(String file, @Nullable Duration last) {
          return "";
        }
      };

  @Test
  void argumentsAreOffered(@TempDir Path folder) throws Exception {
    ClusterPlan plan =
        new ClusterPlan(
            "tab",
            new ClusterDirectory(folder.resolve("tab")),
            OptionalInt.of(2),
            OptionalInt.empty(),
            false,
            false);
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    PrintStream out = new PrintStream(OutputStream.nullOutputStream());
    try (LocalCluster local =
        LocalCluster.start(plan, registry, ShellNode.readyThenWaiting(), ClusterPreparation.NONE)) {
      Cluster cluster = new ProcessCluster(local, new RecordedCommandLine(), NO_PAGES);
      Completion completion =
          new Completion(new Interpreter(cluster, _ -> 1, out), new Monitor(cluster, (_, _) -> {}));

      assertThat(offered(completion, "wait "))
          .containsExactly("leader", "leads", "log", "converged");
      assertThat(offered(completion, "wait leads ")).contains("1", "2", "follower");
      assertThat(offered(completion, "wait leader ")).isEmpty();
      assertThat(offered(completion, "log ")).containsExactly("dump", "verify");
      assertThat(offered(completion, "log dump ")).isEmpty();
      assertThat(offered(completion, "help ")).contains("exit", "kill", "log");
    }
  }

  @Test
  void promptFollowsASimulatedCluster() {
    Cluster cluster = new ScenarioCluster(RunObservers.none());
    Interpreter lines =
        new Interpreter(cluster, _ -> 1, new PrintStream(OutputStream.nullOutputStream()));
    lines.run("wait leader");
    List<String> notices = new CopyOnWriteArrayList<>();
    try (Monitor monitor = new Monitor(cluster, (_, news) -> notices.addAll(news))) {
      monitor.start();
      Completion completion = new Completion(lines, monitor);
      assertThat(offered(completion, "")).contains("kill", "rot", "put").doesNotContain("save");
      assertThat(offered(completion, "kill ")).contains("1", "3", "leader");

      lines.run("leader transfer follower");

      Await.until("a notice", () -> notices.stream().anyMatch(it -> it.startsWith("new leader")));
    }
  }

  private static List<String> offered(Completion completion, String typed) {
    List<Candidate> candidates = new ArrayList<>();
    LineReader reader = LineReaderBuilder.builder().build();
    completion.complete(
        reader,
        new DefaultParser().parse(typed, typed.length(), Parser.ParseContext.COMPLETE),
        candidates);
    return candidates.stream().map(Candidate::value).toList();
  }
}
