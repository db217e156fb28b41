package io.raftctl.storage.values;

import io.raftctl.storage.BlockWriter;
import io.raftctl.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The value files of a data directory, `values-00000001` and so on. Any thread may call.
///
/// The Raft log keeps a new value durable until a checkpoint refers to it. The value's file is
/// synced before that checkpoint is written. So a crash can destroy only bytes to which no
/// checkpoint refers, and the next start writes these values again while it applies the log.
///
/// Time is counted in **rounds**: a new one begins whenever the node takes its state for a
/// snapshot. A file is removed when all of these conditions hold:
/// - It was [released][#release] before the current round, so the later states have no value in it
///   that the state of this round lacks.
/// - Neither the state of this round nor a checkpoint on the disk has a value in it.
/// - No reader of an earlier state has [pinned][#pin] it.
///
/// The same conditions apply to the end of a file that is [truncated][#keepOnlyStart].
public final class ValueFiles implements AutoCloseable {
  private static final Pattern NAME = Pattern.compile("values-([0-9]{8,9})");
  private static final long NEVER = Long.MAX_VALUE;

  private final Disk disk;
  private final ValueReader reader;

  /// Held while files are repaired, marked as unused or removed.
  private final Object changing = new Object();

  /// The files with repairs that are not synced yet. Guarded by `changing`.
  private final NavigableMap<Integer, Disk.File> repairing = new TreeMap<>();

  // The fields below are guarded by this object, which is never held during input or output.
  private final NavigableMap<Integer, Usage> files = new TreeMap<>();

  private final Set<Pin> pins = new LinkedHashSet<>();

  private int lastNumber;
  private long round;
  private long totalBytes;

  private static final class Usage {
    long bytes;
    long releasedRound = NEVER;

    /// The first round whose state and checkpoints did not need the file.
    long unusedRound = NEVER;

    /// No state or checkpoint from `shortenedRound` on has a value beyond this length.
    long neededBytes = Long.MAX_VALUE;

    long shortenedRound = NEVER;
  }

  /// Keeps the files of the current state, and of later ones, until it is closed.
  public final class Pin implements AutoCloseable {
    private final long pinnedRound;
    private volatile @Nullable Supplier<Set<Integer>> own;

    /// The result of `own` at the last [#keepOnly]; null while the pin keeps all files.
    private volatile @Nullable Set<Integer> kept;

    private Pin(long pinnedRound) {
      this.pinnedRound = pinnedRound;
    }

    /// Keeps only the files of one state from now on.
    ///
    /// @param filesOfState is asked again after each cleaning, which may have moved its values
    public void narrowTo(Supplier<Set<Integer>> filesOfState) {
      own = filesOfState;
    }

    private void refresh() {
      Supplier<Set<Integer>> narrowed = own;
      kept = narrowed == null ? null : narrowed.get();
    }

    private boolean keeps(int file, long unusedRound) {
      Set<Integer> only = kept;
      return pinnedRound < unusedRound && (only == null || only.contains(file));
    }

    /// Repeating it is safe.
    @Override
    public void close() {
      synchronized (ValueFiles.this) {
        pins.remove(this);
      }
    }
  }

  public ValueFiles(Disk disk) {
    this.disk = disk;
    this.reader = new ValueReader(disk);
  }

  public static String name(int number) {
    return "values-%08d".formatted(number);
  }

  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /// Finds the files of earlier processes. They get no more values.
  ///
  /// @param expected the files to which checkpoints refer. A missing one counts as empty
  public void find(Collection<Integer> expected) throws IOException {
    for (int number : expected) {
      grown(number, 0);
      release(number);
    }
    for (String name : disk.list()) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches()) {
        int number = Integer.parseInt(parts.group(1));
        try (Disk.File file = disk.open(name)) {
          grown(number, file.size());
        }
        release(number);
      }
    }
  }

  public Disk disk() {
    return disk;
  }

  public ValueReader reader() {
    return reader;
  }

  /// Reserves the number of a new file.
  public synchronized int nextNumber() {
    return ++lastNumber;
  }

  /// States that a file exists, and has at least this size.
  public synchronized void grown(int number, long bytes) {
    Usage usage = files.computeIfAbsent(number, _ -> new Usage());
    resize(usage, Math.max(usage.bytes, bytes));
    lastNumber = Math.max(lastNumber, number);
  }

  private synchronized void resize(Usage usage, long bytes) {
    totalBytes += bytes - usage.bytes;
    usage.bytes = bytes;
  }

  /// States that a file gets no more values, and that none of its values will enter the state
  /// later.
  public synchronized void release(int number) {
    Usage usage = files.get(number);
    if (usage != null) {
      usage.releasedRound = round;
    }
  }

  /// Called just before the node takes its state for a snapshot.
  ///
  /// @return the new round
  public synchronized long beginRound() {
    return ++round;
  }

  /// The sizes of the files that were released before a round, by their numbers.
  public synchronized SortedMap<Integer, Long> releasedBefore(long round) {
    SortedMap<Integer, Long> sizes = new TreeMap<>();
    files.forEach((number, usage) -> {
      if (usage.releasedRound < round) {
        sizes.put(number, usage.bytes);
      }
    });
    return sizes;
  }

  /// False once this part of the file has been freed, because it had only old values.
  public synchronized boolean has(ValuePlace place) {
    Usage usage = files.get(place.file());
    return usage != null && place.offset() < usage.neededBytes;
  }

  /// The size of all files.
  public synchronized long bytes() {
    return totalBytes;
  }

  public synchronized Pin pin() {
    Pin pin = new Pin(round);
    pins.add(pin);
    return pin;
  }

  private synchronized List<Pin> pins() {
    return List.copyOf(pins);
  }

  /// Marks the files for [#removeUnused].
  ///
  /// @param needed the files with values of the state of this round, or of any checkpoint
  public void keepOnly(Set<Integer> needed, long round) {
    synchronized (changing) {
      // Most readers end soon, and are not worth a walk over their state.
      pins().stream().filter(pin -> pin.pinnedRound < round - 1).forEach(Pin::refresh);
      markUnused(needed, round);
    }
  }

  private synchronized void markUnused(Set<Integer> needed, long round) {
    files.forEach((number, usage) -> {
      if (usage.releasedRound < round && !needed.contains(number)) {
        usage.unusedRound = Math.min(usage.unusedRound, round);
      }
    });
  }

  /// Marks the end of a file for [#removeUnused].
  ///
  /// @param last the file's last value that the state of this round, or any checkpoint, has
  public void keepOnlyStart(ValuePlace last, long round) {
    synchronized (changing) {
      markEndUnused(last, round);
    }
  }

  private synchronized void markEndUnused(ValuePlace last, long round) {
    Usage usage = files.get(last.file());
    if (usage != null) {
      usage.neededBytes = last.end();
      usage.shortenedRound = round;
    }
  }

  /// Whether [#removeUnused] would free space now.
  public boolean canFreeSpace() {
    return !unused().isEmpty() || !withUnusedEnd().isEmpty();
  }

  /// The files that [#removeUnused] would remove now.
  public synchronized List<Integer> unused() {

    return files.entrySet().stream()
        .filter(file -> isFree(file.getKey(), file.getValue().unusedRound))
        .map(Map.Entry::getKey)
        .toList();
  }

  private synchronized SortedMap<Integer, Usage> withUnusedEnd() {
    SortedMap<Integer, Usage> found = new TreeMap<>();
    files.forEach((number, usage) -> {
      if (usage.neededBytes < usage.bytes && isFree(number, usage.shortenedRound)) {
        found.put(number, usage);
      }
    });
    return found;
  }

  private boolean isFree(int file, long unusedRound) {
    return unusedRound <= round && pins.stream().noneMatch(pin -> pin.keeps(file, unusedRound));
  }

  public void removeUnused() throws IOException {
    synchronized (changing) {
      remove(unused());
      for (Map.Entry<Integer, Usage> shortened : withUnusedEnd().entrySet()) {
        truncate(shortened.getKey(), shortened.getValue());
      }
    }
  }

  private void truncate(int number, Usage usage) throws IOException {
    if (disk.list().contains(name(number))) {
      try (Disk.File file = disk.open(name(number))) {
        file.truncate(usage.neededBytes);
      }
    }
    resize(usage, usage.neededBytes);
  }

  /// Removes files that no state and no checkpoint refers to. A crash may bring them back.
  public void remove(List<Integer> numbers) throws IOException {
    if (numbers.isEmpty()) {
      return;
    }
    synchronized (changing) {
      List<String> existing = disk.list();
      for (int number : numbers) {
        synchronized (this) {
          Usage removed = files.remove(number);
          totalBytes -= removed == null ? 0 : removed.bytes;
        }
        if (existing.contains(name(number))) {
          disk.remove(name(number));
        }
        reader.forget(number);
      }
    }
  }

  /// Writes a corrupt value again, in the place to which the checkpoints refer. A missing file is
  /// created. Until [#syncRepairs], a crash may make the value corrupt again.
  public void repair(ValuePlace place, byte[] value) throws IOException {
    assert place.matches(value) : "only the lost value belongs at " + place;
    String name = name(place.file());
    synchronized (changing) {
      if (!has(place)) {
        return;
      }
      Disk.File file = repairing.get(place.file());
      if (file == null) {
        file = disk.list().contains(name) ? disk.open(name) : disk.create(name);
        repairing.put(place.file(), file);
        reader.forget(place.file()); // It may have an older file of this name open.
      }
      BlockWriter.overwrite(file, ByteBuffer.wrap(value), place.offset());
      grown(place.file(), file.size());
    }
  }

  public void syncRepairs() throws IOException {
    synchronized (changing) {
      while (!repairing.isEmpty()) {
        try (Disk.File file = repairing.pollFirstEntry().getValue()) {
          file.sync();
        }
        disk.syncDirectory();
      }
    }
  }

  @Override
  public void close() throws IOException {
    reader.close();
    synchronized (changing) {
      for (Disk.File file : repairing.values()) {
        file.close();
      }
    }
  }
}
