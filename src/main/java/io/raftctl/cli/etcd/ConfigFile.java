package io.raftctl.cli.etcd;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// The file of `--config-file`: YAML with the names of the flags, and with a few sections. As in
/// etcd, names may have capitals, and the last of equal names counts.
final class ConfigFile {
  private static final int BYTES_MAX = 64 << 10;
  private static final String HINT = "correct the file";

  /// The sections, with the start of the names of their flags.
  private static final Map<String, String> SECTIONS =
      Map.of(
          "client-transport-security", "",
          "peer-transport-security", "peer-",
          "socket-options", "socket-",
          "discovery-config", "");

  /// The most mappings that `<<` merges into one another.
  private static final int MERGES_MAX = 8;

  private final String name;
  private final Map<String, FlagValues.Setting> settings = new TreeMap<>();

  private ConfigFile(String name) {
    this.name = name;
  }

  /// The settings by the names of their flags. Their sources name their lines.
  static Map<String, FlagValues.Setting> read(Path directory, String name) {
    ConfigFile file = new ConfigFile(name);
    Node root = file.parse(directory.resolve(name));
    for (NodeTuple setting : root == null ? List.<NodeTuple>of() : file.pairs(root, 0)) {
      String key = file.key(setting);
      String prefix = SECTIONS.get(key);
      if (prefix == null) {
        file.add(key, setting);
      } else {
        for (NodeTuple inner : file.pairs(setting.getValueNode(), 0)) {
          file.add(flag(prefix, file.key(inner)), inner);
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

  /// The first document; null if there is none.
  private @Nullable Node parse(Path file) {
    String text;
    try (InputStream input = Files.newInputStream(file)) {
      byte[] bytes = input.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw ClusterException.usage(name + " is larger than 64 KiB", "name etcd's configuration");
      }
      text = TextReader.text(bytes, name);
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "correct --config-file");
    }
    try {
      Iterator<Node> documents =
          new Compose(LoadSettings.builder().build()).composeAllFromString(text).iterator();
      return documents.hasNext() ? documents.next() : null;
    } catch (MarkedYamlEngineException e) {
      int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
      throw ClusterException.usage("%s, line %d: %s".formatted(name, line, e.getProblem()), HINT);
    } catch (YamlEngineException | StackOverflowError e) {
      throw ClusterException.usage(name + " is not YAML, or is nested too deeply", HINT);
    }
  }

  private List<NodeTuple> pairs(Node node, int merges) {
    if (node instanceof MappingNode mapping && merges <= MERGES_MAX) {
      List<NodeTuple> all = new ArrayList<>();
      for (NodeTuple pair : mapping.getValue()) {
        all.addAll(key(pair).equals("<<") ? pairs(pair.getValueNode(), merges + 1) : List.of(pair));
      }
      return List.copyOf(all);
    }
    if (node instanceof ScalarNode && text(node).isEmpty()) {
      return List.of();
    }
    throw ClusterException.usage(place(node) + ": expected lines of the form 'name: value'", HINT);
  }

  private void add(String flag, NodeTuple setting) {
    Node value = setting.getValueNode();
    List<String> parts = new ArrayList<>();
    for (Node part : value instanceof SequenceNode list ? list.getValue() : List.of(value)) {
      // The value of an unknown setting may have any form.
      parts.add(EtcdFlags.TABLE.containsKey(flag) ? text(part) : "");
    }
    String source = place(setting.getKeyNode()) + ": " + text(setting.getKeyNode());
    settings.put(flag, new FlagValues.Setting(source, String.join(",", parts)));
  }

  private String key(NodeTuple setting) {
    return text(setting.getKeyNode()).toLowerCase(Locale.ROOT);
  }

  private String text(Node node) {
    if (!(node instanceof ScalarNode scalar)) {
      throw ClusterException.usage(place(node) + ": expected a single value", HINT);
    }
    return scalar.isPlain() && scalar.getValue().matches("~|null|Null|NULL")
        ? ""
        : scalar.getValue();
  }

  private String place(Node node) {
    return name + ", line " + node.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }
}
