package io.raftctl.cli.store;

import static java.util.Comparator.naturalOrder;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.ConsistencyOption;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.submit.ExactReply;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.ReadReply;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `keys`: the keys with a common prefix.
public final class KeysCommand extends Subcommand {
  private final PositionalParamSpec prefix =
      syntax.parameter("0", "0..1", "PREFIX", "Print only keys that start with it (default: all).");
  private final ConsistencyOption consistency = new ConsistencyOption(syntax);
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Print the keys in order, one per line.

    A key with spaces or quotes is printed in quotes.

    Examples:
      raftctl keys user/
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String start = prefix.getValue();
    String command = CommandText.join(start == null ? List.of("keys") : List.of("keys", start));
    ClusterClient cluster = client.client(report.console());
    ReadReply read = cluster.read(command, consistency.value());
    String reply = read.reply();
    if (!read.ok()) { // Not every state machine program (`--exec`) supports `keys`.
      return report.negative(
          NegativeCode.NEGATIVE,
          "the state machine does not list keys: " + reply,
          "send a command that it knows with 'raftctl submit'");
    }
    List<Bytes> exact = ExactReply.isNeededFor(reply) ? exact(reply, cluster) : null;
    if (report.json()) {
      JsonObject json = new JsonObject();
      KeyText.addKeys(
          exact == null ? reply.lines().map(CommandText::unquote).map(Bytes::of) : exact.stream(),
          json);
      report.line(read.addPlace(json));
    } else if (exact == null) {
      reply.lines().forEach(report::line);
    } else {
      exact.forEach(key -> report.line(CommandText.quote(key)));
    }
    if (reply.isEmpty() && start != null && start.endsWith("*")) {
      String meant = ("raftctl keys " + start.replaceFirst("\\*+$", "")).strip();
      report.warn(
          WarningCode.AMBIGUOUS,
          "no key starts with '%s', which is taken as a prefix, not as a pattern; try '%s'"
              .formatted(start, report.console().wording().of(meant)));
    }
    return ExitCode.DONE;
  }

  /// The exact keys of a reply in which some may be altered, in the order of their bytes; null if
  /// the cluster has no store.
  ///
  /// Only the range from the first to the last of those keys is read again, because the list may be
  /// long. The text before U+FFFD is exact, and the next byte is no ASCII character. That gives the
  /// range.
  private @Nullable List<Bytes> exact(String reply, ClusterClient cluster) {
    List<Bytes> texts = new ArrayList<>();
    TreeSet<Bytes> starts = new TreeSet<>();
    for (String line : reply.lines().toList()) {
      String key = CommandText.unquote(line);
      if (ExactReply.isNeededFor(key)) {
        starts.add(Bytes.of(key.substring(0, key.indexOf(ExactReply.REPLACEMENT))));
      } else {
        texts.add(Bytes.of(key));
      }
    }
    Bytes first = starts.stream().map(start -> start.with(0x80)).min(naturalOrder()).orElseThrow();
    Bytes last = starts.stream().map(start -> start.with(0xff)).max(naturalOrder()).orElseThrow();
    KeyRange range = new KeyRange(first, KeyRange.prefix(last).end());
    List<Bytes> read = new StoreClient(cluster).keys(range, consistency.stale());
    if (read == null) {
      return null;
    }
    Bytes common = prefix.getValue() == null ? Bytes.EMPTY : Bytes.of(prefix.getValue());
    Stream<Bytes> others =
        read.stream().filter(key -> key.startsWith(common) && ExactReply.isNeededFor(key.text()));
    return Stream.concat(texts.stream(), others).sorted().toList();
  }
}
