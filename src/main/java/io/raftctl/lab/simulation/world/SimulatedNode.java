package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.RequestId;
import io.raftctl.api.status.NodeReport;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.invariants.RecoveredCluster;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.node.Answer;
import io.raftctl.node.NodeLoop;
import io.raftctl.node.NodeRequest;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import io.raftctl.service.lifecycle.NodeDirectory;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.storage.LogOptions;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator.SplittableGenerator;
import org.jspecify.annotations.Nullable;

/// A machine of the simulated world. Its disk persists; the production node on it starts and
/// crashes.
public final class SimulatedNode {
  static final String CLUSTER = "simulated";
  private static final Caller CLIENT =
      SimulatedServices.caller(ClientApi.RAFTCTL, Duration.ofMillis(1500));

  private final NodeId id;
  private final World world;
  private final SplittableGenerator random;
  private final MachineClock clock;
  private SimulatedDisk disk;
  private final DiskTrouble trouble;
  private int memoryPermille;

  /// The tokens and users that the node keeps in a file of their own; null without that file.
  private @Nullable AccessTable accessCopy;

  private long incarnation;

  /// The newest version of the shared formats that the node records as a leader. With an old one,
  /// it leads like a node of 0.7.0 while a member is down, until its process ends.
  private int formats;

  private final DirectoryMistakes directory;

  private final SimulatedOptions options;
  private long process;
  private final MachineFailure failure;

  private Address address;

  /// The real length of a tick. The node's clock drifts by up to five percent.
  private final long tickMicros;

  /// Whether the disk may have lost the term and the vote, and the node does not vote again yet.
  private boolean forgot;

  /// Whether a value file has rotted on this disk.
  private boolean mayHaveCorruptValues;

  private @Nullable NodeRun run;

  /// The downtime since the last crash, as recorded in the history; null while the node runs.
  private @Nullable LongConsumer endDowntime;

  private long pausedUntilMicros;

  public SimulatedNode(NodeId id, World world, SplittableGenerator random) {
    this.id = id;
    this.world = world;
    this.random = random;
    this.clock = new MachineClock(world);
    this.address = world.firstAddress(id);
    this.directory = new DirectoryMistakes(this, world, id);
    this.options = new SimulatedOptions(this, world, id);
    this.disk = world.config().disks().empty(id, random);
    this.trouble = new DiskTrouble(id, world, disk);
    long drawn = NodeIncarnation.draw(random);
    this.process = drawn;
    boolean keepsBooks = world.config().core().keepsBooks();
    this.incarnation =
        keepsBooks ? world.injectedBug().incarnation(drawn) : NodeIncarnation.UNKNOWN;
    // One voter in 24 makes the log begin in old formats. No random number is drawn for this
    // choice. The first formats lack the marks that a program needs.
    boolean isOld = drawn % 24 == 0 && world.voters().contains(id);
    boolean isFirst = drawn % 48 == 0 && !world.config().core().appliesAsync();
    int old = isFirst ? FormatVersion.FIRST : FormatVersion.RELEASE_0_2;
    this.formats = isOld ? old : FormatVersion.NEWEST;
    this.tickMicros = NodeConfig.TICK_MICROS * (95 + random.nextInt(11)) / 100;
    boolean joins = world.config().has(FaultConfig.JOINS) && !world.voters().contains(id);
    this.failure = joins ? MachineFailure.ofJoiner(random) : MachineFailure.ABLE;
  }

  public AccessTable accessCopy() {
    return Objects.requireNonNullElse(accessCopy, AccessTable.EMPTY);
  }

  boolean hasAccessCopy() {
    return accessCopy != null;
  }

  void deleteAccessCopy() {
    accessCopy = null;
  }

  void saveAccess(AccessTable table) {
    accessCopy = table;
  }

  LogStore openLog(NodeDirectory opened) throws IOException {
    return opened.open(incarnation, logOptions(trouble::inBackground));
  }

  private LogOptions logOptions(Executor background) {
    return new LogOptions(world.config().core().segmentBytes(), background);
  }

  public long incarnation() {
    return incarnation;
  }

  public int formats() {
    return world.config().core().keepsBooks() ? formats : FormatVersion.PAPER;
  }

  World world() {
    return world;
  }

  /// The random numbers of this machine.
  SplittableGenerator random() {
    return random;
  }

  long tickMicros() {
    return tickMicros;
  }

  /// Whether this run of the node is the current one.
  public boolean isCurrent(NodeRun one) {
    return run == one;
  }

  public long pausedUntilMicros() {
    long stands = Math.max(pausedUntilMicros, clock.suspendedUntilMicros());
    return Math.max(stands, trouble.stallsUntilMicros());
  }

  public SimulatedDisk storage() {
    return disk;
  }

  int memoryPermille() {
    return memoryPermille;
  }

  public void useMemory(int permille) {
    memoryPermille = permille;
  }

  /// The current faults of the disk.
  public DiskTrouble disk() {
    return trouble;
  }

  /// The node has installed a leader's snapshot.
  void installed() {
    Objects.requireNonNull(run).snapshotInstalled();
  }

  /// The state of the node in one line.
  @Override
  public String toString() {
    Raft raft = raft();
    return raft == null
        ? id + " is down"
        : "%s is %s of term %d under %s, first %d, last %s, committed %d, applied %d, %s%s%s"
            .formatted(
                id,
                raft.role(),
                raft.term(),
                raft.leader(),
                raft.firstIndex(),
                raft.last(),
                raft.commitIndex(),
                appliedIndex(),
                raft.members(),
                raft.damage().any() ? ", " + raft.damage().text() : "",
                raft.awaitedTerms() == null ? "" : ", awaits the terms of " + raft.awaitedTerms());
  }

  /// The status with which the node answers now; null if it is down or paused.
  public @Nullable NodeReport report(SortedSet<String> cutLinks) {
    return run == null || pausedUntilMicros() > world.nowMicros()
        ? null
        : NodeStatus.of(run.loop, null).report(false, cutLinks, NodeReport.Details.NONE);
  }

  public NodeId id() {
    return id;
  }

  /// The core of the running node, or null.
  public @Nullable Raft raft() {
    return run == null ? null : run.loop.raft();
  }

  /// The last applied index of the running node, 0 if it is down.
  public long appliedIndex() {
    return run == null ? 0 : run.loop.applier().applied().index();
  }

  public boolean running() {
    return run != null;
  }

  public boolean leads() {
    return run != null && run.loop.raft().leads();
  }

  /// Whether the node runs and can contribute to a commit: other nodes rely on its acceptances, and
  /// its disk has room and does not hang.
  public boolean takesEntries() {
    Raft raft = raft();
    return raft != null
        && !lostDisk()
        && raft.awaitedTerms() == null
        && !raft.isShortOfRoom()
        && !diskHangs();
  }

  public boolean diskHangs() {
    return trouble.hangsForMicros() > 0;
  }

  public Address address() {
    return address;
  }

  /// Whether the machine has no permanent failure.
  public boolean canWork() {
    return failure == MachineFailure.ABLE;
  }

  public MachineFailure failure() {
    return failure;
  }

  /// The members by the log of this node; none if it is down.
  public Configuration members() {
    return run == null ? Configuration.EMPTY : run.loop.raft().members();
  }

  /// The address of a node, as far as this node knows it.
  public @Nullable Address addressOf(NodeId node) {
    if (node.equals(id)) {
      return address;
    }
    return run == null ? null : run.peering().known().members().get(node);
  }

  /// The running node, or null.
  public @Nullable NodeRun run() {
    return run;
  }

  /// Gives the machine another address and restarts its node.
  public void move() {
    crash();
    address = address.withPort(address.port() + 1);
    world.note(id, id + " has moved to " + address);
    start();
  }

  /// Starts the node from its disk. It may crash during the start.
  public void start() {
    if (run != null || failure == MachineFailure.NEVER_UP) {
      return;
    }
    directory.starts();
    try {
      NodeRun started = new NodeRun(this, random.split());
      run = started;
      directory.started();
      if (endDowntime != null) {
        endDowntime.accept(world.nowMicros());
        endDowntime = null;
      }
      world.events().starts(world.nowMicros(), id, started.loop, tickMicros);
      started.begin();
      world.note(id, id + " starts at term " + started.loop.raft().term());
    } catch (SimulatedDisk.SimulatedCrash e) {
      world.coverage().reach(Mark.CRASHED_IN_START);
      crash();
    } catch (StorageException e) {
      failed(e);
    } catch (IOException e) {
      failed(StorageException.failed(e));
    } catch (ClusterException refusal) {
      directory.refused(refusal);
    }
  }

  /// A disk error has ended the process, which restarts after a while.
  void failed(StorageException cause) {
    if (directory.isDeleted()) {
      world.note(id, id + " ends: " + cause.getMessage());
      stop();
      directory.empty();
      return;
    }
    if (!DiskTrouble.explains(cause)) {
      throw new Violation(
          "storage: node " + id + " refuses its own disk: " + cause.getMessage(), cause);
    }
    world.note(id, id + " ends: " + cause.getMessage());
    world.coverage().reach(Mark.DISK_FAILED);
    end(disk::kill);
    world.after(500_000, this::start);
  }

  /// Mostly a power loss, which may destroy any part of the unsynced data. Sometimes only the
  /// process dies.
  public void crash() {
    world.note(id, id + " crashes");
    if (random.nextInt(4) == 0) {
      world.coverage().reach(Mark.PROCESS_KILLED);
      end(disk::kill);
    } else {
      world.coverage().reach(Mark.POWER_FAILED);
      boolean ran = run != null;
      boolean spare = run != null && run.hasSpareSnapshot();
      EntryId checkpoint = run == null ? EntryId.NONE : run.newestSnapshot();
      end(disk::crash);
      if (world.isSettling()) {
        return;
      }
      DiskRot rot = new DiskRot(id, world, disk, random);
      forgot |= rot.hardState(ran);
      rot.entries();
      if (spare && world.config().disks().damagesSnapshots() && random.nextBoolean()) {
        rot.newestSnapshot();
      } else if (world.config().disks().damagesSnapshots()) {
        rot.allSnapshots();
      }
      if (checkpoint.index() > 0 && world.config().disks().damagesSnapshots()) {
        mayHaveCorruptValues |= rot.values(checkpoint);
      }
    }
  }

  /// @param diskEffect the effect on the disk
  private void end(Runnable diskEffect) {
    NodeRun ended = run;
    run = null;

    pausedUntilMicros = 0;
    clock.resume();
    trouble.nodeEnded();
    formats = FormatVersion.NEWEST;
    world.ended(id);
    diskEffect.run();
    if (ended != null) {
      endDowntime = world.history().beginFault("node " + id + " is down", world.nowMicros());
      ended.close();
    }
  }

  /// Ends the process, and leaves the disk as it is.
  public void stop() {
    end(disk::kill);
  }

  /// Sets the version that the node records as a leader in its next run.
  void limitFormats(int version) {
    formats = version;
  }

  /// Gives the stopped node another disk.
  void mount(SimulatedDisk other, long itsIncarnation) {
    deleteAccessCopy();
    options.forgetStored();
    disk = other;
    trouble.replaced(disk);
    incarnation = itsIncarnation;
    forgot = false;
  }

  public DirectoryMistakes directory() {
    return directory;
  }

  public SimulatedOptions options() {
    return options;
  }

  long nextProcess() {
    return ++process;
  }

  /// Crashes the node, and creates another cluster from its disk.
  public void recoverCluster() {
    NodeRun last = run;
    if (last == null || last.loop.raft().damage().any() || mayHaveCorruptValues) {
      return;
    }
    world.note(id, id + " is the only node left");
    end(disk::crash);
    SimulatedDisk empty = new SimulatedDisk("recovered", random.split());
    world.coverage().reach(Mark.RECOVERED);
    new RecoveredCluster(logOptions(Runnable::run)).check(disk, world.safety().disk(id), empty);
  }

  public void expectCorruptValues() {
    mayHaveCorruptValues = true;
  }

  boolean mayHaveCorruptValues() {
    return mayHaveCorruptValues;
  }

  public boolean lostDisk() {
    return !directory.isIntact();
  }

  /// The node has started with this hard state.
  void recovered(HardState hardState) {
    forgot = hardState.lost();
    if (forgot) {
      world.note(id, id + " has lost its term and vote");
    }
  }

  /// Called after each turn.
  void turned(NodeLoop loop) {
    Raft raft = loop.raft();
    if (forgot && raft.awaitedTerms() == null) {
      world.note(id, id + " takes part in votes again");
      forgot = false;
      world.coverage().reach(Mark.VOTE_LOST_AND_REGAINED);
    }

    trouble.turned(raft);
    directory.turned();
  }

  /// Whether this node knows its term, and would still know it after a crash.
  public boolean remembers() {
    return !forgot && !world.safety().disk(id).hardState().lost();
  }

  /// Ends all faults of the machine, except that a temporary hang of the disk lasts until its
  /// planned end.
  public void endFaults() {
    trouble.end();
    memoryPermille = 0;
    if (trouble.hangsForGood()) {
      crash();
    }
    clock.resume();
    pausedUntilMicros = 0;
    pauseChanged(0);
  }

  MachineClock clock() {
    return clock;
  }

  public void clockJumps(long micros) {
    world.note(id, "the clock of " + id + " jumps ahead by " + micros / 1000 + " ms");
    clock.jump(micros);
    if (run != null) {
      run.planWaking();
    }
  }

  /// Pauses the process for this time; messages wait.
  public void pause(long micros) {
    world.coverage().reach(Mark.NODE_PAUSED);
    world.note(id, id + " is paused for " + micros / 1000 + " ms");
    pauseUntil(world.nowMicros() + micros);
  }

  /// Pauses the process up to this time; a time in the past resumes it.
  public void pauseUntil(long micros) {
    pausedUntilMicros = micros;
    pauseChanged(pausedUntilMicros());
  }

  /// Whether the process is paused. This does not include a suspension of the machine.
  public boolean isPaused() {
    return pausedUntilMicros > world.nowMicros();
  }

  /// Suspends the machine for this time, with its clock.
  public void suspend(long micros) {
    world.coverage().reach(Mark.MACHINE_SUSPENDED);
    world.note(id, id + " is suspended for " + micros / 1000 + " ms");
    clock.suspend(micros);
    pauseChanged(pausedUntilMicros());
  }

  private void pauseChanged(long untilMicros) {
    if (run != null) {
      run.pauseChanged();
    }
    world.events().pauses(world.nowMicros(), id, untilMicros);
  }

  /// @param header null for a command that is not repeated
  public void submit(@Nullable RequestHeader header, byte[] command, Consumer<Answer> done) {
    take(done, alive -> alive.services().commands().submit(CLIENT, header, command, done));
  }

  /// Asks for the outcome of a request. The answer is [Answer.Known] unless the question fails.
  ///
  /// @param cancels whether a request that has not run is cancelled
  public void outcome(RequestId request, long since, boolean cancels, Consumer<Answer> done) {
    take(
        done,
        alive -> {
          var outcome = alive.services().commands().outcome(CLIENT, request, since, cancels);
          var _ =
              outcome
                  .<Answer>handle((known, no) -> no == null ? known : new Answer.Indeterminate(""))
                  .thenAccept(done);
        });
  }

  public void read(byte[] query, Consistency wanted, Consumer<Answer> done) {
    read(query, wanted, CLIENT.timeout(), done);
  }

  public void read(byte[] query, Consistency wanted, Duration limit, Consumer<Answer> done) {
    Caller client = CLIENT.withTimeout(limit);
    take(done, alive -> alive.services().commands().read(client, query, wanted, () -> {}, done));
  }

  /// Requests a change of members.
  public void change(Configuration members, MembershipChange change, Consumer<Answer> done) {
    NodeRequest request = new NodeRequest.ChangeMembers(members, change);
    take(done, alive -> alive.served.request(request, CLIENT.timeout(), done));
  }

  private void take(Consumer<Answer> done, Consumer<NodeRun> request) {
    if (run == null) {
      done.accept(new Answer.Unavailable("connection refused"));
      return;
    }
    try {
      request.accept(run);
    } catch (RequestException refusal) {
      done.accept(new Answer.Denied(refusal.message(), refusal.hint()));
    }
  }

  /// Requests a transfer of leadership, to `target` or to the best peer.
  public void transfer(@Nullable NodeId target) {
    if (run != null) {
      world.note(id, id + " is asked to hand over to " + (target == null ? "any node" : target));
      trouble.transferRequested();
      run.served.request(new NodeRequest.Transfer(target), CLIENT.timeout(), _ -> {});
    }
  }
}
