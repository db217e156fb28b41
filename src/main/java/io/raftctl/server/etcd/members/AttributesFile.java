package io.raftctl.server.etcd.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.file.FileReplacement;
import io.raftctl.raft.NodeId;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The file `member-urls` of a data directory. It has a line for each other member: its id, its
/// percent-encoded name and its client URLs, separated by blanks. One thread at a time uses it.
final class AttributesFile {
  private final Path file;
  private final RateLimitedLog log;
  private @Nullable SortedMap<NodeId, MemberAttributes> written;

  AttributesFile(Path directory, RateLimitedLog log) {
    this.file = directory.resolve("member-urls");
    this.log = log;
  }

  /// Empty if the file is missing or damaged. The members report their attributes again.
  SortedMap<NodeId, MemberAttributes> read() {
    SortedMap<NodeId, MemberAttributes> all = new TreeMap<>();
    try {
      for (String line : Files.readAllLines(file)) {
        List<String> words = List.of(line.split(" ", -1));
        String name = URLDecoder.decode(words.get(1), UTF_8);
        all.put(
            new NodeId(words.getFirst()),
            new MemberAttributes(name, words.subList(2, words.size())));
      }
      return all;
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return new TreeMap<>();
    }
  }

  boolean isWritten() {
    return written != null;
  }

  /// Does nothing if the attributes are those of the last call.
  void write(SortedMap<NodeId, MemberAttributes> all) {
    if (all.equals(written)) {
      return;
    }
    StringBuilder text = new StringBuilder();
    all.forEach((node, member) -> {
      text.append(node).append(' ').append(URLEncoder.encode(member.name(), UTF_8));
      member.clientUrls().forEach(url -> text.append(' ').append(url));
      text.append('\n');
    });
    try (FileReplacement replacement = FileReplacement.of(file)) {
      replacement.content().write(text.toString().getBytes(UTF_8));
      replacement.finishDurably();
      written = all;
    } catch (IOException e) {
      log.log("cannot write " + file + ": " + e.getMessage());
    }
  }
}
