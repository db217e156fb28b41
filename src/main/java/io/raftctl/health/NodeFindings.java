package io.raftctl.health;

import io.raftctl.api.Amounts;
import io.raftctl.api.status.NodeReport;
import io.raftctl.health.HealthFinding.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The problems that the report of a single node shows.
public final class NodeFindings {
  private static final int NEARLY_FULL_PERCENT = 80;

  private static final int LEADER_CHANGES_MAX = 3;
  private static final long SKEW_MILLIS_MAX = 1_000;
  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);

  private static final String FREE_DATA =
      "Find large prefixes with 'raftctl du', delete keys, and run 'raftctl compact REVISION'.";

  private final String id;
  private final NodeReport status;
  private final Measurements measured;
  private final List<HealthFinding> found = new ArrayList<>();

  private NodeFindings(NodeHealth node) {
    this.id = node.id();
    this.status = node.status();
    this.measured = node.measurements();
  }

  public static List<HealthFinding> of(NodeHealth node) {
    NodeFindings checks = new NodeFindings(node);
    checks.checkData();
    checks.checkDiskSpace();
    checks.checkMemory();
    checks.checkSyncs(node);
    checks.found.addAll(DutyFindings.of(node));
    checks.found.addAll(PeerFindings.of(node));
    checks.checkClock();
    checks.checkElections();
    node.measurements().certificates().forEach(checks::checkCertificate);
    if (node.status().leads()) {
      checks.checkAlarm();
    }
    return checks.found;
  }

  private void add(Kind kind, String evidence, String remedy) {
    found.add(new HealthFinding(kind, id, evidence, remedy));
  }

  private void checkAlarm() {
    if (measured.alarm()) {
      found.add(
          new HealthFinding(
              Kind.ALARM,
              null,
              "A client has raised the alarm NOSPACE, so the cluster accepts only deletions.",
              "Run 'etcdctl alarm disarm'."));
    }
  }

  private void checkData() {
    if (!status.details().storage().damage().isEmpty()) {
      add(
          Kind.CORRUPT_DATA,
          "Node %s has corrupt data: %s.".formatted(id, status.details().storage().damage()),
          "Start all nodes, so that it can fetch a copy. If none has one, use 'raftctl recover'"
              + " (docs/operate/repair.md).");
    }
    if (status.details().storage().awaitedTerms() != null) {
      add(
          Kind.LOST_VOTE,
          "Node %s has lost its term and vote, and takes no part in commits.".formatted(id),
          "Start all other nodes. Remove those that are gone with 'raftctl member remove ID'.");
    }
  }

  private void checkDiskSpace() {
    Long free = measured.space().freeBytes();
    long data = measured.space().dataBytes();
    String sizes =
        free == null
            ? ""
            : ": %s are free, and keys and history take %s"
                .formatted(Amounts.bytes(free), Amounts.bytes(data));
    String remedy = "Enlarge the disk, or delete other files on it. Otherwise: " + FREE_DATA;
    boolean isScarce =
        free != null
            && free
                < DiskMargin.freeBytesMin(
                    DiskMargin.BASE_BYTES, data, measured.space().snapshotBytes());
    if (status.details().storage().diskFull() && free != null && !isScarce) {
      add(
          Kind.DISK_FULL,
          "The file system of node %s refuses more data, although %s are free."
              .formatted(id, Amounts.bytes(free)),
          "Check its free inodes with 'df -i', and the quota of the node's user. If the node is"
              + " receiving a snapshot that is larger, enlarge the disk.");
    } else if (status.details().storage().diskFull()) {
      add(Kind.DISK_FULL, "The disk of node %s is full%s.".formatted(id, sizes), remedy);
    } else if (isScarce) {
      add(
          Kind.DISK_NEARLY_FULL,
          "The disk of node %s is nearly full%s.".formatted(id, sizes),
          remedy);
    }
  }

  private void checkMemory() {
    Measurements.Space space = measured.space();
    boolean isAtQuota = space.quotaPercent() >= 90 && status.details().storage().memoryFull();
    if (status.leads() && space.quotaPercent() >= NEARLY_FULL_PERCENT) {
      add(
          isAtQuota ? Kind.QUOTA_FULL : Kind.QUOTA_NEARLY_FULL,
          "Keys and history take %s, which is %d%% of the quota."
              .formatted(Amounts.bytes(space.dataBytes()), space.quotaPercent()),
          FREE_DATA + " Or restart the nodes with a larger --quota-backend-bytes.");
    }
    long limit = HeapMargin.usedBytesMax(space.heapBytes());
    boolean isFull = status.details().storage().memoryFull() && !isAtQuota;
    if (isFull || 100 * space.heapUsedBytes() > NEARLY_FULL_PERCENT * limit) {
      String sizes =
          limit == 0
              ? ""
              : ": %s of %s are in use; writes stop at %d%%, until it is below %d%%"
                  .formatted(
                      Amounts.bytes(space.heapUsedBytes()),
                      Amounts.bytes(space.heapBytes()),
                      HeapMargin.STOP_PERCENT,
                      HeapMargin.RESUME_PERCENT);
      add(
          isFull ? Kind.HEAP_FULL : Kind.HEAP_NEARLY_FULL,
          "The heap of node %s is %s%s.".formatted(id, isFull ? "full" : "nearly full", sizes),
          FREE_DATA + " Or restart the node with a larger -Xmx in RAFTCTL_JAVA_OPTS.");
    }
  }

  private void checkSyncs(NodeHealth node) {
    long millis = measured.progress().slowSyncMillis();
    if (millis > 0 && !measured.reports(Duty.APPEND) && !measured.reports(Duty.RUN)) {
      add(
          Kind.SLOW_DISK,
          "The disk of node %s is slow: a recent fsync took %s."
              .formatted(id, Amounts.millis(millis)),
          DutyFindings.remedy(node, Duty.APPEND));
    }
  }

  /// A clock is wrong if it differs from most others.
  private void checkClock() {
    List<Long> differences =
        measured.peers().stream()
            .flatMap(peer -> Stream.ofNullable(peer.link().clockAheadMillis()))
            .sorted(Comparator.comparingLong(Math::abs))
            .toList();
    long ahead = differences.isEmpty() ? 0 : differences.get((differences.size() - 1) / 2);
    if (Math.abs(ahead) > SKEW_MILLIS_MAX) {
      add(
          Kind.CLOCK_SKEW,
          "The clock of node %s is %s %s its peers."
              .formatted(id, Amounts.millis(Math.abs(ahead)), ahead > 0 ? "ahead of" : "behind"),
          "Synchronize it, as with 'timedatectl set-ntp true'.");
    }
  }

  private void checkElections() {
    Measurements.Progress progress = measured.progress();
    if (progress.recentLeaderChanges() > LEADER_CHANGES_MAX) {
      found.add(
          new HealthFinding(
              Kind.FREQUENT_ELECTIONS,
              null,
              "A leader was elected %d times in five minutes; the election timeout is %s."
                  .formatted(
                      progress.recentLeaderChanges(),
                      Amounts.millis(progress.electionTimeoutMillis())),
              "Look for restarts, CPU limits, swapping and packet loss. If the pauses cannot be"
                  + " avoided, restart all nodes with a longer --election-timeout."));
    }
  }

  private void checkCertificate(Measurements.Certificate certificate) {
    long leftMillis = certificate.expiryMillis() - measured.clockMillis();
    if (leftMillis < CERTIFICATE_NOTICE.toMillis()) {
      add(
          Kind.CERTIFICATE_EXPIRY,
          "The certificate %s of node %s, or its CA, %s on %s."
              .formatted(
                  certificate.file(),
                  id,
                  leftMillis < 0 ? "expired" : "expires",
                  Instant.ofEpochMilli(certificate.expiryMillis())),
          "Run 'raftctl cert renew', or ask your CA, and replace the files. No restart is needed.");
    }
  }
}
