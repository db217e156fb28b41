package io.raftctl.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.api.SingleRequest;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member of a cluster with Auth starts on an empty directory. It reaches its peers, but they do
/// not reach it, so it learns no users.
@Slow
class EmptyNodeAccessTest {
  private static final String SECRET = "PRIVATE";
  private static final Duration VALIDITY = Duration.ofDays(365);

  @TempDir private static Path folder;
  private static final SortedMap<NodeId, Address> members = new TreeMap<>();
  private static final List<NodeServer> nodes = new ArrayList<>();
  private static Address empty;

  @BeforeAll
  static void start() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create(folder);
    for (String client : List.of("root", "app")) {
      authority.issue(client, CertifiedName.ofClient(client, Set.of()), VALIDITY);
    }
    for (int port : FreePorts.choose(3)) {
      String id = String.valueOf(members.size() + 1);
      authority.issue(id, CertifiedName.ofNode(id, List.of("127.0.0.1")), VALIDITY);
      members.put(new NodeId(id), new Address("127.0.0.1", port));
    }
    for (NodeId id : members.keySet()) {
      nodes.add(start(id, members.get(id), "data" + id));
    }
    Await.until("all nodes serve", () -> nodes.stream().allMatch(node -> node.ready().isDone()));
    asRoot("/v3/auth/user/add", "{'name':'root','password':'pw'}");
    asRoot("/v3/auth/user/grant", "{'user':'root','role':'root'}");
    asRoot("/v3/auth/user/add", "{'name':'app','password':'pw'}");
    asRoot("/v3/auth/enable", "{}");
    nodes.removeLast().close();
    asRoot("/v3/kv/put", "{'key':'aw==','value':'UFJJVkFURQ=='}");
    nodes.add(start(members.lastKey(), new Address("127.0.0.1", 0), "empty"));
    empty = nodes.getLast().listening();
  }

  @AfterAll
  static void stop() {
    nodes.forEach(NodeServer::close);
  }

  private static NodeServer start(NodeId id, Address listen, String data) throws IOException {
    NodeSettings plain =
        TestSettings.plain(
            "test",
            id,
            listen,
            new Address("127.0.0.1", 0),
            members,
            List.of(),
            folder.resolve(data),
            Duration.ofMillis(600),
            Duration.ofMillis(60),
            true,
            false,
            64 << 20,
            null);
    return TestNodes.start(
        TestSettings.withTls(plain, new NodeTls(identity(id.value()), NodeTls.Mode.REQUIRE)),
        _ -> {});
  }

  private static TlsIdentity identity(String name) throws IOException {
    return TlsIdentity.load(
        new TlsFiles(
            folder.resolve(name + ".crt"), folder.resolve(name + ".key"), folder.resolve("ca.crt")),
        _ -> {});
  }

  private static void asRoot(String path, String json) throws IOException {
    assertThat(ask(members.firstEntry().getValue(), "root", path, json)).startsWith("200");
  }

  /// @param json with single quotes; empty for a GET
  /// @return the status and the body
  private static String ask(Address node, String client, String path, String json)
      throws IOException {
    ClientCredentials credentials = ClientCredentials.of(identity(client));
    byte[] body = json.replace('\'', '"').getBytes(UTF_8);
    HttpURLConnection request =
        json.isEmpty()
            ? SingleRequest.open(node.toString(), credentials, path)
            : SingleRequest.openPost(node.toString(), credentials, path, body.length);
    if (!json.isEmpty()) {
      request.getOutputStream().write(body);
    }
    try (InputStream answer = SingleRequest.answer(request)) {
      return request.getResponseCode() + " " + new String(answer.readAllBytes(), UTF_8);
    }
  }

  @Test
  void eventsShowTheNodeItselfButNoWritesOfItsPeers() throws IOException {
    String path = "/v1/events?follow=false";

    assertThat(ask(members.firstEntry().getValue(), "root", path, "")).contains(SECRET);
    assertThat(ask(empty, "app", path, "")).contains("\"role\"").doesNotContain(SECRET);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          /v1/keys                | ""
          /v1/keys?node=1         | ""
          /v1/usage               | ""
          /v1/snapshot?stale=true | ""
          /v1/read                | {'command':'get k','consistency':'stale'}
          /v3/maintenance/hash    | {}
          /v1/block               | {'node':'1'}
          """)
  void requestIsRefusedUntilTheNodeKnowsItsUsers(String path, String json) throws IOException {
    assertThat(ask(empty, "app", path, json)).startsWith("503");
  }

  @Test
  void statusIsOpen() throws IOException {
    assertThat(ask(empty, "app", "/v1/status", "")).startsWith("200");
  }
}
