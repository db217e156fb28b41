package io.raftctl.lab.simulation.world;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.node.CommandEnvelope;
import io.raftctl.node.events.EntryText;
import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.store.ReadableText;
import io.raftctl.store.request.RequestFormat;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The content of an entry in a few characters, for a student: `x=1`, `'incr n'`, `no-op`.
public final class EntryLabel {
  private EntryLabel() {}

  /// @param entry null if its content is unknown
  public static String of(@Nullable Entry entry) {
    if (entry == null) {
      return "?";
    }
    return switch (entry.shownKind()) {
      case NO_OP -> "no-op";
      case CONFIGURATION -> voters(ConfigurationFormat.decode(entry.data()));
      case COMMAND -> command(CommandEnvelope.decode(entry.data()).machineCommand());
    };
  }

  private static String voters(Configuration members) {
    return "voters "
        + (members.joint() ? ids(members.outgoing()) + "+" : "")
        + ids(members.voters());
  }

  static String ids(SortedSet<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(","));
  }

  private static String command(byte @Nullable [] command) {
    if (command == null) {
      return "cancellation";
    }
    String text =
        EntryText.shortened(
            RequestFormat.isRequest(command)
                ? ReadableText.command(command)
                : new String(command, UTF_8));
    String[] words = text.split(" ", 3);
    return words.length == 3 && words[0].equals("put") ? words[1] + "=" + words[2] : text;
  }
}
