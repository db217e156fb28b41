package io.raftctl.lab.torture.watch;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Checks the reports of watches, and returns the first violation.
///
/// Each revision puts one key, and no value is written twice. The version of a key counts its
/// changes, so a change that all watches have missed leaves a gap.
final class WatchVerdict {
  /// All that one watch has reported.
  ///
  /// @param before a revision that the cluster had before the watch was requested
  /// @param begin the revision after which the watch began
  record Report(String name, KeyRange keys, long before, long begin, List<KeyValue> events) {}

  private final List<Report> reports;

  /// The changes that any watch has reported, by revision.
  private final TreeMap<Long, KeyValue> changes = new TreeMap<>();

  private final List<String> violations = new ArrayList<>();

  /// Checks the order of the events, and that the watches agree about them.
  WatchVerdict(List<Report> reports) {
    this.reports = reports;
    reports.forEach(this::add);
  }

  Optional<String> broken() {
    return violations.stream().findFirst();
  }

  private void add(Report report) {
    if (report.begin < report.before) {
      violations.add(
          "%s began after revision %d, but the cluster had revision %d before"
              .formatted(report.name, report.begin, report.before));
    }
    long last = report.begin;
    for (KeyValue event : report.events) {
      long revision = event.modRevision();
      KeyValue known = changes.putIfAbsent(revision, event);
      if (revision <= last) {
        violations.add(
            "%s reported revision %d after revision %d".formatted(report.name, revision, last));
      } else if (!report.keys.contains(event.key())) {
        violations.add("%s reported a change of %s".formatted(report.name, event.key()));
      } else if (known != null && !known.equals(event)) {
        violations.add(
            "%s and another watch differ at revision %d".formatted(report.name, revision));
      }
      last = revision;
    }
  }

  /// Checks that no change up to a revision is missing.
  ///
  /// @param stored the watched keys at that revision
  /// @param acknowledged the values of all writes that were acknowledged before it was read
  void complete(long revision, List<KeyValue> stored, Collection<Bytes> acknowledged) {
    Collection<KeyValue> all = changes.headMap(revision, true).values();
    Map<Bytes, KeyValue> newest = new HashMap<>();
    Set<Bytes> values = new HashSet<>();
    for (KeyValue change : all) {
      KeyValue previous = newest.put(change.key(), change);
      long version = previous == null ? 1 : previous.version() + 1;
      if (change.version() != version) {
        violations.add("no watch reported version %d of %s".formatted(version, change.key()));
      } else if (!values.add(change.value())) {
        violations.add("the write of '%s' was reported at two revisions".formatted(change.value()));
      }
    }
    for (KeyValue pair : stored) {
      if (!pair.equals(newest.get(pair.key()))) {
        violations.add(
            "no watch reported the last change of %s, at revision %d"
                .formatted(pair.key(), pair.modRevision()));
      }
    }
    acknowledged.stream()
        .filter(value -> !values.contains(value))
        .forEach(value -> violations.add("no watch reported the write of '%s'".formatted(value)));
    reports.forEach(report -> requireAll(report, all));
  }

  private void requireAll(Report report, Collection<KeyValue> all) {
    Set<KeyValue> reported = new HashSet<>(report.events);
    for (KeyValue change : all) {
      boolean belongs = change.modRevision() > report.begin && report.keys.contains(change.key());
      if (belongs && !reported.contains(change)) {
        violations.add(
            "%s missed the change of %s at revision %d"
                .formatted(report.name, change.key(), change.modRevision()));
      }
    }
  }
}
