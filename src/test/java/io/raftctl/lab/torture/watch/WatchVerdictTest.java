package io.raftctl.lab.torture.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.torture.watch.WatchVerdict.Report;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The key `a` is written three times, and the quiet key `q` once.
class WatchVerdictTest {
  private static final KeyValue A1 = change("a", "one", 2, 1);
  private static final KeyValue A2 = change("a", "two", 4, 2);
  private static final KeyValue Q1 = change("q", "three", 7, 1);
  private static final KeyValue A3 = change("a", "four", 8, 3);
  private static final Report WHOLE = all(A1, A2, Q1, A3);
  private static final KeyRange QUIET = KeyRange.key(Bytes.of("q"));

  private static KeyValue change(String key, String value, long revision, long version) {
    return KeyValue.of(Bytes.of(key), Bytes.of(value), 2, revision, version, 0);
  }

  private static Report all(KeyValue... events) {
    return new Report("w", KeyRange.ALL, 1, 1, List.of(events));
  }

  private static Optional<String> broken(Report... reports) {
    WatchVerdict verdict = new WatchVerdict(List.of(reports));
    verdict.complete(9, List.of(A3, Q1), Stream.of("one", "two").map(Bytes::of).toList());
    return verdict.broken();
  }

  @Test
  void watchesMayBeginLaterAndReportLaterChanges() {
    Report quiet = new Report("w", QUIET, 1, 1, List.of(Q1));
    Report late = new Report("w", KeyRange.ALL, 4, 7, List.of(A3, change("a", "five", 10, 4)));
    assertThat(broken(WHOLE, quiet, late)).isEmpty();
  }

  @Test
  void repeatedChangeIsFound() {
    assertThat(broken(all(A1, A2, A2, Q1, A3))).contains("w reported revision 4 after revision 4");
  }

  @Test
  void wrongOrderIsFound() {
    assertThat(broken(all(A1, Q1, A2, A3))).contains("w reported revision 4 after revision 7");
  }

  @Test
  void changeThatOneWatchMissedIsFound() {
    assertThat(broken(WHOLE, all(A1, Q1, A3))).contains("w missed the change of a at revision 4");
    assertThat(broken(WHOLE, new Report("w", QUIET, 1, 1, List.of())))
        .contains("w missed the change of q at revision 7");
  }

  @Test
  void changeThatAllWatchesMissedIsFound() {
    assertThat(broken(all(A1, Q1, A3))).contains("no watch reported version 2 of a");
    assertThat(broken(all(A1, A2, A3)))
        .contains("no watch reported the last change of q, at revision 7");
  }

  @Test
  void oldChangeIsFound() {
    assertThat(broken(WHOLE, new Report("w", KeyRange.ALL, 7, 4, List.of(Q1, A3))))
        .contains("w began after revision 4, but the cluster had revision 7 before");
    assertThat(broken(WHOLE, new Report("w", KeyRange.ALL, 7, 7, List.of(Q1, A3))))
        .contains("w reported revision 7 after revision 7");
  }

  @Test
  void wrongContentIsFound() {
    KeyValue other = change("a", "other", 4, 2);
    assertThat(broken(WHOLE, all(A1, other, Q1, A3)))
        .contains("w and another watch differ at revision 4");
    assertThat(broken(all(A1, other, Q1, A3))).contains("no watch reported the write of 'two'");
    assertThat(broken(all(A1, change("a", "one", 4, 2), Q1, A3)))
        .contains("the write of 'one' was reported at two revisions");
    assertThat(broken(WHOLE, new Report("w", QUIET, 1, 1, List.of(A1, Q1))))
        .contains("w reported a change of a");
  }
}
