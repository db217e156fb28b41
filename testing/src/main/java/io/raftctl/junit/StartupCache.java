package io.raftctl.junit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The AOT cache of the JVM, with which a node starts in half of the time.
///
/// The launcher `raftctl` uses the same cache for the same jar and Java (docs/develop/building.md).
/// If there is none, the first use trains one in the background.
record StartupCache(Path jar, JavaHome java, Map<String, String> environment) {
  /// Only one process trains. All its files are in its lock, which is a folder. The lock of a
  /// training that failed or was killed prevents another attempt for five minutes.
  private static final String TRAINING =
      """
      trap '' HUP INT
      umask 077
      unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
      lock=$3.lock
      mkdir -p -- "${3%/*}" || exit
      if ! mkdir -- "$lock"; then
        [ -n "$(find "$lock" -prune -mmin +5)" ] && [ -z "$(find "$lock" -mmin -5)" ] &&
          rm -rf -- "$lock" && mkdir -- "$lock" || exit
      fi
      work=$lock/$$
      mkdir -- "$work" || exit
      if nice -n 19 "$1" -XX:AOTCacheOutput="$work/aot" -XX:+UseSerialGC \
        -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -Xlog:disable \
        -Djava.io.tmpdir="$work" -jar "$2" train-cache node && [ -s "$work/aot" ] &&
        mv -f -- "$work/aot" "$3"; then
        for old in "${3%/*}"/*.aot "${3%/*}"/*.aot.*; do # Those of earlier jars.
          case $old in "$4"-*) ;; *) rm -rf -- "$old" ;; esac
        done
        rm -rf -- "$work"
        rmdir -- "$lock"
      else
        rm -rf -- "$work"
      fi
      """;

  /// The option of `java` that uses the cache; nothing if there is none yet.
  Optional<String> option() {
    if ("off".equals(environment.get("RAFTCTL_AOT"))) {
      return Optional.empty();
    }
    try {
      String build = build();
      Path installed = jar.resolveSibling("aot").resolve(build + "-node.aot");
      if (Files.isReadable(installed) && java.folder().equals(jar.resolveSibling("runtime"))) {
        return Optional.of("-XX:AOTCache=" + installed);
      }
      Path ofThisJar = Path.of(caches() + jar.getParent(), build);
      Path trained = Path.of(ofThisJar + "-" + java.version() + "-node.aot");
      if (isUsable(trained)) {
        return Optional.of("-XX:AOTCache=" + trained);
      }
      train(trained, ofThisJar);
    } catch (IOException e) {
      // The nodes start without a cache.
    }
    return Optional.empty();
  }

  /// The JVM does not reliably refuse the cache of another jar, so the name of a cache identifies
  /// the jar: by its hash if the build has written it down, otherwise by its size and time.
  private String build() throws IOException {
    Path hash = Path.of(jar + ".sha256");
    long time = Files.getLastModifiedTime(jar).toMillis();
    return Files.isReadable(hash) && Files.getLastModifiedTime(hash).toMillis() >= time
        ? Files.readString(hash).split(" ", 2)[0]
        : Files.size(jar) + "-" + time;
  }

  private String caches() {
    String folder = environment.getOrDefault("XDG_CACHE_HOME", "");
    String home = Path.of(System.getProperty("user.home"), ".cache").toString();
    return (folder.startsWith("/") ? folder : home) + "/raftctl/aot";
  }

  /// A cache is code, so it must belong to this user. A power failure can leave an empty one.
  private boolean isUsable(Path cache) throws IOException {
    return Files.isReadable(cache)
        && Files.size(cache) > 0
        && Files.getLastModifiedTime(cache).compareTo(Files.getLastModifiedTime(jar)) > 0
        && Files.getOwner(cache).equals(thisUser());
  }

  /// The owner of new files. The property `user.name` differs from it if the user has no name, as
  /// in some containers.
  private static UserPrincipal thisUser() throws IOException {
    Path file = Files.createTempFile("raftctl", "");
    try {
      return Files.getOwner(file);
    } finally {
      Files.delete(file);
    }
  }

  /// @param ofThisJar the beginning of the names of all caches of this jar
  private void train(Path cache, Path ofThisJar) throws IOException {
    File nowhere = new File("/dev/null");
    Process training =
        new ProcessBuilder(
                List.of(
                    "/bin/sh",
                    "-c",
                    TRAINING,
                    "sh",
                    java.folder().resolve("bin/java").toAbsolutePath().toString(),
                    jar.toString(),
                    cache.toString(),
                    ofThisJar.toString()))
            .directory(new File("/")) // The current folder may be removed meanwhile.
            .redirectInput(nowhere)
            .redirectOutput(nowhere)
            .redirectError(nowhere)
            .start();
    assert training.pid() > 0 : "it runs on by itself";
  }
}
