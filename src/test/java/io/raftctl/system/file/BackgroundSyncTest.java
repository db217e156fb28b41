package io.raftctl.system.file;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The failure of a sync in the background must reach the writer.
class BackgroundSyncTest {
  private final BackgroundSync failing;

  BackgroundSyncTest(@TempDir Path folder) throws IOException {
    FileChannel file = LocalFiles.createPrivate(folder.resolve("file"));
    file.close();
    failing = new BackgroundSync(file);
  }

  @Test
  void nextSyncReportsTheFailure() throws IOException {
    failing.begin();

    assertThatThrownBy(failing::begin).isInstanceOf(ClosedChannelException.class);
  }

  @Test
  void failureIsReportedOnce() throws IOException {
    failing.begin();

    assertThatThrownBy(failing::await).isInstanceOf(ClosedChannelException.class);
    assertThatCode(failing::await).doesNotThrowAnyException();
  }
}
