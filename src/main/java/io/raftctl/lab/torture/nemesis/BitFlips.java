package io.raftctl.lab.torture.nemesis;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Flips bits in the log and the snapshots of a stopped node.
///
/// It changes only the data in the first half of each file. A segment of the log has free space
/// after its records, and copies of all headers at its end. A node restores a header from its copy,
/// but does not start if both are damaged.
final class BitFlips {
  private static final Pattern DATA_FILES = Pattern.compile("(log|snapshot)-[0-9]+");
  private static final int SECTOR = 512;

  private BitFlips() {}

  /// @return the number of flipped bits; 0 if the files have no data
  static int flip(Path directory, int flips, Random random) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files =
          all.filter(it -> DATA_FILES.matcher(it.getFileName().toString()).matches())
              .sorted()
              .toList();
    }
    int flipped = 0;
    for (int i = 0; i < flips && !files.isEmpty(); i++) {
      try (RandomAccessFile file =
          new RandomAccessFile(files.get(random.nextInt(files.size())).toFile(), "rw")) {
        long end = dataEnd(file);
        if (end > 0) {
          long at = random.nextLong(end);
          file.seek(at);
          int before = file.read();
          file.seek(at);
          file.write(before ^ 1 << random.nextInt(8));
          flipped++;
        }
      }
    }
    return flipped;
  }

  /// The first sector of zeros, or the middle of the file if there is none before it.
  private static long dataEnd(RandomAccessFile file) throws IOException {
    byte[] zeros = new byte[SECTOR];
    byte[] sector = new byte[SECTOR];
    long middle = file.length() / 2;
    file.seek(0);
    for (long at = 0; at < middle; at += SECTOR) {
      int length = file.read(sector);
      if (Arrays.equals(sector, 0, length, zeros, 0, length)) {
        return at;
      }
    }
    return middle;
  }
}
