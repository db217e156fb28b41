package io.raftctl.cli.snapshot;

import io.raftctl.api.ExitCode;
import io.raftctl.api.file.FileReplacement;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.AdminClient.SnapshotStream;
import io.raftctl.client.InterruptibleRead;
import io.raftctl.client.SpooledInput;
import io.raftctl.raft.Snapshot;
import io.raftctl.storage.snapshot.SnapshotReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// `snapshot save`: saves the state of a running cluster, and checks it on arrival.
final class SnapshotSave {
  private final AdminClient cluster;
  private final boolean isForEtcd;
  private final Report report;

  /// @param isForEtcd whether the snapshot is saved in the format of etcd
  SnapshotSave(AdminClient cluster, boolean isForEtcd, Report report) {
    this.cluster = cluster;
    this.isForEtcd = isForEtcd;
    this.report = report;
  }

  ExitCode save(String name, boolean mayBeStale) throws IOException {
    Path file = report.console().directory().resolve(name);
    if (!name.equals("-") && Files.exists(file) && !Files.isRegularFile(file)) {
      return report.failed( // A rename would replace a device or a pipe with a file.
          name + " is not a regular file", "name a file, or - for standard output");
    }
    try (SnapshotStream stream = mayBeStale ? cluster.staleSnapshot() : cluster.snapshot()) {
      return name.equals("-") ? toOutput(stream) : toFile(stream, name, file);
    }
  }

  /// Bytes that were written cannot be taken back. If the connection to the node fails, the end of
  /// the snapshot is missing and the exit code is not 0.
  private ExitCode toOutput(SnapshotStream stream) {
    try (var spooled = new SnapshotStream(stream.endpoint(), SpooledInput.of(stream.bytes()))) {
      Snapshot _ =
          copy(
              spooled, new Output(report.console()), Path.of(System.getProperty("java.io.tmpdir")));
      return ExitCode.DONE;
    } catch (IOException e) {
      return broken(stream, e);
    }
  }

  /// An earlier file stays until the snapshot is complete, intact and synced.
  private ExitCode toFile(SnapshotStream stream, String name, Path file) {
    Snapshot snapshot;
    try (FileReplacement replacement = FileReplacement.of(file)) {
      snapshot = copy(stream, replacement.content(), file.toAbsolutePath().resolveSibling("."));
      replacement.finishDurably();
    } catch (FileSystemException e) {
      return refused(why(e));
    } catch (IOException e) {
      return broken(stream, e);
    }
    report.print(
        "saved " + name + ": " + SnapshotFiles.text(snapshot), SnapshotFiles.json(name, snapshot));
    return ExitCode.DONE;
  }

  private ExitCode broken(SnapshotStream stream, IOException e) {
    // An interrupt can cause other errors, so the message names the interrupt.
    boolean interrupted = Thread.currentThread().isInterrupted();
    // The reader reports each failure of its source as damage, with the failure as the cause.
    IOException cause = e.getCause() instanceof RefusedException refusal ? refusal : e;
    return cause instanceof RefusedException && !interrupted
        ? refused(String.valueOf(cause.getMessage()))
        : report.failed(
            "the snapshot from %s broke off: %s"
                .formatted(stream.endpoint(), interrupted ? "interrupted" : e.getMessage()),
            "no complete snapshot was saved; try again");
  }

  private ExitCode refused(String why) {
    return report.failed(
        "the snapshot was not saved: " + why, "correct this, or choose another file");
  }

  private static String why(FileSystemException e) {
    return switch (e) {
      case NoSuchFileException _ -> "there is no directory " + Path.of(e.getFile()).getParent();
      case AccessDeniedException _ -> Path.of(e.getFile()).getParent() + ": permission denied";
      default -> String.valueOf(e.getMessage());
    };
  }

  /// @param scratch a directory for a temporary file
  private Snapshot copy(SnapshotStream stream, OutputStream target, Path scratch)
      throws IOException {
    return InterruptibleRead.run(() -> {
      InputStream source = isForEtcd ? stream.bytes() : new Copying(stream.bytes(), target);
      SnapshotReader reader = new SnapshotReader(source, "the stream");
      Snapshot snapshot =
          isForEtcd ? EtcdSnapshots.convert(reader, target, scratch) : reader.verify();
      target.flush();
      return snapshot;
    });
  }

  /// Standard output, with an exception for each failure. The stream of the console hides them.
  private static final class Output extends OutputStream {
    private final Console console;

    Output(Console console) {
      this.console = console;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      console.out().write(bytes, from, count);
      if (console.isClosed()) {
        throw new IOException("standard output was closed early, or its disk is full");
      }
    }
  }

  /// The output cannot be written.
  private static final class RefusedException extends IOException {
    RefusedException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /// Copies all bytes that are read from it to `target`.
  private static final class Copying extends FilterInputStream {
    private final OutputStream target;

    Copying(InputStream source, OutputStream target) {
      super(source);
      this.target = target;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = super.read(bytes, from, length);
      try {
        if (count > 0) {
          target.write(bytes, from, count);
        }
      } catch (IOException e) {
        throw new RefusedException(e);
      }
      return count;
    }
  }
}
