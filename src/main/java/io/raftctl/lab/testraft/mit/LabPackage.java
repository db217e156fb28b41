package io.raftctl.lab.testraft.mit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftctl.api.ClusterException;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumSet;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Finds the student's Raft package.
final class LabPackage {
  private static final Pattern MAKE =
      Pattern.compile("(?m)^func Make\\(\\s*\\w+ \\[]\\*labrpc\\.ClientEnd");
  private static final int DEPTH_MAX = 6;
  private static final long FILE_BYTES_MAX = 1 << 20;

  private LabPackage() {}

  /// Searches a file for ASCII code. The file may belong to another lab, so it need not be text.
  static boolean contains(Path file, Pattern code) throws IOException {
    return code.matcher(new String(Files.readAllBytes(file), US_ASCII)).find();
  }

  /// The folder, or the one below it, whose code has the function `Make`.
  static Path find(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      throw ClusterException.usage(
          "there is no folder " + folder, "give --lab the folder of your lab");
    }
    Path top = folder.toRealPath();
    TreeSet<Path> found = new TreeSet<>();
    Files.walkFileTree(
        top,
        EnumSet.noneOf(FileVisitOption.class),
        DEPTH_MAX,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            boolean isHidden =
                !directory.equals(top) && directory.getFileName().toString().startsWith(".");
            return isHidden ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (file.toString().endsWith(".go")
                && attributes.isRegularFile()
                && attributes.size() <= FILE_BYTES_MAX
                && contains(file, MAKE)) {
              found.add(file.getParent());
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) {
            return FileVisitResult.CONTINUE;
          }
        });
    if (found.isEmpty()) {
      throw ClusterException.usage(
          "no Go file in %s has the lab's function Make".formatted(folder),
          "give --lab the folder that has src/raft or src/raft1");
    }
    // A copy beside the lab's own folder is usually a backup.
    List<Path> usual =
        found.stream().filter(path -> path.endsWith("raft") || path.endsWith("raft1")).toList();
    if (usual.size() == 1 && !found.contains(top)) {
      return usual.getFirst();
    }
    if (found.size() > 1 && !found.contains(top)) {
      throw ClusterException.usage(
          "%s has several Raft packages, such as %s and %s"
              .formatted(folder, found.first(), found.last()),
          "give --lab one of them");
    }
    return found.first();
  }
}
