package io.raftctl.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Snapshot;
import io.raftctl.storage.Disk;
import io.raftctl.storage.FileDisk;
import io.raftctl.storage.PassingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A snapshot that is long enough to be synced while it arrives.
class IncomingSnapshotTest {
  private static final int BYTES = 17 << 20;

  private boolean hasFailedInBackground;
  private long writtenBytes;

  @Test
  void bytesAreWrittenAgainIfTheirSyncFailsInTheBackground(@TempDir Path folder)
      throws IOException {
    try (FileDisk disk = FileDisk.open(folder)) {
      Snapshot snapshot = new Snapshot(new EntryId(1, 1), BYTES, 0);
      IncomingSnapshot incoming = IncomingSnapshot.create(new FailingDisk(disk), snapshot);
      assertThat(incoming.take(1, 0, ByteBuffer.allocate(BYTES))).isEqualTo(BYTES);

      assertThatThrownBy(incoming::sync).hasMessage("Input/output error");
      assertThat(incoming.isReadable()).isFalse();
      incoming.sync();
      incoming.close();

      assertThat(writtenBytes).isEqualTo(2L * BYTES);
    }
  }

  private final class FailingDisk extends PassingDisk {
    FailingDisk(Disk real) {
      super(real);
    }

    @Override
    public File create(String name) throws IOException {
      return new PassingFile(super.create(name)) {
        @Override
        public void write(ByteBuffer source, long position) throws IOException {
          writtenBytes += source.remaining();
          super.write(source, position);
        }

        @Override
        public void beginSync() {
          hasFailedInBackground = true;
        }

        @Override
        public void sync() throws IOException {
          if (hasFailedInBackground) {
            hasFailedInBackground = false;
            throw new IOException("Input/output error");
          }
        }
      };
    }
  }
}
