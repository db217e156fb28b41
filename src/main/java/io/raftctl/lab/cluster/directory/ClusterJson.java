package io.raftctl.lab.cluster.directory;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Address;
import io.raftctl.api.JsonData;
import io.raftctl.system.process.ProcessIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes `cluster.json`, by which other processes find the nodes. Fields may be added,
/// but never renamed.
///
/// ```
/// {"name": "demo", "cluster": "demo-3f9a…", "detached": false, "ephemeral": false,
///  "supervisor": 4711, "supervisorStarted": 1767225600000,
///  "supervisorBootStart": "62c0…/4810",
///  "electionTimeout": "300ms", "heartbeat": "75ms",
///  "founders": "1=127.0.0.1:7001,…",
///  "nodes": [{"id": "1", "address": "127.0.0.1:7001", "http": "127.0.0.1:8001",
///             "pid": 4712, "started": 1767225600100, "bootStart": "62c0…/4820",
///             "data": "/…/node-1", "log": "/…/node-1.log"}]}
/// ```
///
/// `supervisor` is null for a detached or stopped cluster, `pid` for a stopped node. The start
/// distinguishes a process from a later one with the same pid. It is there twice: in milliseconds
/// since 1970, and in the form of [ProcessIdentity#bootStart], which only Linux has. `founders` is
/// missing until the members change for the first time. `slow` is missing if the cluster runs at
/// the usual speed. `electionTimeout` and `heartbeat` are missing in a slow cluster, and if release
/// 0.1.0 has written the file. `paper` is missing if it is false, and the fields of `keeper` if
/// there is none.
public final class ClusterJson {
  /// The names of the fields for a [ProcessIdentity].
  private record ProcessFields(String pid, String started, String bootStart) {}

  private static final ProcessFields SUPERVISOR =
      new ProcessFields("supervisor", "supervisorStarted", "supervisorBootStart");
  private static final ProcessFields KEEPER =
      new ProcessFields("keeper", "keeperStarted", "keeperBootStart");
  private static final ProcessFields NODE = new ProcessFields("pid", "started", "bootStart");

  private ClusterJson() {}

  public static JsonObject toJson(ClusterDescription cluster) {
    JsonObject json = JsonData.of("name", cluster.name()).and("cluster", cluster.cluster());
    putProcess(json, SUPERVISOR, cluster.supervisor());
    if (cluster.keeper() != null) {
      putProcess(json, KEEPER, cluster.keeper());
    }
    json.put("detached", cluster.detached());
    json.put("ephemeral", cluster.ephemeral());
    if (cluster.slow() > 1) {
      json.put("slow", cluster.slow());
    }
    if (cluster.paper()) {
      json.put("paper", true);
    }
    if (cluster.times().known()) {
      json.put("electionTimeout", cluster.times().electionTimeout());
      json.put("heartbeat", cluster.times().heartbeat());
    }
    if (cluster.changed()) {
      json.put("founders", cluster.founders());
    }
    json.put("nodes", new JsonArray(cluster.nodes().stream().map(ClusterJson::toJson).toList()));
    return json;
  }

  static String write(ClusterDescription cluster) {
    return JsonWriter.indent("  ").string().value(toJson(cluster)).done() + "\n";
  }

  /// Reads the output of `write`.
  ///
  /// @param directory the directory that contains the file
  /// @throws IllegalArgumentException if the text has another form
  static ClusterDescription read(String text, Path directory) {
    try {
      JsonObject json = JsonParser.object().from(text);
      List<NodeDescription> nodes = new ArrayList<>();
      for (Object node : json.getArray("nodes", new JsonArray())) {
        nodes.add(readNode((JsonObject) node, new ClusterDirectory(directory)));
      }
      return new ClusterDescription(
          required(json, "name"),
          required(json, "cluster"),
          directory,
          process(json, SUPERVISOR),
          process(json, KEEPER),
          json.getBoolean("detached", false),
          json.getBoolean("ephemeral", false),
          Math.clamp(json.getInt("slow", 1), 1, ClusterDescription.SLOW_MAX),
          json.getBoolean("paper", false),
          new NodeTimes(json.getString("electionTimeout", ""), json.getString("heartbeat", "")),
          founders(json),
          nodes);
    } catch (JsonParserException | ClassCastException | StackOverflowError e) {
      throw new IllegalArgumentException("not a cluster's description", e);
    }
  }

  /// The directory in which the file was written; null if it names no node.
  ///
  /// @param text the output of `write`
  static @Nullable Path writtenIn(String text) {
    try {
      JsonArray nodes = JsonParser.object().from(text).getArray("nodes", new JsonArray());
      JsonObject first = nodes.isEmpty() ? new JsonObject() : nodes.getObject(0);
      return Path.of(first.getString("data", "")).getParent();
    } catch (JsonParserException e) {
      throw new IllegalArgumentException("not a cluster's description", e);
    }
  }

  private static JsonObject toJson(NodeDescription node) {
    JsonObject json =
        JsonData.of("id", node.id()).and("address", node.address()).and("http", node.http());
    putProcess(json, NODE, node.process());
    json.put("data", node.data().toString());
    json.put("log", node.log().toString());
    return json;
  }

  /// The files of a node are beside `cluster.json`, even if the directory was moved.
  private static NodeDescription readNode(JsonObject json, ClusterDirectory directory) {
    String id = required(json, "id");
    return new NodeDescription(
        id,
        address(required(json, "address")),
        address(required(json, "http")),
        process(json, NODE),
        directory.data(id),
        directory.log(id));
  }

  private static void putProcess(
      JsonObject json, ProcessFields fields, @Nullable ProcessIdentity process) {
    json.put(fields.pid, process == null ? null : process.pid());
    json.put(fields.started, process == null ? null : process.startedMillis());
    if (process != null && !process.bootStart().isEmpty()) {
      json.put(fields.bootStart, process.bootStart());
    }
  }

  private static @Nullable ProcessIdentity process(JsonObject json, ProcessFields fields) {
    return json.isNumber(fields.pid)
        ? new ProcessIdentity(
            json.getLong(fields.pid),
            json.getLong(fields.started),
            json.getString(fields.bootStart, ""))
        : null;
  }

  private static String founders(JsonObject json) {
    String founders = json.getString("founders", "");
    for (String founder : founders.isEmpty() ? new String[0] : founders.split(",", -1)) {
      address(founder.substring(founder.indexOf('=') + 1));
    }
    return founders;
  }

  private static String address(String text) {
    return Address.parseEndpoint(text).toString();
  }

  private static String required(JsonObject json, String field) {
    String value = json.getString(field);
    if (value == null) {
      throw new IllegalArgumentException("no field " + field);
    }
    return value;
  }
}
