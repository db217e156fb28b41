package io.raftctl.cli.snapshot;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Table;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.raft.Snapshot;
import io.raftctl.server.etcd.file.EtcdSnapshot;
import io.raftctl.storage.DataDirectory;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.Restore;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.storage.snapshot.SnapshotFile;
import io.raftctl.storage.snapshot.SnapshotFormat;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.store.keyspace.KeyCensus;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.KeySpaceFormat;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `snapshot restore`, `verify` and `ls`: snapshots as files of this machine.
public final class SnapshotFiles {
  /// The advice for a damaged snapshot.
  public static final String DAMAGED_HINT = "use another copy, or save the cluster again";

  private final Report report;

  public SnapshotFiles(Report report) {
    this.report = report;
  }

  ExitCode verify(String name) throws IOException {
    try (BufferedInputStream input = open(name);
        EtcdSnapshot.Content ofEtcd = EtcdSnapshots.read(input, file(name), name)) {
      if (ofEtcd != null) {
        printIntact(ofEtcd, name);
        return ExitCode.DONE;
      }
      verify(new SnapshotReader(input, name));
      return ExitCode.DONE;
    } catch (SnapshotDamagedException e) {
      return report.negative(NegativeCode.DAMAGED, String.valueOf(e.getMessage()), DAMAGED_HINT);
    } catch (NoSuchFileException e) {
      return missing(name);
    }
  }

  private void verify(SnapshotReader reader) throws IOException {
    List<KeyCensus.Count> counts = new ArrayList<>();
    Snapshot snapshot =
        reader.sections((number, section) -> {
          if (number == SnapshotFormat.STATE && !reader.isCheckpoint()) {
            Optional.ofNullable(KeySpaceFormat.count(section)).ifPresent(counts::add);
          }
        });
    String text =
        "%s is intact: cluster %s, %s"
            .formatted(reader.name(), reader.header().cluster(), text(snapshot));
    if (counts.isEmpty()) {
      report.print(text, json(reader));
      return;
    }
    KeyCensus.Count count = counts.getFirst();
    report.print(
        text
            + "\nrevision %d, %d %s"
                .formatted(count.revision(), count.keys(), count.keys() == 1 ? "key" : "keys"),
        json(reader).and("revision", count.revision()).and("keys", count.keys()));
  }

  private void printIntact(EtcdSnapshot.Content found, String name) {
    KeySpace keys = found.keys();
    report.print(
        "%s is an intact snapshot of etcd: revision %d, %d keys, %d leases, Auth %s"
            .formatted(
                name,
                keys.revision(),
                keys.size(),
                keys.leases().size(),
                found.users().isEnabled() ? "on" : "off"),
        JsonData.of("file", name)
            .and("format", "etcd")
            .and("revision", keys.revision())
            .and("keys", keys.size())
            .and("leases", keys.leases().size())
            .and("auth", found.users().isEnabled())
            .and("intact", true));
  }

  ExitCode restore(String name, NewNode node) throws IOException {
    try (BufferedInputStream input = open(name);
        EtcdSnapshot.Content ofEtcd = EtcdSnapshots.read(input, file(name), name)) {
      if (ofEtcd == null && !name.equals("-")) {
        requireRestorable(name, node.cluster()); // Before the directory is touched.
      }
      Snapshot snapshot = ofEtcd == null ? node.createFrom(input, name) : node.createFrom(ofEtcd);
      printRestored(snapshot, name, node);
      return ExitCode.DONE;
    } catch (SnapshotDamagedException e) {
      return report.failed(String.valueOf(e.getMessage()), DAMAGED_HINT);
    } catch (NoSuchFileException e) {
      return missing(name);
    }
  }

  private void requireRestorable(String name, String cluster) throws IOException {
    try (InputStream input = open(name)) {
      Restore.requireOther(read(input, name).header(), cluster, name);
    }
  }

  /// Reads a whole snapshot, so that a damaged one is refused before anything is written.
  ///
  /// @param name of the file in messages
  /// @return its content if it is a snapshot of etcd, otherwise null
  /// @throws SnapshotDamagedException if it is damaged
  /// @throws StorageException if it is a directory
  public static EtcdSnapshot.@Nullable Content requireIntact(Path file, String name)
      throws IOException {
    try (BufferedInputStream input = open(file, name)) {
      EtcdSnapshot.Content ofEtcd = EtcdSnapshots.read(input, file, name);
      if (ofEtcd == null) {
        read(input, name);
      }
      return ofEtcd;
    }
  }

  private void printRestored(Snapshot snapshot, String name, NewNode node) throws IOException {
    RestoreNotes notes = node.notes();
    if (report.json()) {
      JsonObject json =
          JsonData.of("cluster", node.cluster())
              .and("id", node.id().value())
              .and("dataDir", node.directory().toAbsolutePath().normalize().toString())
              .and("index", snapshot.last().index());
      notes.addTo(json);
      report.line(json);
    } else {
      report.line(
          "restored %s: node %s of cluster %s begins after index %d"
              .formatted(name, node.id(), node.cluster(), snapshot.last().index()));
      notes.lines().forEach(report::line);
    }
  }

  /// The snapshots of a data directory, whether a node uses it or not.
  ExitCode list(String directory) throws IOException {
    Path path = report.console().directory().resolve(directory);
    if (!Files.isDirectory(path)) {
      return report.failed(
          "there is no directory " + directory, "give the data directory of a node");
    }
    Path member = Path.of(directory, DataDirectory.MEMBER);
    if (Files.isDirectory(path.resolve(DataDirectory.MEMBER))) {
      return report.failed(directory + " is the --data-dir of 'raftctl etcd'", "give " + member);
    }
    List<Path> files;
    try (Stream<Path> all = Files.list(path)) {
      files = all.filter(SnapshotFiles::isSnapshot).sorted().toList();
    }
    Table table = new Table("FILE", "INDEX", "TERM", "BYTES", "STATE");
    JsonArray array = new JsonArray();
    for (Path file : files) {
      String name = file.getFileName().toString();
      try (InputStream input = open(file, name)) {
        SnapshotReader found = read(input, name);
        Snapshot snapshot = found.snapshot();
        array.add(json(found));
        table.row(
            name, snapshot.last().index(), snapshot.last().term(), snapshot.bytes(), "intact");
      } catch (NoSuchFileException e) {
        // The node has deleted it meanwhile.
      } catch (SnapshotDamagedException e) {
        array.add(JsonData.of("file", name).and("bytes", Files.size(file)).and("intact", false));
        table.row(name, "-", "-", Files.size(file), "damaged");
      }
    }
    report.print(table, JsonData.of("snapshots", array));
    return ExitCode.DONE;
  }

  private static boolean isSnapshot(Path file) {
    return file.getFileName().toString().startsWith("snapshot-");
  }

  /// Null for standard input.
  private @Nullable Path file(String name) {
    return name.equals("-") ? null : report.console().directory().resolve(name);
  }

  private BufferedInputStream open(String name) throws IOException {
    Path file = file(name);
    return file == null ? new BufferedInputStream(report.console().in()) : open(file, name);
  }

  /// Opens a snapshot. A checkpoint gets its values from the data directory that it is in.
  public static BufferedInputStream open(Path file, String name) throws IOException {
    if (Files.isDirectory(file)) {
      throw new StorageException(name + " is a directory", "give a snapshot file");
    }
    Path directory = file.toAbsolutePath().getParent();
    String fileName = String.valueOf(file.getFileName());
    boolean mayBeCheckpoint =
        directory != null && fileName.startsWith("snapshot-") && Files.isRegularFile(file);
    return new BufferedInputStream(
        mayBeCheckpoint
            ? SnapshotFile.open(
                FileDisk.openForReading(Objects.requireNonNull(directory)), fileName)
            : Files.newInputStream(file));
  }

  private ExitCode missing(String name) {
    return report.failed("there is no file " + name, "save one: raftctl snapshot save " + name);
  }

  /// Reads a snapshot to its end.
  private static SnapshotReader read(InputStream input, String name) throws IOException {
    SnapshotReader reader = new SnapshotReader(input, name);
    reader.verify();
    return reader;
  }

  static String text(Snapshot snapshot) {
    return "index %d, term %d, %d bytes"
        .formatted(snapshot.last().index(), snapshot.last().term(), snapshot.bytes());
  }

  static JsonData json(String name, Snapshot snapshot) {
    return JsonData.of("file", name)
        .and("index", snapshot.last().index())
        .and("term", snapshot.last().term())
        .and("bytes", snapshot.bytes());
  }

  private static JsonData json(SnapshotReader intact) {
    return json(intact.name(), intact.snapshot())
        .and("cluster", intact.header().cluster())
        .and("intact", true);
  }
}
