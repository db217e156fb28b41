package io.raftctl.cli.testraft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `test-raft --lab`, on a package that has the lab's interface but is no solution: every node
/// takes itself for the leader, so it works only as a cluster of one.
@EndToEnd
@LongRun
class LabEndToEndTest {
  private static final String RAFT =
      """
      package raft

      import (
        "fmt" // Students print (a lot).
        "os"
        "strings"
        "sync"

        "PREFIXlabrpc"
        format "PREFIXshared/format"
      )

      type ApplyMsg struct {
        CommandValid bool
        Command      interface{}
        CommandIndex int

        SnapshotValid               bool
        Snapshot                    []byte
        SnapshotTerm, SnapshotIndex int
      }

      type Raft struct {
        lock      sync.Mutex
        log       []string
        persister *Persister
        applyCh   chan ApplyMsg
        snapshot  []byte
      }

      type Args struct{ Term, LastLogIndex, LastLogTerm int }
      type Reply struct {
        Term        int
        VoteGranted bool
      }

      func (rf *Raft) AskForVote(args *Args, reply *Reply) { *reply = Reply{args.Term, true} }

      func (rf *Raft) Start(command interface{}) (int, int, bool) {
        rf.lock.Lock()
        defer rf.lock.Unlock()
        fmt.Println("start", command)
        rf.log = append(rf.log, command.(string))
        rf.save(rf.snapshot)
        // BUG
        rf.applyCh <- ApplyMsg{CommandValid: true, Command: command, CommandIndex: len(rf.log)}
        return len(rf.log), 1, true
      }

      func (rf *Raft) save(snapshot []byte) {
        rf.persister.SAVE([]byte(strings.Join(rf.log, format.Separator)), snapshot)
      }

      func (rf *Raft) Snapshot(index int, data []byte) {
        go func() {
          rf.lock.Lock()
          defer rf.lock.Unlock()
          copy(rf.log[:index], make([]string, index))
          rf.snapshot = data
          rf.save(data)
        }()
      }

      func Make(peers []*labrpc.ClientEnd, group, me int, persister *Persister, ch chan ApplyMsg,
        ownParameter string) *Raft {
        if _, err := os.OpenFile("own.log", os.O_CREATE|os.O_EXCL, 0600); err != nil {
          panic(err)
        }
        rf := &Raft{persister: persister, applyCh: ch, snapshot: persister.ReadSnapshot()}
        if state := persister.ReadRaftState(); len(state) > 0 {
          rf.log = strings.Split(string(state), format.Separator)
        }
        for i, command := range rf.log {
          if command != "" {
            ch <- ApplyMsg{CommandValid: true, Command: command, CommandIndex: i + 1}
          }
        }
        for i, peer := range peers {
          if i != me {
            go peer.Call("Raft.AskForVote", &Args{Term: 1}, &Reply{})
          }
        }
        return rf
      }
      """;

  private static final String PERSISTER =
      """
      package raft

      import "sync"

      var lock sync.Mutex

      type Persister struct{ state, snapshot []byte }

      func (p *Persister) SAVE(state []byte, snapshot []byte) {
        lock.Lock()
        defer lock.Unlock()
        *p = Persister{state, snapshot}
      }

      func (p *Persister) Copy() *Persister {
        lock.Lock()
        defer lock.Unlock()
        return &Persister{p.state, p.snapshot}
      }

      func (p *Persister) ReadRaftState() []byte { return p.state }
      func (p *Persister) ReadSnapshot() []byte  { return p.snapshot }
      """;

  @TempDir private Path folder;

  @BeforeEach
  void requireGo() throws Exception {
    assumeTrue(
        Order.of(folder, "sh", "-c", "command -v go").run().exit() == 0, "go is not on the PATH");
  }

  private void write(String file, String text) throws IOException {
    Path path = folder.resolve("my lab/src").resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private void writeLab(String prefix, String save, String bug) throws IOException {
    write(
        "raft/raft.go",
        RAFT.replace("PREFIX", prefix).replace("SAVE", save).replace("// BUG", bug));
    write("raft/persister.go", "\uFEFF// Zoë\n" + PERSISTER.replace("SAVE", save));
    Files.write(folder.resolve("my lab/src/raft/._raft.go"), new byte[] {0, 5, (byte) 0xe9});
    write("raft/config.go", "package raft\nimport \"testing\"\nvar broken = testing.Missing\n");
    write("shared/format/format.go", "package format\nconst Separator = \"|\"\n");
  }

  private Order order(String options) {
    Stream<String> fixed =
        Stream.of(Launcher.PATH, "test-raft", "--lab", "my lab", "--data", "runs");
    return Order.of(
            folder, Stream.concat(fixed, Stream.of(options.split(" "))).toArray(String[]::new))
        .with(Launcher.environment());
  }

  private ProcessRun run(String options) throws Exception {
    return order(options).run(Duration.ofMinutes(5));
  }

  private List<Path> labFiles() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("my lab"))) {
      return files.sorted().toList();
    }
  }

  @Test
  void sourceThatIsNotUtf8IsNamed() throws Exception {
    writeLab("", "Save", "");
    Files.write(folder.resolve("my lab/src/raft/notes.go"), "\n// Zoë\n".getBytes(ISO_8859_1));

    ProcessRun run = run("-n 1");

    run.assertExit(2);
    assertThat(run.err()).contains("notes.go is not valid UTF-8 in line 2; ");
  }

  @ParameterizedTest
  @CsvSource({"'', SaveStateAndSnapshot", "../, SaveStateAndSnapshot", "6.5840/, Save"})
  void eachKindOfImportBuildsAndSurvivesRestarts(String prefix, String save) throws Exception {
    writeLab(prefix, save, "");
    if (prefix.startsWith("6")) {
      write("go.mod", "module 6.5840\n\ngo 1.15\n\nrequire example.com/for-later-labs v1.0.0\n");
    }
    write("raft-backup/raft.go", RAFT);
    List<Path> before = labFiles();

    run("-n 1 --stage restarts").assertExit(0);

    assertThat(labFiles()).isEqualTo(before);
  }

  @Test
  void persisterMayComeFromTheHarness() throws Exception {
    writeLab("6.5840/", "Save", "");
    Files.delete(folder.resolve("my lab/src/raft/persister.go"));
    String raft = Files.readString(folder.resolve("my lab/src/raft/raft.go"));
    write(
        "raft/raft.go",
        raft.replace("*Persister", "*tester.Persister")
            .replace("\"sync\"", "\"sync\"\n\t\"6.5840/tester1\""));

    run("-n 1 --stage restarts").assertExit(0);

    write(
        "tester1/persister.go",
        PERSISTER.replace("package raft", "package tester").replace("SAVE", "Save")
            + "func (p *Persister) OwnMethod() {}\n");
    editLab("rf.save(data)", "rf.persister.OwnMethod()");
    run("-n 1 --situation a-restart-of-all-nodes").assertExit(0);
  }

  @Test
  void snapshotSurvivesARestart() throws Exception {
    writeLab("6.5840/", "Save", "");

    ProcessRun run = run("-n 1 --stage snapshots -o json");

    run.assertExit(0);
    Path logs = folder.resolve(Json.object(run.out()).getString("logs"));
    assertThat(logs.resolve("messages.log"))
        .content()
        .contains("n0 takes a snapshot", "n0 loads a snapshot");
    Order.of(logs.resolve("build"), "go", "vet", ".", "./labrpc", "./tester1")
        .run(Duration.ofMinutes(5))
        .assertExit(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "rf.save(nil) | after a restart without its snapshot",
        "rf.applyCh <- ApplyMsg{SnapshotValid: true, SnapshotIndex: 1} | whose data is empty"
      })
  void lostSnapshotIsNamed(String bug, String expected) throws Exception {
    writeLab("../", "Save", bug);

    JsonObject result = Json.object(run("-n 1 --stage snapshots -o json").out());

    assertThat(result).containsEntry("rule", "stored-snapshot");
    assertThat(result.getString("message")).contains(expected);
  }

  @Test
  void labWithoutCompactionSkipsOnlyThatStage() throws Exception {
    writeLab("../", "Save", "");
    String raft = Files.readString(folder.resolve("my lab/src/raft/raft.go"));
    write("raft/raft.go", raft.replace("go func() {", "_ = func() {").replace("}()", "}"));

    ProcessRun run = run("-n 1");

    run.assertExit(0);
    assertThat(run.out()).contains("restarts     pass", "snapshots    skipped: Snapshot does not");
  }

  private void editLab(String old, String replacement) throws IOException {
    String raft = Files.readString(folder.resolve("my lab/src/raft/raft.go"));
    assertThat(raft).contains(old);
    write("raft/raft.go", raft.replace(old, replacement));
  }

  @Test
  void wrongIndexFromStartIsNamedBesideTheNodesOwnLines() throws Exception {
    writeLab("../", "Save", "");
    editLab("return len(rf.log), 1", "return len(rf.log) + 1, 1");
    JsonObject result = Json.object(run("-n 1 -o json").out());
    assertThat(result).containsEntry("rule", "lab-contract");
    assertThat(folder.resolve(result.getString("logs")).resolve("messages.log"))
        .content()
        .containsPattern("[0-9] s n0 logs: start write");
  }

  @Test
  void renamedFieldOfApplyMsgIsFoundOrRefusedButNeverBlamed() throws Exception {
    writeLab("../", "Save", "");
    editLab("CommandIndex", "CommandId");
    run("-n 1 --situation clients-at-all-nodes").assertExit(0);

    editLab("CommandId", "Slot");
    ProcessRun run = run("-n 1");

    run.assertExit(3);
    assertThat(run.err()).contains("ApplyMsg needs the lab's field CommandIndex");
  }

  @Test
  void snapshotMayBeWrappedAndSavedLater() throws Exception {
    writeLab("../", "Save", "");
    editLab("rf.save(data)", "rf.snapshot = append([]byte(\"v1:\"), data...)");
    ProcessRun run = run("-n 1 --stage snapshots");
    run.assertExit(0);
    assertThat(run.out()).contains("snapshots    pass", "course-limit");
  }

  @Test
  void sendsFromSeveralGoroutinesAreFoundByAPause() throws Exception {
    writeLab("../", "Save", "go func(index int) {");
    editLab("CommandIndex: len(rf.log)}", "CommandIndex: index} }(len(rf.log))");
    assertThat(Json.object(run("-n 1 --situation a-pause-before-applych -o json").out()))
        .containsEntry("rule", "apply-order");
  }

  @Test
  void sendInASelectOnARenamedChannelIsPausedToo() throws Exception {
    writeLab("../", "Save", "var done chan<- bool; out := rf.applyCh; go func(index int) {");
    editLab(
        "rf.applyCh <- ApplyMsg{CommandValid",
        "select { case done <- true: case out <- ApplyMsg{CommandValid");
    editLab("CommandIndex: len(rf.log)}", "CommandIndex: index}: } }(len(rf.log))");
    editLab("lock      sync.Mutex", "lock sync.Mutex\n done <-chan bool");
    assertThat(Json.object(run("-n 1 --situation a-pause-before-applych -o json").out()))
        .containsEntry("rule", "apply-order");
  }

  @Test
  void rpcsAreJudged() throws Exception {
    writeLab("../", "Save", "");

    assertThat(Json.object(run("-n 2 -o json").out())).containsEntry("rule", "one-vote");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          rf.log = append(rf.log, "") | 1 | applied index 2 first
          _ = rf.log[len(rf.log)]     | 1 | index out of range .* at /.*my lab/src/raft/raft.go:45;
          rf.lock.Lock()              | 1 | deadlock: Start has not .* raft.go:45 waits for a lock
          missing()                   | 3 | not compile: /.*my lab/src/raft/raft.go:45:.*missing
          """)
  void bugIsNamedWithItsPlace(String bug, int exit, String expected) throws Exception {
    writeLab("../", "Save", bug);

    ProcessRun run = run("-n 1");

    run.assertExit(exit);
    assertThat(run.out() + run.err()).containsPattern(expected);
  }

  @Test
  @Soak // Go compiles its library again for the race detector.
  void dataRaceIsNamedWithItsPlace() throws Exception {
    writeLab("../", "Save", "count := 0; go func() { count++ }(); count++");

    ProcessRun run = run("-n 1 --race");

    run.assertExit(1);
    assertThat(run.err()).contains("DATA RACE", "my lab/src/raft/raft.go:45");
  }

  @Test
  void raceDetectorWithoutCgoIsRefused() throws Exception {
    writeLab("../", "Save", "");

    ProcessRun run = order("--race").with(Map.of("CGO_ENABLED", "0")).run();

    run.assertExit(3);
    assertThat(run.err()).hasLineCount(1).contains("needs cgo", "leave out --race");
  }

  @Test
  void missingGoIsNamed() throws Exception {
    writeLab("../", "Save", "");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jar = System.getProperty("raftctl.jar");

    ProcessRun run =
        Order.of(folder, "env", "PATH=/none", java, "-jar", jar, "test-raft", "--lab", "my lab")
            .run();

    run.assertExit(3);
    assertThat(run.err()).hasLineCount(1).contains("Go", "install");
  }

  @Test
  void oldGoIsNamed() throws Exception {
    writeLab("6.5840/", "Save", "");
    write("go.mod", "module 6.5840\n\ngo 1.999.1\n");

    ProcessRun run = run("-n 1");

    run.assertExit(3);
    assertThat(run.err()).hasLineCount(1).contains("the lab needs Go 1.999, and 'go' is 1.");
  }

  @Test
  void folderWithoutALabIsRefused() throws Exception {
    write("notes.go", "package notes\n");

    ProcessRun run = run("-n 1");

    run.assertExit(2);
    assertThat(run.err()).hasLineCount(1).contains("has the lab's function Make");
  }
}
