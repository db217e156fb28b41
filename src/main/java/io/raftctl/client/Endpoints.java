package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import io.raftctl.health.Controls;
import io.raftctl.security.ClientCredentials;
import io.raftctl.system.file.FileOwners;
import io.raftctl.system.terminal.UserShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Addresses of some nodes of one cluster, and the credentials for them. One node that answers is
/// enough to find the others.
///
/// @param all at least one, in the order in which they are tried
/// @param source the origin of the addresses, for messages: `-e`, `RAFTCTL_ENDPOINTS`, the name of
///   a file, `prompt` for the local cluster of a prompt, or `default`
/// @param slow the factor by which requests to a local cluster take longer if it was started with
///   `--slow`; else 1
/// @param directory the current directory if no source named an address; otherwise null
public record Endpoints(
    List<Address> all,
    String source,
    int slow,
    @Nullable Path directory,
    ClientCredentials credentials) {
  /// The file that a local cluster leaves in its directory while it runs.
  public static final String CLUSTER_FILE = "cluster.json";

  /// The environment variable that names the endpoints.
  public static final String VARIABLE = "RAFTCTL_ENDPOINTS";

  /// The address of a node with default settings.
  public static final Address DEFAULT = new Address("127.0.0.1", 8080);

  /// Passes the endpoints from the prompt of a local cluster to the commands that it runs. A shell
  /// cannot export a name with dots, so messages do not need to explain this variable.
  public static final String PROMPT_VARIABLE = "raftctl.prompt.endpoints";

  /// The same for [#slow].
  public static final String PROMPT_SLOW_VARIABLE = "raftctl.prompt.slow";

  private static final String OPTION_SOURCE = "-e";
  private static final String PROMPT_SOURCE = "prompt";
  private static final String DEFAULT_SOURCE = "default";

  /// The highest number of reasons that one message lists.
  private static final int NAMED_MAX = 5;

  public Endpoints {
    all = List.copyOf(all);
    if (all.isEmpty()) {
      throw new IllegalArgumentException("at least one endpoint is needed");
    }
  }

  /// Endpoints of a cluster at the usual speed, without credentials.
  public Endpoints(List<Address> all, String source) {
    this(all, source, 1, null, ClientCredentials.NONE);
  }

  public Endpoints with(ClientCredentials other) {
    return new Endpoints(all, source, slow, directory, other);
  }

  /// A client of one node of this cluster.
  public NodeClient node(Address address, Deadline deadline) {
    return new NodeClient(address, credentials, deadline);
  }

  /// The endpoints of the first source that has some: the option, the prompt, the environment, the
  /// local cluster in `directory` or above it, the default. An option without an endpoint is an
  /// error, because the default cluster is not the intended one. A blank variable counts as not
  /// set.
  ///
  /// @param option the values of all `-e`, as [#parse(List, String)] reads them; empty without the
  ///   option
  /// @throws IllegalArgumentException if the option or the variable is not a list of HOST:PORT
  /// @throws IOException if a cluster file cannot be read
  public static Endpoints find(List<String> option, Map<String, String> env, Path directory)
      throws IOException {
    if (!option.isEmpty()) {
      return parse(option, OPTION_SOURCE);
    }
    String prompt = env.get(PROMPT_VARIABLE);
    if (prompt != null) {
      int slow = Integer.parseInt(env.getOrDefault(PROMPT_SLOW_VARIABLE, "1"));
      return new Endpoints(
          parse(prompt, PROMPT_SOURCE).all(), PROMPT_SOURCE, slow, null, ClientCredentials.NONE);
    }
    String variable = env.get(VARIABLE);
    if (variable != null && !variable.isBlank()) {
      return parse(variable, VARIABLE);
    }
    for (Path at = directory.toAbsolutePath().normalize(); at != null; at = at.getParent()) {
      Endpoints found = ofClusterFile(at.resolve(CLUSTER_FILE), false);
      if (found != null) {
        return found;
      }
    }
    return new Endpoints(List.of(DEFAULT), DEFAULT_SOURCE, 1, directory, ClientCredentials.NONE);
  }

  /// The directory of the local cluster whose file named the endpoints; null for another source.
  public @Nullable Path localCluster() {
    return source.endsWith(CLUSTER_FILE) ? Path.of(source).getParent() : null;
  }

  /// The way in which the user controls these nodes.
  Controls controls() {
    if (source.equals(PROMPT_SOURCE)) {
      return Controls.PROMPT;
    }
    return localCluster() == null ? Controls.HOSTS : Controls.SHELL;
  }

  /// The problem, with a hint about the source of the endpoints if it has no hint of its own.
  public Problem helped(Problem problem) {
    return problem.orHint(
        switch (source) {
          case DEFAULT_SOURCE -> nameOne();
          case PROMPT_SOURCE -> "see 'status'";
          default -> "check the nodes with 'raftctl status', and the addresses in " + source;
        });
  }

  /// The problem of a command that needs one node of any kind, if none could answer it.
  ///
  /// @param reasons the problems of the endpoints whose requests have failed, without those that
  ///   are still silent; the last one determines the code
  Problem unanswered(List<Problem> reasons) {
    int silent = all.size() - reasons.size();
    List<String> messages =
        new ArrayList<>(reasons.stream().map(Problem::message).distinct().toList());
    if (silent > 0) {
      messages.add(silence(silent));
    }
    Problem last = reasons.isEmpty() ? Problem.unavailable("", "") : reasons.getLast();
    String message =
        messages.size() <= NAMED_MAX
            ? String.join(", ", messages)
            : "none of the %d addresses gave a valid answer; the last error: %s"
                .formatted(all.size(), last.message());
    // A node that runs and refuses this client explains more than one that is down.
    Problem cause =
        reasons.stream().filter(it -> it.code() == ErrorCode.DENIED).findFirst().orElse(last);
    return new Problem(cause.code(), message, cause.hint())
        .orHint(
            switch (source) {
              case DEFAULT_SOURCE -> nameOne();
              case PROMPT_SOURCE -> "'start all' starts the nodes that do not run";
              default -> "check that the nodes run, and that " + source + " has their addresses";
            });
  }

  /// @param silent the number of endpoints without any answer
  private String silence(int silent) {
    if (silent < all.size()) {
      return silent + " of " + all.size() + " nodes did not answer in time";
    }
    return silent == 1 ? all.getFirst() + " did not answer in time" : "no node answered in time";
  }

  /// The one local cluster that runs in `raftctl-data`; null if there are none or several, or if a
  /// source has named the endpoints.
  public @Nullable Endpoints inThisFolder() {
    List<Endpoints> running = new ArrayList<>();
    if (directory != null) {
      try (Stream<Path> clusters = Files.list(directory.resolve("raftctl-data"))) {
        for (Path cluster : clusters.toList()) {
          Endpoints found = ofClusterFile(cluster.resolve(CLUSTER_FILE), true);
          if (found != null) {
            running.add(found);
          }
        }
      } catch (IOException | ClusterException e) {
        // This user has started no local cluster here.
      }
    }
    return running.size() == 1 ? running.getFirst() : null;
  }

  /// The hint if no node runs at the default address. It names the local cluster of this folder.
  /// Without a terminal, commands never use that cluster by themselves: if the node at the default
  /// address is down, its clients must not go on with another cluster.
  private String nameOne() {
    Endpoints local = inThisFolder();
    if (local != null) {
      Path cluster = local.localCluster();
      return "to use the local cluster in this directory: "
          + (cluster != null && Files.exists(cluster.resolve("tls"))
              ? "cd " + cluster // Commands find its certificates there.
              : UserShell.setting(new TreeMap<>(Map.of(VARIABLE, local.toString()))));
    }
    return "start a node with 'raftctl node', or name one with -e HOST:PORT; 'raftctl local-cluster"
        + " ls' lists the addresses of local clusters";
  }

  /// The addresses as `-e` takes them.
  @Override
  public String toString() {
    return all.stream().map(Address::toString).collect(Collectors.joining(","));
  }

  /// As [#parse(List, String)] with one list.
  public static Endpoints parse(String list, String source) {
    return parse(List.of(list), source);
  }

  /// @param lists each holds HOST:PORT, or several as [#elements] splits them
  /// @throws IllegalArgumentException if an element is not HOST:PORT; the message names the source
  public static Endpoints parse(List<String> lists, String source) {
    List<Address> all = new ArrayList<>();
    for (String element : lists.stream().flatMap(list -> elements(list).stream()).toList()) {
      try {
        all.add(
            Address.parseEndpoint(element.startsWith(":") ? DEFAULT.host() + element : element));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(source + ": " + e.getMessage(), e);
      }
    }
    if (all.isEmpty()) {
      throw new IllegalArgumentException(
          source + " names no endpoint; leave it out, or give HOST:PORT, such as " + DEFAULT);
    }
    return new Endpoints(all, source);
  }

  /// The elements of a comma-separated list, without surrounding blanks. A comma at the end is
  /// ignored. A blank list has no elements.
  public static List<String> elements(String list) {
    String ended = list.strip().replaceFirst(",$", "");
    return ended.isBlank()
        ? List.of()
        : Arrays.stream(ended.split(",", -1)).map(String::strip).toList();
  }

  /// The endpoints in the file of a local cluster. Null if the file is missing, has no endpoints,
  /// or is a different file with the same name.
  ///
  /// @param running whether to leave out nodes that were stopped
  private static @Nullable Endpoints ofClusterFile(Path file, boolean running) throws IOException {
    JsonObject cluster = Files.isRegularFile(file) ? Json.object(Files.readAllBytes(file)) : null;
    List<JsonObject> nodes = cluster == null ? null : Json.objects(cluster, "nodes");
    if (cluster == null || nodes == null) {
      return null;
    }
    List<Address> all = new ArrayList<>();
    for (JsonObject node : nodes) {
      try {
        if (!running || node.isNumber("pid")) {
          all.add(Address.parseEndpoint(node.getString("address", "")));
        }
      } catch (IllegalArgumentException e) {
        throw new IOException(file + ": " + e.getMessage(), e);
      }
    }
    if (all.isEmpty()) {
      return null;
    }
    requireOwn(file);
    int slow = Math.max(1, cluster.getInt("slow", 1));
    return new Endpoints(all, file.toString(), slow, null, ClientCredentials.NONE);
  }

  /// Refuses the file of another user's cluster. It could direct keys and values to any address,
  /// and name any program or process.
  public static void requireOwn(Path clusterFile) throws IOException {
    Optional<String> owner = FileOwners.foreignOwner(clusterFile);
    if (owner.isPresent()) {
      throw ClusterException.local(
          "%s belongs to the user %s, so it is not trusted".formatted(clusterFile, owner.get()),
          "name the nodes with -e, run the command as that user, or use another directory");
    }
  }
}
