package io.raftctl.apis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.raftctl.apis.Table.Cell;
import io.raftctl.apis.Table.Entry;
import io.raftctl.testing.Depth;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ReleasedJar;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each API gives each client the answers of `src/test/resources/apis.txt`.
///
/// A failure lists all rows that differ. If all nodes run one release, it also writes the table
/// with their answers to `target/apis.txt`: copy that file to accept a deliberate change.
/// `-Draftctl.topics=REGEX` runs only the topics with a matching title. Clusters with a released
/// node get every eleventh request, and all of them at full [Depth].
@EndToEnd
@Timeout(900)
class ApisEndToEndTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));
  private static final Path CURRENT = Path.of(System.getProperty("raftctl.jar"));
  private static final Path RECORDED = BASE.resolve("target/apis.txt");

  @TempDir private Path folder;
  private final Table table;
  private final Pattern topics = Pattern.compile(System.getProperty("raftctl.topics", ""));
  private int cellNumber = 70_000_000;

  ApisEndToEndTest() throws IOException {
    table = new Table(Files.readAllLines(BASE.resolve("src/test/resources/apis.txt")));
  }

  @Test
  void tableHasEachMethodOfGrpc() {
    assertThat(table.entries())
        .extracting(entry -> Request.parse(entry.request()).target())
        .containsAll(Wire.METHODS.keySet());
  }

  @Test
  @LongRun
  void nodesAnswerAsTheTableSays() throws Exception {
    check(CURRENT, CURRENT);
  }

  @Test
  @LongRun
  void followersOfAReleasedLeaderAnswerAsTheTableSays() throws Exception {
    check(ReleasedJar.path(), CURRENT);
  }

  @Test
  @Soak
  void releasedFollowersAnswerAsTheTableSays() throws Exception {
    check(CURRENT, ReleasedJar.path());
  }

  private void check(Path leaderJar, Path followerJar) throws Exception {
    List<Entry> entries =
        table.entries().stream().filter(it -> topics.matcher(it.topic().title()).find()).toList();
    boolean isReleased = !leaderJar.equals(CURRENT) || !followerJar.equals(CURRENT);
    int step = isReleased ? Depth.count(11, 1) : 1;
    assertThat(entries).isNotEmpty().noneMatch(entry -> entry.cells().isEmpty());
    TableCluster cluster = new TableCluster(folder);
    try {
      cluster.start(leaderJar, followerJar);
      List<String> report = new ArrayList<>();
      for (int i = 0; i < entries.size(); i += step) {
        report.addAll(differences(cluster, entries.get(i)));
      }
      if (!report.isEmpty()) {
        if (leaderJar.equals(followerJar)) {
          Files.writeString(RECORDED, table.text());
          report.add("The table with these answers is " + RECORDED);
        }
        fail("The table (-) differs from the answers (+):\n" + String.join("\n", report));
      }
      assertThat(cluster.logs()).as("the logs have no stack trace").doesNotContain("\tat ");
    } finally {
      cluster.stop();
    }
  }

  /// Runs the cells of an entry, and puts the answers that differ into the table.
  private List<String> differences(TableCluster cluster, Entry entry) {
    Map<Cell, String> expected = new LinkedHashMap<>();
    Map<Cell, String> actual = new LinkedHashMap<>();
    for (Cell cell : entry.cells()) {
      int node = cell.isAtLeader ? TableCluster.LEADER : TableCluster.FOLLOWER;
      String answer =
          new Exchange(cluster, cell.client, ++cellNumber)
              .run(entry.topic(), entry.request(), node);
      String shown = table.abbreviated(answer);
      if (shown.equals(cell.answer)) {
        continue;
      }
      expected.put(cell, cell.answer);
      actual.put(cell, shown);
      cell.answer = shown;
      if (answer.contains(Wire.NO_ANSWER)) {
        break; // Each further cell might wait as long.
      }
    }
    List<String> lines = new ArrayList<>();
    if (!actual.isEmpty()) {
      List<Cell> cells = List.copyOf(actual.keySet());
      lines.add(entry.topic().title() + ": " + entry.request());
      lines.addAll(Table.rows("- ", cells, expected::get));
      lines.addAll(Table.rows("+ ", cells, actual::get));
    }
    return lines;
  }
}
