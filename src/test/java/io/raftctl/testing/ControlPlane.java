package io.raftctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import io.raftctl.security.TlsFiles;
import io.raftctl.security.TlsIdentity;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The control plane of Kubernetes on loopback, without a kubelet, with the certificates that
/// kubeadm makes.
public final class ControlPlane implements AutoCloseable {
  public static final String MAPS = "/api/v1/namespaces/default/configmaps";

  /// Kubernetes refuses to advertise loopback. This address is reserved for examples, and no
  /// program connects to it.
  private static final String ADVERTISED = "192.0.2.1";

  private static final Duration ANSWER_MAX = Duration.ofSeconds(70);

  private final Path folder;
  private final int port = FreePorts.choose();
  private final List<Process> running = new ArrayList<>();
  private final HttpClient http;

  /// The flags that kubeadm writes for etcd.
  public final List<String> etcdFlags;

  public ControlPlane(Path folder) throws Exception {
    this.folder = folder;
    Files.writeString(
        folder.resolve("kubeadm.yaml"),
        """
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: InitConfiguration
        localAPIEndpoint: {advertiseAddress: %s}
        nodeRegistration: {name: node, criSocket: "unix:///none"}
        ---
        apiVersion: kubeadm.k8s.io/v1beta4
        kind: ClusterConfiguration
        kubernetesVersion: 1.34.3
        certificatesDir: %s/pki
        apiServer: {certSANs: [127.0.0.1]}
        """
            .formatted(ADVERTISED, folder));
    order("kubeadm", "init phase certs all --config=kubeadm.yaml").run().assertExit(0);
    order("kubeadm", "init phase etcd local --config=kubeadm.yaml --dry-run")
        .with("KUBEADM_INIT_DRYRUN_DIR", folder.toString())
        .run()
        .assertExit(0);
    etcdFlags =
        Files.readAllLines(folder.resolve("etcd.yaml")).stream()
            .map(String::strip)
            .filter(line -> line.startsWith("- --"))
            .map(line -> line.substring(2))
            .toList();
    Files.writeString(folder.resolve("tokens.csv"), "secret,admin,1,system:masters\n");
    Files.writeString(
        folder.resolve("kubeconfig"),
        """
        clusters: [{name: c, cluster: {server: "https://127.0.0.1:%d", certificate-authority: pki/ca.crt}}]
        users: [{name: u, user: {token: secret}}]
        contexts: [{name: x, context: {cluster: c, user: u}}]
        current-context: x
        """
            .formatted(port));
    TlsIdentity trust =
        TlsIdentity.load(new TlsFiles(null, null, folder.resolve("pki/ca.crt")), _ -> {});
    http = HttpClient.newBuilder().sslContext(trust.context()).build();
  }

  /// Members with the flags of kubeadm and the heap of a host with 2 GB. They are not started yet.
  public EtcdMembers members() throws IOException {
    EtcdMembers members = new EtcdMembers(folder, "https");
    members.flags = etcdFlags;
    members.javaOptions = "-XX:MaxRAM=2g";
    members.clientFlags =
        List.of(
            "--cacert=pki/etcd/ca.crt",
            "--cert=pki/etcd/healthcheck-client.crt",
            "--key=pki/etcd/healthcheck-client.key",
            "--command-timeout=30s");
    return members;
  }

  private Order order(String program, String arguments) {
    String path = Programs.of("kubernetes", program).toString();
    return Order.of(
        folder,
        Stream.concat(Stream.of(path), Stream.of(arguments.split("\\s+"))).toArray(String[]::new));
  }

  private Process start(String program, String arguments) throws IOException {
    Process process =
        order(program, arguments)
            .start(folder.resolve("kube.out"), folder.resolve(program + ".log"));
    running.add(process);
    return process;
  }

  /// Starts the API server, and returns once it is ready and has filled its cache of ConfigMaps.
  /// `/readyz` does not wait for this cache, and until then a list with a selector gets status 429.
  public void startApiServer(String endpoints, String moreFlags) throws IOException {
    Process server =
        start(
            "kube-apiserver",
            """
            --bind-address=127.0.0.1 --secure-port=%d --advertise-address=%s
            --endpoint-reconciler-type=none --etcd-servers=%s --etcd-cafile=pki/etcd/ca.crt
            --etcd-certfile=pki/apiserver-etcd-client.crt
            --etcd-keyfile=pki/apiserver-etcd-client.key
            --tls-cert-file=pki/apiserver.crt --tls-private-key-file=pki/apiserver.key
            --service-account-key-file=pki/sa.pub --service-account-signing-key-file=pki/sa.key
            --service-account-issuer=https://kubernetes.default.svc --token-auth-file=tokens.csv
            --service-cluster-ip-range=10.96.0.0/12 %s
            """
                .formatted(port, ADVERTISED, endpoints, moreFlags));
    Await.until(
        "the API server is ready",
        Duration.ofMinutes(3),
        () -> {
          assertThat(server.isAlive()).as(() -> log()).isTrue();
          return send("GET", "/readyz", "").statusCode() == 200
              && send("GET", "/api/v1/namespaces/default", "").statusCode() == 200
              && send("GET", MAPS + "?labelSelector=none", "").statusCode() == 200;
        });
  }

  public void startControllers() throws IOException {
    start(
        "kube-controller-manager", "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false");
    start("kube-scheduler", "--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false");
  }

  /// The log of the API server.
  public String log() {
    try {
      return Files.readString(folder.resolve("kube-apiserver.log"));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  public HttpResponse<String> send(String method, String path, String json) throws Exception {
    return send(method, path, json, HttpResponse.BodyHandlers.ofString());
  }

  public <T> HttpResponse<T> send(
      String method, String path, String json, HttpResponse.BodyHandler<T> body) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
            .header("Authorization", "Bearer secret")
            .header("Content-Type", "application/json")
            .timeout(ANSWER_MAX)
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build(),
        body);
  }

  /// The answer to a request that must succeed.
  public JsonObject call(String method, String path, String json) throws Exception {
    HttpResponse<String> answer = send(method, path, json);
    assertThat(answer.statusCode())
        .as(() -> method + " " + path + ": " + answer.body())
        .isBetween(200, 202);
    return JsonParser.object().from(answer.body());
  }

  public static String configMap(String name, String value) {
    return "{\"metadata\":{\"name\":\"%s\"},\"data\":{\"value\":\"%s\"}}".formatted(name, value);
  }

  /// Ends all programs. They can be started again.
  public void stop() {
    running.forEach(process -> process.destroyForcibly().onExit().join());
    running.clear();
  }

  @Override
  public void close() {
    stop();
    http.shutdownNow();
  }
}
