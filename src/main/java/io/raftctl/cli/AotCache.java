package io.raftctl.cli;

import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.system.file.LocalFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Creates an AOT cache of the JVM. The launcher and `dist/make-tree` do that through
/// [TrainCacheCommand].
///
/// The name of a cache begins with the hash of its jar and a hyphen. All files of its training are
/// in the folder `NAME.lock`, so that the next training can delete them if this one is killed. That
/// folder stays after a failure, and then keeps the launcher from trying again for five minutes.
///
/// @param java the program of the JVM that the cache is for
record AotCache(Path java, String jar, Path file) {
  /// The cache for the JVM and the jar of this process.
  static AotCache at(Path file) {
    return new AotCache(
        Path.of(System.getProperty("java.home"), "bin", "java"),
        Path.of(System.getProperty("java.class.path")).toAbsolutePath().toString(),
        file.toAbsolutePath());
  }

  /// Runs `train-cache KIND` in a new JVM, which records the cache. The new cache replaces those of
  /// other jars in its folder.
  ///
  /// @param withProfiles whether to record also which code the optimizing compiler should compile
  /// @return whether the training has succeeded
  boolean create(String kind, boolean withProfiles) throws IOException, InterruptedException {
    Path lock = Path.of(file + ".lock");
    Path work = Files.createDirectories(lock.resolve(Long.toString(ProcessHandle.current().pid())));
    Path recorded = work.resolve("aot");
    List<String> command =
        List.of(
            java.toString(),
            "-XX:AOTCacheOutput=" + recorded,
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            // Adapters would save 2 ms, but they are machine code for this processor. Machines can
            // share a cache, and the JVM would crash on an older processor.
            "-XX:-AOTAdapterCaching",
            withProfiles ? "-XX:TieredStopAtLevel=4" : "-XX:TieredStopAtLevel=1",
            withProfiles ? "-XX:+AOTRecordTraining" : "-XX:-AOTRecordTraining",
            "-Xlog:disable",
            "-Djava.io.tmpdir=" + work,
            "-jar",
            jar,
            "train-cache",
            kind);
    Process training = new ProcessBuilder(command).directory(work.toFile()).inheritIO().start();
    // The JVM writes a cache even if the program fails.
    if (training.waitFor() != 0 || !Files.exists(recorded) || Files.size(recorded) == 0) {
      ClusterDirectory.deleteTree(work);
      return false;
    }
    deleteCachesOfOtherJars();
    LocalFiles.rename(recorded, file);
    ClusterDirectory.deleteTree(lock);
    return true;
  }

  /// The caches of this jar for other Javas stay, because a user may change between them.
  private void deleteCachesOfOtherJars() throws IOException {
    String name = file.getFileName().toString();
    String ownHash = name.substring(0, name.indexOf('-') + 1);
    try (DirectoryStream<Path> caches =
        Files.newDirectoryStream(file.resolveSibling("."), "*.{aot,aot.*}")) {
      for (Path cache : caches) {
        if (!cache.getFileName().toString().startsWith(ownHash)) {
          ClusterDirectory.deleteTree(cache);
        }
      }
    }
  }
}
