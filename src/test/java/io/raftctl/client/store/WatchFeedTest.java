package io.raftctl.client.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.security.ClientCredentials;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.testing.LongRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WatchFeedTest {
  private static final String COMPACTED =
      "{\"result\":{\"canceled\":true,\"compact_revision\":\"9\"}}\n";

  private static ClusterClient client(ScriptedNode node) throws IOException {
    return client(node, ClientCredentials.NONE);
  }

  private static ClusterClient client(ScriptedNode node, ClientCredentials credentials)
      throws IOException {
    Endpoints endpoints =
        Endpoints.find(List.of(node.endpoint().toString()), Map.of(), Path.of("/"));
    return new ClusterClient(
        endpoints.with(credentials), Duration.ofSeconds(3), new ClientSession());
  }

  /// The node answers other requests, so the client finds it again and again.
  @Test
  @LongRun
  void nodeThatNeverAnswersTheWatchEndsTheFeed() throws Exception {
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Silence())) {
      try (WatchFeed feed = new WatchFeed(client(node), KeyRange.key(Bytes.of("k")), 7, false)) {
        Problem problem = catchThrowableOfType(ClusterException.class, feed::take).problem();

        assertThat(problem.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(problem.message()).isEqualTo("the watch has ended: the nodes do not answer it");
        assertThat(problem.hint()).isEqualTo("try again");
        assertThat(feed.nextRevision()).isEqualTo(7);
      }
    }
  }

  @Test
  void feedLogsInAgainOnlyIfItsLoginHasEnded() throws Exception {
    String cancelled =
        "{\"result\":{\"canceled\":true,\"cancel_reason\":\"rpc error: code = %s\"}}\n";
    Reply ended =
        new Reply.Unfinished(
            cancelled.formatted("Unauthenticated desc = etcdserver: invalid auth token"));
    Reply denied =
        new Reply.Unfinished(
            cancelled.formatted("PermissionDenied desc = etcdserver: permission denied"));
    AtomicInteger logins = new AtomicInteger();
    ClientCredentials user =
        new ClientCredentials(null, () -> null, () -> logins.incrementAndGet() > 0);
    try (ScriptedNode node = ScriptedNode.leader(_ -> logins.get() == 0 ? ended : denied);
        WatchFeed feed = new WatchFeed(client(node, user), KeyRange.key(Bytes.of("k")), 7, false)) {
      Problem problem = catchThrowableOfType(ClusterException.class, feed::take).problem();

      assertThat(problem.message()).contains("does not allow the request");
      assertThat(logins).hasValue(1);
    }
  }

  /// Until the store has this revision, the node only confirms the watch.
  @Test
  @LongRun
  void feedWaitsForARevisionThatIsStillToCome() throws Exception {
    Reply confirmed = new Reply.Unfinished(created(5));
    Reply changed =
        new Reply.Bytes(
            "HTTP/1.1 200 OK\r\n\r\n"
                + created(7)
                + "{\"result\":{\"header\":{\"revision\":\"7\"}}}\n");
    AtomicInteger watches = new AtomicInteger();
    try (ScriptedNode node =
            ScriptedNode.leader(_ -> watches.incrementAndGet() < 3 ? confirmed : changed);
        WatchFeed feed = new WatchFeed(client(node), KeyRange.key(Bytes.of("k")), 7, false)) {
      assertThat(feed.take().revision()).isEqualTo(7);
    }
  }

  @Test
  void compactionWhileTheConnectionIsReplacedDoesNotEndTheFeed() throws Exception {
    CountDownLatch refused = new CountDownLatch(1);
    Reply first = new Reply.Continued(progress(6), refused, progress(9));
    AtomicInteger watches = new AtomicInteger();
    try (ScriptedNode node =
            ScriptedNode.leader(_ -> {
              if (watches.incrementAndGet() == 1) {
                return first;
              }
              refused.countDown();
              return new Reply.Unfinished(created(9) + COMPACTED);
            });
        WatchFeed feed = new WatchFeed(client(node), KeyRange.key(Bytes.of("k")), 7, false)) {
      assertThat(feed.take().revision()).isEqualTo(6);
      assertThat(feed.take().revision()).isEqualTo(9);
    }
  }

  /// The first node is cut off, so it sends no report after a compaction.
  @Test
  @LongRun
  void compactionThatTheOldConnectionDoesNotReportEndsTheFeed() throws Exception {
    AtomicInteger watches = new AtomicInteger();
    try (ScriptedNode node =
            ScriptedNode.leader(_ ->
                new Reply.Unfinished(
                    watches.incrementAndGet() == 1 ? progress(6) : created(9) + COMPACTED));
        WatchFeed feed = new WatchFeed(client(node), KeyRange.key(Bytes.of("k")), 7, false)) {
      assertThat(feed.take().revision()).isEqualTo(6);
      assertThat(catchThrowableOfType(ClusterException.class, feed::take).problem().message())
          .isEqualTo("revision 7 was compacted, so changes are missing");
    }
  }

  private static String progress(long revision) {
    return "{\"result\":{\"header\":{\"revision\":\"%d\"}}}\n".formatted(revision);
  }

  private static String created(long revision) {
    return "{\"result\":{\"header\":{\"revision\":\"%d\"},\"created\":true}}\n".formatted(revision);
  }

  /// A node that has the revision reports its progress at once.
  @Test
  @LongRun
  void nodeThatOnlyConfirmsTheWatchEndsTheFeed() throws Exception {
    try (ScriptedNode node = ScriptedNode.leader(_ -> new Reply.Unfinished(created(6)));
        WatchFeed feed = new WatchFeed(client(node), KeyRange.key(Bytes.of("k")), 7, false)) {
      Problem problem = catchThrowableOfType(ClusterException.class, feed::take).problem();

      assertThat(problem.message()).isEqualTo("the watch has ended: the nodes do not answer it");
    }
  }

  @Test
  void interruptEndsTheFeedAlthoughThereAreMoreChanges() throws Exception {
    String changes =
        """
        {"result":{"header":{"revision":"7"}}}
        {"result":{"header":{"revision":"8"}}}
        """;
    try (ScriptedNode node =
            ScriptedNode.leader(_ -> new Reply.Bytes("HTTP/1.1 200 OK\r\n\r\n" + changes));
        WatchFeed feed = new WatchFeed(client(node), KeyRange.key(Bytes.of("k")), 7, false)) {
      assertThat(feed.take().revision()).isEqualTo(7);

      Thread.currentThread().interrupt();
      Problem problem = catchThrowableOfType(ClusterException.class, feed::take).problem();

      assertThat(Thread.interrupted()).isTrue();
      assertThat(problem.message()).isEqualTo("the watch has ended: interrupted");
      assertThat(feed.nextRevision()).isEqualTo(8);
    }
  }
}
