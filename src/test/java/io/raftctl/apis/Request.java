package io.raftctl.apis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A request line of the table, whose variables have been replaced.
///
/// @param method a method of HTTP, or `grpc`
/// @param target the path with its query, or the full name of a method of gRPC
/// @param options the parts after ` | `
record Request(
    boolean isForOperators, String method, String target, String body, List<String> options) {
  private static final String OPERATORS = "operators ";

  static Request parse(String line) {
    List<String> parts = new ArrayList<>(List.of(line.split(" \\| ", -1)));
    String first = parts.removeFirst();
    boolean isForOperators = first.startsWith(OPERATORS);
    String[] words = first.substring(isForOperators ? OPERATORS.length() : 0).split(" ", 3);
    return new Request(isForOperators, words[0], words[1], words.length > 2 ? words[2] : "", parts);
  }

  boolean isGrpc() {
    return method.equals("grpc");
  }

  /// Whether keys and values are in base64.
  boolean isOfEtcd() {
    return target.matches("(/v3|etcdserverpb|v3|raftctl.v1.Relay).*");
  }

  /// The arguments of all options with this name.
  List<String> arguments(String option) {
    return options.stream()
        .filter(it -> it.startsWith(option + " "))
        .map(it -> it.substring(option.length() + 1))
        .toList();
  }

  Map<String, String> headers() {
    Map<String, String> headers = new TreeMap<>();
    for (String header : arguments("header")) {
      String[] parts = header.split(":", 2);
      headers.put(parts[0], parts[1].strip());
    }
    return headers;
  }

  /// The number of messages or lines after which the client stops reading.
  int partsMax() {
    return arguments("take").stream().mapToInt(Integer::parseInt).min().orElse(Integer.MAX_VALUE);
  }
}
