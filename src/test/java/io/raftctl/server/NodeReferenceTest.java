package io.raftctl.server;

import static io.raftctl.docs.ReferencePage.row;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.raftctl.docs.ReferencePage;
import io.raftctl.security.ClientRole;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.etcd.ClientApiOptions;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.server.etcd.OneNode;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.server.http.Routes;
import io.raftctl.server.metrics.NodeMetrics;
import io.raftctl.server.routes.LivePage;
import io.raftctl.server.routes.Route;
import io.raftctl.service.AccessControl;
import io.raftctl.service.TestAccess;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.budget.Budget;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Generates the routes, calls and metrics of the reference from the tables of a node.
class NodeReferenceTest {
  @AutoClose private final OneNode one = new OneNode();
  private final AccessControl access = TestAccess.of(one.node, false);

  NodeReferenceTest() throws IOException {}

  @Test
  void pageListsAllRoutesAndCalls() throws Exception {
    LivePage page = new LivePage(_ -> "", null);
    RouteTable table =
        new RouteTable(one.served, EtcdSettings.DEFAULT, one.services, page, it -> it, null);
    List<RpcMethod<?, ?>> methods = new ArrayList<>();
    methods.addAll(this.<List<RpcMethod<?, ?>>>field(one.services, "ownMethods"));
    methods.addAll(this.<List<RpcMethod<?, ?>>>field(one.services, "etcdMethods"));
    Map<String, String> paths = field(one.services.gateway(access), "METHODS");

    new ReferencePage("../develop/routes.md")
        .table("route of the client port", rows(table.forClients(access)))
        .table("route of the operator port", rows(table.forOperators(access)))
        .table("call", methods.stream().map(method -> call(method, paths)).toList())
        .check();
  }

  private List<String> rows(Routes router) throws ReflectiveOperationException {
    List<Route> routes = new ArrayList<>(this.<Map<String, Route>>field(router, "exact").values());
    routes.addAll(this.<List<Route>>field(router, "prefixes"));
    return routes.stream()
        .filter(route -> !route.pattern().equals("* *") && !route.pattern().contains("/v3"))
        .sorted(
            Comparator.comparing((Route route) -> route.pattern().replaceFirst(".* ", ""))
                .thenComparing(Route::pattern))
        .map(route -> row(code(route.pattern()), role(route), code(route.parameters())))
        .toList();
  }

  private static String call(RpcMethod<?, ?> method, Map<String, String> paths) {
    List<String> own =
        paths.keySet().stream().filter(it -> paths.get(it).equals(method.name())).sorted().toList();
    return row(code(method.name()), role(method.role()), code(own));
  }

  private static String role(Route route) {
    return route.traits().contains(Route.Trait.WITHOUT_USER) ? "" : role(route.role());
  }

  @Test
  void pageListsAllMetrics() throws Exception {
    EtcdSettings usual = EtcdSettings.DEFAULT;
    EtcdSettings ofEtcd =
        new EtcdSettings(
            usual.clients(),
            usual.members(),
            usual.monitoring(),
            new MemberAttributes("name", List.of()),
            usual.operationsMax(),
            usual.requestBytesMax(),
            usual.quotaBytes(),
            usual.historyBytes(),
            usual.retention(),
            usual.progressInterval(),
            usual.loginLifetime(),
            usual.certificatesNameUsers(),
            usual.learnersMax(),
            ClientApiOptions.DEFAULT);
    List<String> own = metrics(usual);
    List<String> others = metrics(ofEtcd);
    others.removeAll(own);

    new ReferencePage("metrics.md")
        .table("metric | type", own)
        .table("metric of etcd", others)
        .check();
  }

  private List<String> metrics(EtcdSettings settings) throws Exception {
    NodeCertificates certificates = new NodeCertificates(TestServer.alone(Path.of("unused")));
    Connections connections =
        new Connections(new Budget(1 << 28), 10, one.io.group().next(), _ -> {});
    NodeMetrics metrics =
        new NodeMetrics(one.served, one.services, settings, certificates, connections);
    var _ = metrics.text(); // Registers them. The text leaves out metrics without a value.
    PrometheusRegistry registry = field(field(metrics, "registered"), "registry");
    return new ArrayList<>(registry.scrape().stream().map(NodeReferenceTest::metric).toList());
  }

  private static String metric(MetricSnapshot metric) {
    String name = metric.getMetadata().getPrometheusName();
    String help = metric.getMetadata().getHelp();
    return switch (metric) {
      case CounterSnapshot _ -> row(code(name + "_total"), "counter", help);
      case HistogramSnapshot _ -> row(code(name), "histogram", help);
      default -> row(code(name), "gauge", help);
    };
  }

  private static String role(ClientRole role) {
    return role == null ? "" : role.text();
  }

  private static String code(String text) {
    return "`" + text + "`";
  }

  private static String code(List<String> texts) {
    return texts == null || texts.isEmpty() ? "" : code(String.join("`, `", texts));
  }

  /// The product keeps its tables private.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private <T> T field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return (T) field.get(owner);
  }
}
