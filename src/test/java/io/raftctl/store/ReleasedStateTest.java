package io.raftctl.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.session.LogPosition;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.RequestState;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.statemachine.session.SessionLimits;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.statemachine.session.SessionTable;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.junit.jupiter.api.Test;

/// Nodes of release 0.2.0 run beside ours during an upgrade, and must reach equal states.
class ReleasedStateTest {
  private static final List<String> WORDS =
      List.of("a", "ab", "\"\"", "7", "\uFFFD", "😀", "\"b c\"");

  /// The expected checksum comes from [#checksum] on the classes of release 0.2.0.
  @Test
  void repliesSessionsAndKeysAreThoseOfTheRelease() throws IOException {
    assertThat(checksum()).isEqualTo(4026896431L);
  }

  /// Runs text commands before and after revisions begin, long enough to fill the short history,
  /// and then typed requests among them. The limits of the sessions are small, so their accounting
  /// decides which ones expire.
  static long checksum() throws IOException {
    CRC32C sum = new CRC32C();
    DataOutputStream out =
        new DataOutputStream(new CheckedOutputStream(OutputStream.nullOutputStream(), sum));
    SessionMachine machine =
        new SessionMachine(
            new KeyValueStore(), new SessionTable(new SessionLimits(50, 2_000, 9_000)));
    Random random = new Random(1);
    for (int index = 1; index <= 12_000; index++) {
      if (index == 1_000) {
        machine.beginRevisions();
      }
      byte[] command =
          index > 9_000 && random.nextBoolean()
              ? RequestFormat.encode(request(random))
              : text(random);
      RequestId id = new RequestId(1 + index / 20 + random.nextInt(3), 1 + random.nextInt(40));
      RequestHeader header = new RequestHeader(id, index - 1, 1, 0);
      RequestState state =
          machine.apply(new LogPosition(1, index), new SessionCommand.Once(header, command));
      if (state instanceof RequestState.Applied(_, Reply reply)) {
        out.writeUTF(reply.ok() + reply.text());
      }
      out.writeUTF(machine.query(text(random)).text());
      if (index % 250 == 0) {
        machine.state().machine().write(out);
        machine.state().sessions().save(out);
        out.writeLong(machine.state().sessions().bytes());
      }
    }
    return sum.getValue();
  }

  private static String word(Random random) {
    return WORDS.get(random.nextInt(WORDS.size()));
  }

  private static byte[] text(Random random) {
    String key = word(random);
    String command =
        switch (random.nextInt(8)) {
          case 0 -> "get " + key;
          case 1 -> "del " + key;
          case 2 -> "cas " + key + " " + word(random) + " " + word(random);
          case 3 -> "incr " + key;
          case 4 -> "keys " + key;
          default -> "put " + key + " " + word(random);
        };
    return command.getBytes(UTF_8);
  }

  private static Request request(Random random) {
    Bytes key = Bytes.of(word(random));
    Request.Put put = new Request.Put(key, key, random.nextInt(2), true, false, false);
    return switch (random.nextInt(6)) {
      case 0 -> new Request.DeleteRange(KeyRange.prefix(key), true);
      case 1 ->
          new Request.Txn(List.of(), List.of(put, Request.Range.of(KeyRange.from(key))), List.of());
      case 2 -> new Request.LeaseGrant(1, 60);
      case 3 -> new Request.LeaseRevoke(1);
      default -> put;
    };
  }
}
