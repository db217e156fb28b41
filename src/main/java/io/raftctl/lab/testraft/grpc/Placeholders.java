package io.raftctl.lab.testraft.grpc;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.testraft.wire.Packet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Fills in the ids and addresses of a cluster, as one node sees it.
final class Placeholders {
  private static final String NAMES =
      "{id}, {index}, {listen}, {address}, {host}, {port}, {client-port}, {peers} and {nodes}";

  /// A name in braces, or the beginning of a list with a format. `${name}` belongs to a shell.
  private static final Pattern START =
      Pattern.compile("(?<!\\$)\\{(?:([a-z][a-z_-]*)}|(peers|nodes):)");

  private static final Pattern KNOWN =
      Pattern.compile("\\{(id|index|listen|address|host|port|client-port|peers|nodes)[:}]");
  private static final Pattern LIST_OF_WORDS = Pattern.compile("\\{(peers|nodes):.*\\| }");

  /// @param index counts from 0
  /// @param port for a peer, that of the link to it
  record Member(int index, int port, int clientPort) {}

  private final Member self;
  private final List<Member> all;
  private final Set<String> used = new TreeSet<>();
  private boolean hasOwnPort;

  Placeholders(Member self, List<Member> all) {
    this.self = self;
    this.all = all;
  }

  static boolean occurIn(String text) {
    return KNOWN.matcher(text).find();
  }

  /// Whether a text so far has had this placeholder.
  boolean hasUsed(String name) {
    return used.contains(name);
  }

  /// Whether a text so far has named the node's own port.
  boolean hasOwnPort() {
    return hasOwnPort;
  }

  /// An argument that is only a list with spaces becomes several arguments.
  List<String> fillArgument(String argument) {
    String filled = fill(argument);
    return LIST_OF_WORDS.matcher(argument).matches() ? List.of(filled.split(" ")) : List.of(filled);
  }

  /// @throws ClusterException if a placeholder is unknown or has no end
  String fill(String text) {
    return fill(text, self);
  }

  private String fill(String text, Member member) {
    StringBuilder filled = new StringBuilder();
    Matcher found = START.matcher(text);
    int at = 0;
    while (found.find(at)) {
      filled.append(text, at, found.start());
      if (found.group(1) != null) {
        at = found.end();
        filled.append(value(found.group(1), member));
      } else {
        at = closingBrace(text, found.end()) + 1;
        filled.append(list(found.group(2), text.substring(found.end(), at - 1)));
      }
    }
    return filled.append(text, at, text.length()).toString();
  }

  private static int closingBrace(String text, int from) {
    int depth = 1;
    for (int at = from; at < text.length(); at++) {
      if (text.charAt(at) == '{') {
        depth++;
      } else if (text.charAt(at) == '}' && --depth == 0) {
        return at;
      }
    }
    throw ClusterException.usage(
        "a list in '%s' has no closing brace".formatted(Packet.excerpt(text)),
        "write it like {peers:{id}={address}}");
  }

  private String value(String name, Member member) {
    used.add(name);
    hasOwnPort |= member.equals(self) && List.of("listen", "address", "port").contains(name);
    return switch (name) {
      case "id" -> String.valueOf(member.index + 1);
      case "index" -> String.valueOf(member.index);
      case "listen", "address" -> Ports.HOST + ":" + member.port;
      case "host" -> Ports.HOST;
      case "port" -> String.valueOf(member.port);
      case "client-port" -> String.valueOf(member.clientPort);
      case "peers", "nodes" -> list(name, "{address}");
      default ->
          throw ClusterException.usage(
              "there is no placeholder {" + name + "}", "the placeholders are " + NAMES);
    };
  }

  /// @param format the text for each member, and after a `|` the separator
  private String list(String name, String format) {
    used.add(name);
    int bar = format.lastIndexOf('|');
    String item = bar < 0 ? format : format.substring(0, bar);
    String separator = bar < 0 ? "," : format.substring(bar + 1).replace("\\n", "\n");
    return all.stream()
        .filter(member -> name.equals("nodes") || !member.equals(self))
        .map(member -> fill(item, member))
        .collect(Collectors.joining(separator));
  }
}
