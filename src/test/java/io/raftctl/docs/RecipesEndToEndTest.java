package io.raftctl.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.Shell;
import io.raftctl.client.Endpoints;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the recipes of the manual as they are printed. The leader is killed while each of them
/// waits or works.
@EndToEnd
@LongRun
class RecipesEndToEndTest {
  private static final Path PAGE =
      Path.of(System.getProperty("raftctl.basedir"), "docs/use/recipes.md");

  private final List<String> addresses = FreePorts.addresses(3);
  private final List<Process> nodes = new ArrayList<>();
  private final List<Process> scripts = new ArrayList<>();
  private final Shell client = new Shell(Map.of(Endpoints.VARIABLE, String.join(",", addresses)));
  private final Path folder;
  private final NodeProcesses shell;

  RecipesEndToEndTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.shell = new NodeProcesses(folder, addresses);
  }

  @BeforeEach
  void startNodes() throws Exception {
    for (int id = 1; id <= 3; id++) {
      nodes.add(shell.startMember(id, addresses, "data-" + id, "--faults"));
    }
    var _ = shell.awaitLeader();
    // On a busy machine, an election may outlast the default time limit.
    program(
        "raftctl",
        "case $* in *--timeout*) ;; *) set -- --timeout 1m \"$@\" ;; esac; exec \"$RAFTCTL\""
            + " \"$@\"");
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process script : scripts) {
      List<ProcessHandle> children = script.descendants().toList();
      script.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    shell.killAll();
  }

  /// Starts the recipe that contains this text.
  private Process start(String part, String variables) throws IOException {
    String recipe =
        Pattern.compile("(?s)```sh\n(.*?)```")
            .matcher(Files.readString(PAGE))
            .results()
            .map(block -> block.group(1))
            .filter(block -> block.contains(part))
            .findFirst()
            .orElseThrow();

    Order order = shell.script("PATH=$PWD:$PATH " + variables + "\n" + recipe);
    scripts.add(
        order.start(
            folder.resolve("out" + scripts.size()), folder.resolve("err" + scripts.size())));
    return scripts.getLast();
  }

  private void program(String name, String script) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private List<String> runsOf(String program) throws IOException {
    Path runs = folder.resolve(program + ".runs");
    return Files.exists(runs) ? Files.readAllLines(runs) : List.of();
  }

  @Test
  void recipesSurviveTheLossOfTheLeader() throws Exception {
    program("backup", "echo >>backup.runs; exec sleep 600");
    program("reload", ". ./app.env; echo \"$A$B\" >>reload.runs");
    for (String name : List.of("request", "continue")) {
      program(name, "echo >>$0.runs");
    }
    program("work", "echo \"$(cat)\" >>work.runs");
    List<Process> ending = new ArrayList<>();
    assertThat(client.run("put", "app/A", "0", "--timeout", "1m").err()).isEmpty();
    start("./reload", "");
    for (int host = 0; host < 2; host++) {
      start("./work", "");
      ending.add(start("./continue", ""));
    }
    Await.until("two hosts wait", () -> client.run("get", "arrived").out().equals("2\n"));
    Await.until("the configuration is loaded", () -> runsOf("reload").size() == 1);
    Process backup = start("./backup", "");
    Await.until("the backup runs", () -> runsOf("backup").size() == 1);
    Process leader = nodes.get(Integer.parseInt(shell.awaitLeader()) - 1);
    for (int job = 0; job < 4; job++) {
      ending.add(start("put \"jobs/", "job=" + job));
      ending.add(start("./request", "user=ann"));
    }
    Await.until("the first job is done", () -> !runsOf("work").isEmpty());

    leader.destroyForcibly().waitFor();

    assertThat(start("./backup", "").waitFor()).isZero();
    assertThat(runsOf("continue")).isEmpty();
    ending.add(start("./continue", ""));
    ending.add(start("put \"jobs/", "job=4"));
    assertThat(
            client.reading("A=1\nB=2").run("import", "--prefix", "app/", "--timeout", "1m").err())
        .isEmpty();
    Await.until("the scripts end", () -> ending.stream().noneMatch(Process::isAlive));
    Await.until(
        "the jobs are done", () -> runsOf("work").size() >= 5 && runsOf("reload").size() >= 2);
    assertThat(runsOf("work")).containsExactlyInAnyOrder("0", "1", "2", "3", "4");
    assertThat(runsOf("reload")).containsExactly("0", "12");
    assertThat(runsOf("request")).hasSize(3);
    assertThat(runsOf("continue")).hasSize(3);
    assertThat(start("./continue", "").waitFor()).as("a fourth host passes too").isZero();
    assertThat(runsOf("backup")).hasSize(1);
    assertThat(backup.isAlive()).isTrue();
  }

  @Test
  void serviceRegistersAgainAfterItsLeaseHasEnded() throws Exception {
    start("services/web/", "name=one address=db1:80");
    Supplier<String> registered = () -> client.run("get", "services/web/one").out();
    Await.until("it has registered", () -> registered.get().equals("db1:80\n"));

    String lease = client.run("ttl", "services/web/one", "-o", "json").json().getString("lease");
    assertThat(client.run("lease", "revoke", lease).out()).isEqualTo("OK\n");

    Await.until("it has registered again", () -> registered.get().equals("db1:80\n"));
  }

  @Test
  void writeAtANodeThatThePromptHasCutOffNamesTheLeader() {
    assertThat(client.reading("partition 1\n").run("prompt").out()).startsWith("partitioned 1");
    Shell cutOff = new Shell(Map.of(Endpoints.VARIABLE, addresses.getFirst()));

    for (String command : List.of("put k v", "-")) {
      Await.until(
          "the error names the leader",
          () -> {
            String error =
                cutOff.reading("put k v").run("submit", command, "--timeout", "1s").err();
            String leader = shell.awaitLeader();
            return error.contains(
                "node %s, which -e %s reaches"
                    .formatted(leader, addresses.get(Integer.parseInt(leader) - 1)));
          });
    }
  }
}
