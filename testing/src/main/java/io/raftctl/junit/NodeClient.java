package io.raftctl.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Requests to a node (docs/use/http.md).
final class NodeClient {
  private static final int CONNECT_MILLIS = 1000;

  /// Longer than a node waits for others that do not answer.
  private static final int READ_MILLIS = 5000;

  private static final Pattern LEADER = Pattern.compile("\"leader\":\"([^\"]+)\"");

  private NodeClient() {}

  /// The id of the leader that a majority follows, or empty. The given node asks all others.
  static Optional<String> leader(URI node) {
    try {
      String cluster = exchange(node, "/v1/cluster", "");
      Matcher leader = LEADER.matcher(cluster.split("\"nodes\"", 2)[0]);
      return leader.find() ? Optional.of(leader.group(1)) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /// Makes a node send nothing to another one.
  static void block(URI node, String from, String to) {
    change(node, "/v1/block", "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(from, to));
  }

  /// Makes a node send to another one again.
  ///
  /// @return whether it still does not, because all links of the node are cut
  static boolean unblock(URI node, String from, String to) {
    String link = "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(from, to);
    return change(node, "/v1/unblock", link).contains("\"blocked\":true");
  }

  /// Restores all links that this node has cut.
  static void unblock(URI node) {
    change(node, "/v1/unblock", "{}");
  }

  private static String change(URI node, String path, String json) {
    try {
      String answer = exchange(node, path, json);
      assert answer.startsWith("{") : answer;
      return answer;
    } catch (IOException e) {
      throw new IllegalStateException("cannot change the links of " + node, e);
    }
  }

  /// @param json the body of a POST request; empty for GET
  private static String exchange(URI node, String path, String json) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) node.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(READ_MILLIS);
    if (!json.isEmpty()) {
      connection.setDoOutput(true);
      try (OutputStream body = connection.getOutputStream()) {
        body.write(json.getBytes(UTF_8));
      }
    }
    try (var answer = connection.getInputStream()) {
      return new String(answer.readAllBytes(), UTF_8);
    }
  }
}
