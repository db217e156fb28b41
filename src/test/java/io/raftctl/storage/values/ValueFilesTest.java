package io.raftctl.storage.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.storage.Disk;
import io.raftctl.storage.FileDisk;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Value files on a real disk.
class ValueFilesTest {
  private static final byte[] VALUE = "0123456789".repeat(10_000).getBytes(UTF_8);

  private final Path folder;
  private final FileDisk disk;
  private final ValueFiles files;
  private final ValuePlace place;

  ValueFilesTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    disk = FileDisk.open(folder);
    files = new ValueFiles(disk);
    place = new ValueWriter(files, 1, files::release).write(List.of(new byte[7], VALUE)).getLast();
  }

  @AfterEach
  void close() throws IOException {
    files.close();
    disk.close();
  }

  @Test
  void interruptedReadIsNoCorruptionAndHarmsNoOtherReader() throws IOException {
    assertThat(files.reader().read(place)).isEqualTo(VALUE);

    Thread.currentThread().interrupt();
    Throwable failure = Assertions.catchThrowable(() -> files.reader().read(place));
    assertThat(Thread.interrupted()).isTrue();

    assertThat(failure).isInstanceOf(InterruptedIOException.class);
    assertThat(files.reader().read(place)).isEqualTo(VALUE);
  }

  @Test
  void streamOfAValueWithACorruptEndNeverBegins() throws IOException {
    assertThat(files.reader().open(place)).hasBinaryContent(VALUE);
    try (Disk.File file = disk.open(ValueFiles.name(1))) {
      file.write(ByteBuffer.allocate(1), file.size() - 1);
    }

    assertThatThrownBy(() -> files.reader().open(place))
        .isInstanceOf(CorruptValueException.class)
        .hasMessageEndingWith("values-00000001, byte 7: the checksum of a value does not match");
  }

  @Test
  void repairCreatesAMissingFile() throws IOException {
    Files.delete(folder.resolve(ValueFiles.name(1)));
    assertThatThrownBy(() -> files.reader().read(place)).isInstanceOf(CorruptValueException.class);

    files.repair(place, VALUE);
    files.syncRepairs();

    assertThat(files.reader().read(place)).isEqualTo(VALUE);
  }

  @Test
  void fileThatIsReleasedDuringARoundStaysUntilTheNextOne() throws IOException {
    long round = files.beginRound();
    var _ = new ValueWriter(files, 1, files::release).write(List.of(VALUE));

    files.keepOnly(Set.of(), round);
    assertThat(files.unused()).containsExactly(1);
    assertThat(files.releasedBefore(round)).as("the files that may be cleaned").containsOnlyKeys(1);

    files.keepOnly(Set.of(), files.beginRound());
    files.removeUnused();
    assertThat(disk.list()).isEmpty();
  }

  @Test
  void joinedReadNamesTheCorruptValue() throws IOException {
    List<byte[]> values = List.of(new byte[] {1}, new byte[] {2, 2}, new byte[] {3});
    List<ValuePlace> places = new ValueWriter(files, 100, files::release).write(values);
    List<ValuePlace> wanted = List.of(places.get(2), places.get(0), places.get(1), places.get(2));
    ByteBuffer target = ByteBuffer.allocate(5);
    files.reader().read(wanted, target);
    assertThat(target.array()).containsExactly(3, 1, 2, 2, 3);

    try (Disk.File file = disk.open(ValueFiles.name(2))) {
      file.write(ByteBuffer.allocate(1), 2);
    }

    assertThatThrownBy(() -> files.reader().read(wanted, target.clear()))
        .isInstanceOf(CorruptValueException.class)
        .hasMessageEndingWith("values-00000002, byte 1: the checksum of a value does not match");
  }

  @Test
  void truncationKeepsTheLastNeededValue() throws IOException {
    ValuePlace first = new ValuePlace(1, 0, 7, ValuePlace.checksumOf(new byte[7]));

    files.keepOnlyStart(first, files.beginRound());
    files.removeUnused();

    assertThat(folder.resolve(ValueFiles.name(1))).hasSize(7);
    assertThat(files.has(first)).isTrue();
    assertThat(files.has(place)).isFalse();
  }
}
