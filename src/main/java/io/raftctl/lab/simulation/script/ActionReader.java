package io.raftctl.lab.simulation.script;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Times;
import io.raftctl.lab.Named;
import io.raftctl.lab.simulation.script.Action.DiskFault;
import io.raftctl.lab.simulation.script.Action.Request;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Parses the lines for actions that occur only in the recorded run of a seed; [Action#line] writes
/// them. The other actions have verbs that every scenario may use.
public final class ActionReader {
  /// The verbs, with their help and the form of their arguments.
  public enum Syntax {
    CLIENT(
        "client C.N put KEY|incr|get KEY linearizable|lease|stale|store KIND",
        "Send a request, and do not wait for the answer",
        "N\\.N (put W|incr|get W (linearizable|lease|stale)|store W)"),
    DISK(
        "disk NODE full BYTES [writing|receiving]|room|crash N|fail N|hang [TIME]",
        "Give a disk a fault, or room again",
        "W (full N( writing| receiving)?|room|(crash|fail) (?!0+$)N|hang( W)?)"),
    MEMORY("memory NODE PERCENT", "Set the part of the heap that is in use", "W N"),
    LOSE_DISK("lose-disk NODE", "Restart a node with an empty disk", "W"),
    COPY_DISK("copy-disk NODE", "Copy a disk for a later roll-back", "W"),
    ROLL_BACK("roll-back NODE", "Restart a node with the copy of its disk", "W"),
    REJOIN("rejoin NODE", "Restart a node with --rejoin", "W"),
    NEIGHBOUR(
        "neighbour NODE foreign|clone",
        "Give a node's address to a second cluster",
        "W (foreign|clone)"),
    HAND_OVER("hand-over NODE [NODE]", "Ask a leader to transfer the leadership", "W( W)?"),
    CHANGE(
        "change NODE [voters NODE…] [learners NODE…]",
        "Ask a leader to change the members",
        "W( (voters|learners)( W)*)?"),
    JOIN("join NODE", "Let a spare node ask to join", "W"),
    MOVE("move NODE", "Restart a node at another address", "W"),
    RESET("reset NODE", "Reset the connections of a node", "W"),
    SUSPEND("suspend NODE TIME", "Suspend a machine with its clock", "W W");

    private final String usage;
    private final String description;
    private final String form;

    /// @param form a regular expression in which `W` is a word and `N` a number
    Syntax(String usage, String description, String form) {
      this.usage = usage;
      this.description = description;
      // Line ends separate the words, because a key may contain blanks.
      this.form = form.replace(" ", "\n").replace("W", "[^\n]*").replace("N", "[0-9]{1,9}");
    }

    public String usage() {
      return usage;
    }

    public String description() {
      return description;
    }
  }

  /// The verbs that [#read] accepts.
  static final List<String> VERBS =
      Stream.of(Syntax.values()).map(it -> it.usage.split(" ", 2)[0]).toList();

  private ActionReader() {}

  /// @param words the words of a line; the first one is a verb of [Syntax]; nodes are given by id
  /// @throws IllegalArgumentException if they are invalid; the message is the usage
  public static Action read(List<String> words) {
    Syntax syntax = Syntax.values()[VERBS.indexOf(words.getFirst())];
    List<String> arguments = words.subList(1, words.size());
    String usage = "usage: " + syntax.usage;
    if (arguments.isEmpty() || !String.join("\n", arguments).matches(syntax.form)) {
      throw new IllegalArgumentException(usage);
    }
    try {
      return action(syntax, arguments);
    } catch (IllegalArgumentException | ClusterException e) { // An invalid id, time or kind.
      throw new IllegalArgumentException(usage, e);
    }
  }

  private static Action action(Syntax syntax, List<String> words) {
    String first = words.getFirst();
    String last = words.getLast();
    return switch (syntax) {
      case CLIENT -> {
        String[] numbers = first.split("\\.", -1);
        yield new Action.Ask(
            Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]), request(words));
      }
      case DISK -> new Action.Disk(new NodeId(first), diskFault(words));
      case MEMORY -> new Action.Memory(new NodeId(first), Integer.parseInt(last));
      case LOSE_DISK -> new Action.LoseDisk(new NodeId(first));
      case COPY_DISK -> new Action.CopyDisk(new NodeId(first));
      case ROLL_BACK -> new Action.RollBack(new NodeId(first));
      case REJOIN -> new Action.Rejoin(new NodeId(first));
      case NEIGHBOUR -> new Action.Neighbour(new NodeId(first), last.equals("clone"));
      case HAND_OVER ->
          new Action.HandOver(new NodeId(first), words.size() == 1 ? null : new NodeId(last));
      case CHANGE -> change(words);
      case JOIN -> new Action.Join(new NodeId(first));
      case MOVE -> new Action.Move(new NodeId(first));
      case RESET -> new Action.Reset(new NodeId(first));
      case SUSPEND -> new Action.Suspend(new NodeId(first), micros(last));
    };
  }

  private static Request request(List<String> words) {
    String last = words.getLast();
    return switch (words.get(1)) {
      case "put" -> new Request.Put(last);
      case "incr" -> new Request.Incr();
      case "get" ->
          new Request.Get(words.get(2), Consistency.valueOf(last.toUpperCase(Locale.ROOT)));
      default ->
          new Request.Store(
              Named.find(StoreRequest.values(), last).orElseThrow(IllegalArgumentException::new));
    };
  }

  private static DiskFault diskFault(List<String> words) {
    String last = words.getLast();
    return switch (words.get(1)) {
      case "full" ->
          words.size() == 3
              ? new DiskFault.Full(Long.parseLong(last))
              : new DiskFault.FullInSnapshot(
                  last.equals("receiving"), Long.parseLong(words.get(2)));
      case "room" -> new DiskFault.Room();
      case "crash" -> new DiskFault.Crash(Integer.parseInt(last));
      case "fail" -> new DiskFault.Fail(Integer.parseInt(last));
      default -> words.size() == 2 ? new DiskFault.HangForGood() : new DiskFault.Hang(micros(last));
    };
  }

  private static long micros(String time) {
    return Times.of(time).toNanos() / 1000;
  }

  private static Action change(List<String> words) {
    List<NodeId> voters = new ArrayList<>();
    List<NodeId> learners = new ArrayList<>();
    List<NodeId> current = voters;
    for (String word : words.subList(1, words.size())) {
      switch (word) {
        case "voters" -> current = voters;
        case "learners" -> current = learners;
        default -> current.add(new NodeId(word));
      }
    }
    return new Action.Change(new NodeId(words.getFirst()), voters, learners);
  }
}
