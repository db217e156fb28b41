package io.raftctl.cli.etcd;

import io.raftctl.client.ClusterException;
import io.raftctl.client.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// The file of `--config-file`: YAML with the names of the flags, and with two sections for TLS.
final class ConfigFile {
  private static final int BYTES_MAX = 64 << 10;
  private static final String HINT = "correct the file";

  /// The sections for TLS, with the start of the names of their flags.
  private static final Map<String, String> SECTIONS =
      Map.of("client-transport-security", "", "peer-transport-security", "peer-");

  private final String name;
  private final Map<String, FlagValues.Setting> settings = new TreeMap<>();

  private ConfigFile(String name) {
    this.name = name;
  }

  /// The settings by the names of their flags. Their sources name their lines.
  static Map<String, FlagValues.Setting> read(Path directory, String name) throws ClusterException {
    ConfigFile file = new ConfigFile(name);
    Node root = file.parse(directory.resolve(name));
    for (NodeTuple setting : file.pairs(root)) {
      String key = file.text(setting.getKeyNode());
      String prefix = SECTIONS.get(key);
      if (prefix == null) {
        file.add(key, setting);
      } else {
        for (NodeTuple inner : file.pairs(setting.getValueNode())) {
          file.add(flag(prefix, file.text(inner.getKeyNode())), inner);
        }
      }
    }
    return file.settings;
  }

  private static String flag(String prefix, String key) {
    return key.startsWith("allowed-")
        ? (prefix.isEmpty() ? "client-" : prefix) + "cert-" + key
        : prefix + key;
  }

  private Node parse(Path file) throws ClusterException {
    byte[] bytes;
    try (InputStream input = Files.newInputStream(file)) {
      bytes = input.readNBytes(BYTES_MAX + 1);
    } catch (IOException e) {
      throw ClusterException.local(
          "cannot read " + name + ": " + FileErrors.reason(e), "correct --config-file");
    }
    if (bytes.length > BYTES_MAX) {
      throw ClusterException.usage(name + " is larger than 64 KiB", "name etcd's configuration");
    }
    try {
      return new Compose(LoadSettings.builder().build())
          .composeInputStream(new ByteArrayInputStream(bytes))
          .orElseThrow(() -> ClusterException.usage(name + " has no settings", HINT));
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
      throw ClusterException.usage("%s, line %d: %s".formatted(name, line, e.getProblem()), HINT);
    } catch (YamlEngineException | StackOverflowError e) {
      throw ClusterException.usage(
          name + " is not YAML in UTF-8 or UTF-16, or is nested too deeply", HINT);
    }
  }

  private List<NodeTuple> pairs(Node node) throws ClusterException {
    if (node instanceof MappingNode mapping) {
      return mapping.getValue();
    }
    if (node instanceof ScalarNode && text(node).isEmpty()) {
      return List.of();
    }
    throw ClusterException.usage(place(node) + ": expected lines of the form 'name: value'", HINT);
  }

  private void add(String flag, NodeTuple setting) throws ClusterException {
    Node value = setting.getValueNode();
    List<String> parts = new ArrayList<>();
    for (Node part : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
      parts.add(text(part));
    }
    String source = place(setting.getKeyNode()) + ": " + text(setting.getKeyNode());
    if (settings.put(flag, new FlagValues.Setting(source, String.join(",", parts))) != null) {
      throw ClusterException.usage(source + " is given twice", HINT);
    }
  }

  private String text(Node node) throws ClusterException {
    if (!(node instanceof ScalarNode scalar)) {
      throw ClusterException.usage(place(node) + ": expected a single value", HINT);
    }
    return scalar.isPlain() && scalar.getValue().matches("~|null") ? "" : scalar.getValue();
  }

  private String place(Node node) {
    return name + ", line " + node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }
}
