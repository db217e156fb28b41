package io.raftctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster of processes on loopback that start with the flags of etcd: raftctl, or etcd 3.5.
/// Member `i` has the name `mI`, and its log is in `mI.log`. The first three are the founders.
public final class EtcdMembers implements AutoCloseable {
  public static final List<String> RAFTCTL = List.of(Launcher.PATH, "etcd");

  private static final int FOUNDERS = 3;

  private final Path folder;
  private final String scheme;
  private final List<Integer> ports = FreePorts.choose(3 * (FOUNDERS + 1));
  private final Map<Integer, Process> running = new TreeMap<>();

  private final Map<Integer, CuttableLink> links = new TreeMap<>();
  private boolean usesLinks;

  /// The program, the beginning of the name of each data directory, and further flags.
  public List<String> program = RAFTCTL;

  public String data = "data";
  public List<String> flags = List.of();

  /// Flags that replace those of this class.
  public List<String> lastFlags = List.of();

  public String javaOptions = Launcher.SHORT_LIVED;

  /// The flags of `etcdctl` for TLS.
  public List<String> clientFlags = List.of();

  public EtcdMembers(Path folder, String scheme) throws IOException {
    this.folder = folder;
    this.scheme = scheme;
  }

  public static List<String> etcd() {
    return List.of(Programs.of("etcd-3.5", "etcd").toString());
  }

  public String client(int member) {
    return "127.0.0.1:" + ports.get(3 * member - 3);
  }

  public String peer(int member) {
    return "127.0.0.1:" + ports.get(3 * member - 2);
  }

  public String metrics(int member) {
    return "127.0.0.1:" + ports.get(3 * member - 1);
  }

  public String url(String address) {
    return scheme + "://" + address;
  }

  /// The URLs of the founders for clients.
  public String endpoints() {
    return IntStream.rangeClosed(1, FOUNDERS)
        .mapToObj(i -> url(client(i)))
        .collect(Collectors.joining(","));
  }

  private List<String> identity(int member) {
    String all =
        IntStream.rangeClosed(1, Math.max(FOUNDERS, member))
            .mapToObj(i -> "m" + i + "=" + url(peer(i)))
            .collect(Collectors.joining(","));
    return List.of(
        "--name=m" + member,
        "--data-dir=" + data + member,
        "--initial-cluster=" + all,
        "--initial-advertise-peer-urls=" + url(peer(member)));
  }

  /// Starts a member, and returns at once.
  public void launch(int member) throws IOException {
    List<String> command = new ArrayList<>(program);
    // Etcd 3.5 lacks these two flags of 3.6.
    flags.stream()
        .filter(
            flag -> program.equals(RAFTCTL) || !flag.matches("--(feature-gates|watch-progress).*"))
        .forEach(command::add);
    command.addAll(identity(member));
    command.add("--initial-cluster-state=" + (member > FOUNDERS ? "existing" : "new"));
    command.add("--listen-peer-urls=" + url(listenAddress(member)));
    command.add("--listen-client-urls=" + url(client(member)));
    command.add("--advertise-client-urls=" + url(client(member)));
    command.add("--listen-metrics-urls=http://" + metrics(member));
    command.addAll(lastFlags);
    Order order = Order.of(folder, command.toArray(String[]::new)).with(Launcher.environment());
    running.put(
        member,
        order
            .with("RAFTCTL_JAVA_OPTS", javaOptions)
            .inOwnSession()
            .start(folder.resolve("m.out"), logFile(member)));
  }

  /// From their next start on, the founders get the messages of other members through links.
  public void useLinks() {
    usesLinks = true;
  }

  public CuttableLink link(int member) {
    return links.get(member);
  }

  /// A node that listens on one address would tell it to the others while its link is cut.
  private String listenAddress(int member) throws IOException {
    if (!usesLinks || member > FOUNDERS) {
      return peer(member);
    }
    int port = FreePorts.choose();
    links.put(member, new CuttableLink(peer(member), port));
    return "0.0.0.0:" + port;
  }

  /// Starts members, and returns once they serve.
  public void start(int... members) throws IOException {
    for (int member : members) {
      launch(member);
    }
    for (int member : members) {
      awaitLog(member, "ready to serve client requests");
    }
  }

  public void awaitLog(int member, String text) {
    Await.until(
        "member " + member + " logs: " + text,
        () -> {
          assertThat(running.get(member).isAlive()).as(log(member)).isTrue();
          return log(member).contains(text);
        });
  }

  private Path logFile(int member) {
    return folder.resolve("m" + member + ".log");
  }

  public String log(int member) throws IOException {
    return Files.readString(logFile(member));
  }

  public int awaitExit(int member) throws InterruptedException {
    return running.remove(member).waitFor();
  }

  public long pid(int member) {
    return running.get(member).pid();
  }

  public void signal(int member, String signal) throws Exception {
    NodeProcesses.signal(running.get(member).pid(), signal);
  }

  public void kill(int member) {
    running.remove(member).destroyForcibly().onExit().join();
    CuttableLink link = links.remove(member);
    if (link != null) {
      link.close();
    }
  }

  /// A command of the `etcdctl` of release 3.5.
  public Order ctlCommand(String endpoints, String arguments) {
    List<String> command = new ArrayList<>(List.of(Programs.of("etcd-3.5", "etcdctl").toString()));
    command.add("--endpoints=" + endpoints);
    command.addAll(clientFlags);
    command.addAll(List.of(arguments.split(" ")));
    return Order.of(folder, command.toArray(String[]::new));
  }

  public ProcessRun tryCtl(String endpoints, String arguments) throws Exception {
    return ctlCommand(endpoints, arguments).run();
  }

  /// The output of an `etcdctl` that must succeed.
  public String ctl(String endpoints, String arguments) throws Exception {
    ProcessRun run = tryCtl(endpoints, arguments);
    run.assertExit(0);
    return run.out();
  }

  public String ctl(String arguments) throws Exception {
    return ctl(endpoints(), arguments);
  }

  /// The founder that leads.
  public int leader() {
    int[] found = {0};
    Await.until(
        "a member leads",
        () -> {
          found[0] = found[0] % FOUNDERS + 1;
          return tryCtl(url(client(found[0])), "endpoint status").out().contains(", true, false, ");
        });
    return found[0];
  }

  /// Stops all members, restores a snapshot by `etcdutl` into new directories, and starts this
  /// program on them.
  public void moveTo(List<String> next, String snapshot) throws Exception {
    close();
    program = next;
    data = snapshot + "-";
    for (int member = 1; member <= FOUNDERS; member++) {
      String etcdutl = Programs.of("etcd-3.5", "etcdutl").toString();
      List<String> command = new ArrayList<>(List.of(etcdutl, "snapshot", "restore", snapshot));
      command.addAll(identity(member));
      Order.of(folder, command.toArray(String[]::new)).run().assertExit(0);
    }
    start(1, 2, 3);
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }
}
