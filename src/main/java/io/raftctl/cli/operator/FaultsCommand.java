package io.raftctl.cli.operator;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.Times;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.NodeSelector;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `block` and `unblock`: cut links between nodes, and restore them.
public final class FaultsCommand extends Subcommand {
  private static final String BLOCK_HELP =
      """
      Cut off nodes from the others, or cut one direction of a link.

      A blocked node still answers status and unblock. A restart unblocks it.
      Exit code 5: the node runs without --faults.

      Examples:
        raftctl block leader
        raftctl block follower --for 5s
        raftctl block --from 1 --to 2
        raftctl block --from leader --to all
      """;
  private static final String UNBLOCK_HELP =
      """
      Reconnect blocked nodes, or one direction of a link.

      Examples:
        raftctl unblock 2
        raftctl unblock --all
        raftctl unblock --from 1 --to 2
      """;

  private final boolean block;
  private final String verb;
  private final PositionalParamSpec nodes =
      syntax.parameter("0..*", "0..*", "NODE", "An id, leader, follower or all.");
  private final OptionSpec from = syntax.option("--from", "A", "The sending node of a link.");
  private final OptionSpec to = syntax.option("--to", "B", "The receiving node of a link.");
  private final @Nullable OptionSpec all;
  private final @Nullable OptionSpec lasts;
  private final ClientOptions client;

  /// @param block true for `block`, false for `unblock`
  public FaultsCommand(boolean block) {
    this.block = block;
    this.verb = block ? "block" : "unblock";
    this.all = block ? null : syntax.flag("--all", "All nodes.");
    this.lasts = block ? Durations.ofFault(syntax) : null;
    this.client = new ClientOptions(syntax);
  }

  @Override
  protected String help() {
    return block ? BLOCK_HELP : UNBLOCK_HELP;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    boolean isForAll = all != null && Options.isSet(all);
    List<String> words = isForAll ? List.of(NodeSelector.ALL) : Options.all(nodes);
    String sender = from.getValue();
    String receiver = to.getValue();
    boolean link = sender != null || receiver != null;
    boolean twice = isForAll && !Options.all(nodes).isEmpty();
    if (link == !words.isEmpty() || (sender == null) != (receiver == null) || twice) {
      String takes = block ? "nodes" : "nodes or --all";
      throw ClusterException.usage(
          verb + " needs either " + takes + ", or both --from and --to", "");
    }
    AdminClient cluster = client.admin(report.console());
    NodeSelector selector = NodeSelector.of(cluster.status());
    Duration time = lasts == null ? null : lasts.getValue();
    Map<String, Supplier<BlockedLinks>> changes = new LinkedHashMap<>();
    if (sender == null || receiver == null) {
      for (String id : selector.select(words)) {
        changes.put(id, () -> cluster.setLinks(id, block, time));
      }
      return make(changes, time, report);
    }
    for (String one : selector.select(List.of(sender))) {
      for (String other : selector.select(List.of(receiver))) {
        if (!one.equals(other)) {
          changes.put(one + ">" + other, () -> cluster.setLink(one, other, block, time));
        }
      }
    }
    return changes.isEmpty()
        ? report.misused("--from and --to name the same node", "a link needs two nodes")
        : make(changes, time, report);
  }

  /// A failure does not stop the later changes. All failures are reported at the end, as one error.
  private ExitCode make(
      Map<String, Supplier<BlockedLinks>> changes, @Nullable Duration time, Report report) {
    JsonArray done = new JsonArray();
    List<Problem> problems = new ArrayList<>();
    for (Map.Entry<String, Supplier<BlockedLinks>> change : changes.entrySet()) {
      String name = change.getKey();
      try {
        done.add(json(name, change.getValue().get()));
        if (!report.json()) {
          report.line(name + " " + verb + "ed" + (time == null ? "" : " for " + Times.text(time)));
        }
      } catch (ClusterException e) {
        String did = e.is(ErrorCode.INDETERMINATE) ? "may have " + verb + "ed" : "did not " + verb;
        problems.add(e.after(did + " " + name + ": ").problem());
      }
    }
    if (report.json() && !done.isEmpty()) {
      report.line(JsonData.of("nodes", done));
    }
    return problems.isEmpty() ? ExitCode.DONE : report.fail(together(problems));
  }

  /// The code is that of the first failure, unless the outcome of any change is unknown.
  private static Problem together(List<Problem> problems) {
    boolean unknown = problems.stream().anyMatch(it -> it.code() == ErrorCode.INDETERMINATE);
    return new Problem(
        unknown ? ErrorCode.INDETERMINATE : problems.getFirst().code(),
        joined(problems.stream().map(Problem::message)),
        joined(problems.stream().map(Problem::hint)));
  }

  private static String joined(Stream<String> texts) {
    return texts.filter(text -> !text.isEmpty()).distinct().collect(Collectors.joining("; "));
  }

  private static JsonObject json(String name, BlockedLinks faults) {
    return JsonData.of("id", name)
        .and("blocked", faults.blocked())
        .and("blockedLinks", faults.blockedLinks());
  }
}
