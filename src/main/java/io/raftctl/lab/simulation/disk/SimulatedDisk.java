package io.raftctl.lab.simulation.disk;

import io.raftctl.storage.Disk;
import io.raftctl.storage.NoRoomException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A disk in memory that tears and loses writes, fails and fills up, controlled by one random
/// generator. For one thread.
///
/// It distinguishes the data that a running process sees from the data that are stored. [#crash()]
/// is a power loss. For each file it undoes any subset of the 512-byte sectors written since the
/// file's last sync. Each of them then has its content from that sync or after any write since, or
/// one of these writes is torn at any byte. (A process may write into a page that the device is
/// reading.) A file that grew may keep any size between the old and the new one. It also undoes any
/// subset of the creations, renames and removals since the last sync of the directory. (A file
/// system with a journal loses only the latest of these changes; one without a journal may lose any
/// of them. A rename is atomic on both.) [#kill()] ends only the process: its writes stay.
///
/// A failed sync behaves as on Linux: some sectors are stored, all are marked as clean, and later
/// syncs do not write them.
///
/// A write may go to the wrong place. This stays unnoticed while the right bytes are in memory, so
/// it is decided only after a power loss: [#misdirect] restores the content of a sector before its
/// last write, and puts the written bytes elsewhere.
///
/// Operations are counted: each call that changes something or syncs is one. So a test can run a
/// script once, and then again for each number with a crash at that operation.
public final class SimulatedDisk implements Disk {
  /// The number of an operation that never comes.
  public static final long NEVER = -(1L << 62);

  /// The size of a sector, the unit of storage, in bytes.
  public static final int SECTOR = 512;

  private final String name;
  private final RandomGenerator random;

  /// The directory as a process sees it.
  private NavigableMap<String, Content> files = new TreeMap<>();

  /// The directory as it is stored.
  private NavigableMap<String, Content> filesSynced = new TreeMap<>();

  /// The changes from the stored directory to the current one.
  private final List<Change> changes = new ArrayList<>();

  private long operations;
  private long crashAt = NEVER;
  private long failAt = NEVER;
  private long reads;
  private long failReadAt = NEVER;
  private long bytesMax = Long.MAX_VALUE;

  /// The creation of a file with such a name limits the disk to `bytesLeftThen` more bytes.
  private @Nullable Predicate<String> limitsAt;

  private long bytesLeftThen;

  /// The names of files for which there was no space, one for each refused creation or write.
  private final List<String> refused = new ArrayList<>();

  /// The files that were deleted under the running process.
  private final List<String> unlinked = new ArrayList<>();

  private boolean copiesOnWrite;
  private boolean remembersWrites;

  /// The operations before the last power loss.
  private long operationsAtCrash;

  /// Grows with each [#crash()] and [#kill()]: files opened before are unusable.
  private int restarts;

  private boolean down;

  /// The power failed, or the process died. The node must not catch this. The test catches it, ends
  /// the node, calls [#crash()] or [#kill()], and starts another node on the disk.
  public static final class SimulatedCrash extends RuntimeException {
    SimulatedCrash(String message) {
      super(message);
    }
  }

  /// An input/output error that [#failAfter] or [#failReadAfter] has asked for. All other errors,
  /// except for [NoRoomException], are mistakes of the caller.
  public static final class InjectedError extends IOException {
    InjectedError(String message) {
      super(message);
    }
  }

  /// A change of the directory: a creation sets a name, a removal removes one, a rename does both.
  private record Change(@Nullable String removed, @Nullable String set, @Nullable Content content) {
    void applyTo(Map<String, Content> target) {
      boolean renamed = removed != null && set != null;
      if (renamed && target.get(removed) != content) {
        return; // The creation before it is lost.
      }
      if (removed != null) {
        target.remove(removed);
      }
      if (set != null && content != null) {
        target.put(set, content);
      }
    }
  }

  /// @param name the name of the disk in error messages
  public SimulatedDisk(String name, RandomGenerator random) {
    this.name = name;
    this.random = random;
  }

  /// Copies the disk, to try another fault on it. Open files stay with this one.
  public SimulatedDisk copy(RandomGenerator otherRandom) {
    SimulatedDisk copy = new SimulatedDisk(name, otherRandom);
    // Each content is copied once, even if it has several names.
    Map<Content, Content> copies = new LinkedHashMap<>();
    UnaryOperator<Content> copyOf = content -> copies.computeIfAbsent(content, Content::copy);
    files.forEach((file, content) -> copy.files.put(file, copyOf.apply(content)));
    filesSynced.forEach((file, content) -> copy.filesSynced.put(file, copyOf.apply(content)));
    for (Change change : changes) {
      Content content = change.content == null ? null : copyOf.apply(change.content);
      copy.changes.add(new Change(change.removed, change.set, content));
    }
    copy.bytesMax = bytesMax;
    copy.copiesOnWrite = copiesOnWrite;
    copy.down = down;
    return copy;
  }

  /// The number of operations so far.
  public long operations() {
    return operations;
  }

  /// Makes the `operation`th call from now on, counted from 1, throw [SimulatedCrash] when it has
  /// begun: it may or may not take effect. From then on every call throws, until [#crash()] or
  /// [#kill()].
  public void crashAfter(long operation) {
    crashAt = operations + operation;
  }

  /// Makes the `operation`th call from now on, counted from 1, fail with an input/output error.
  public void failAfter(long operation) {
    failAt = operations + operation;
  }

  /// Makes the `read`th reading from now on, counted from 1, fail with an input/output error.
  public void failReadAfter(long read) {
    failReadAt = reads + read;
  }

  /// Lets files grow up to this many bytes together. A new file needs a free sector.
  public void limit(long bytes) {
    bytesMax = bytes;
    limitsAt = null;
  }

  /// Limits the disk to this many more bytes as soon as a file with such a name is created.
  public void limitAt(Predicate<String> names, long bytes) {
    limitsAt = names;
    bytesLeftThen = bytes;
  }

  /// How often the creation of a file with such a name, or a write to it, found no space.
  public long refused(Predicate<String> names) {
    return refused.stream().filter(names).count();
  }

  /// From now on a full disk refuses even to overwrite existing bytes.
  public void copyOnWrite() {
    copiesOnWrite = true;
  }

  /// From now on remembers the writes to new files for [#misdirect]. Each is forgotten at the
  /// second power loss after it, because a wrong place is visible after the first one.
  public void rememberWrites() {
    remembersWrites = true;
  }

  /// After a power loss: the whole sectors of a file that were written between the last two power
  /// losses, with the number of the operation in which the last write reached the platter, from 1.
  public NavigableMap<Integer, Long> lastWrites(String file) {
    return known(file).lastWrites();
  }

  /// The content of a sector before its last write, which must be remembered.
  public byte[] before(String file, int sector) {
    return known(file).before(sector).clone();
  }

  /// After a power loss: moves the last write to a sector, which must be remembered, to another
  /// sector, which must exist and must not have been written later.
  public void misdirect(String file, int sector, String wrongFile, int wrongSector) {
    Content right = known(file);
    byte[] before = right.before(sector);
    byte[] written = Arrays.copyOfRange(right.bytes(), sector * SECTOR, (sector + 1) * SECTOR);
    right.put(sector, before);
    known(wrongFile).put(wrongSector, written);
  }

  /// The size of all files, in bytes.
  public long used() {
    long used = 0; // No stream, because each write to a limited disk calls this.
    for (Content content : files.values()) {
      used += content.size();
    }
    return used;
  }

  /// A power loss, after which the power returns.
  public void crash() {
    endProcess();
    NavigableMap<String, Content> survivors = new TreeMap<>(filesSynced);
    double keep = keepRate();
    for (Change change : changes) {
      if (random.nextDouble() < keep) {
        change.applyTo(survivors);
      }
    }
    changes.clear();
    files = survivors;
    filesSynced = new TreeMap<>(survivors);
    for (Content content : survivors.values()) {
      content.crash(random, keepRate(), operationsAtCrash, operations);
    }
    operationsAtCrash = operations;
  }

  /// The process ends, and the machine keeps running.
  public void kill() {
    endProcess();
    files.values().forEach(content -> content.dropCleanPages(random));
  }

  /// The names of all files, as a process sees them; not counted as an operation.
  public List<String> contents() {
    return List.copyOf(files.keySet());
  }

  /// The content of a file, as a process sees it.
  public byte[] contents(String file) {
    return known(file).bytes();
  }

  /// Replaces the content of a file, as if the new one had been synced, to simulate damage or a
  /// mistake of an operator. Open files see it too.
  public void rot(String file, byte[] bytes) {
    Content content = files.computeIfAbsent(file, _ -> new Content(remembersWrites));
    content.become(bytes);
    filesSynced = new TreeMap<>(files);
    changes.clear();
  }

  /// Removes a file, as if it had never existed.
  public void lose(String file) {
    files.remove(file);
    filesSynced = new TreeMap<>(files);
    changes.clear();
  }

  @Override
  public List<String> list() throws IOException {
    requireUp();
    return List.copyOf(files.keySet());
  }

  @Override
  public File open(String file) throws IOException {
    requireUp();
    return new OpenFile(file, existing(file));
  }

  @Override
  public File create(String file) throws IOException {
    boolean crash = operate("create", file);
    if (files.containsKey(file)) {
      throw new IOException(name + "/" + file + ": exists already");
    }
    if (bytesMax != Long.MAX_VALUE && bytesMax - used() < SECTOR) {
      crashIf(crash);
      throw noRoom(file);
    }
    if (limitsAt != null && limitsAt.test(file)) {
      limit(used() + bytesLeftThen);
    }
    Content content = new Content(remembersWrites);
    change(new Change(null, file, content));
    crashIf(crash);
    return new OpenFile(file, content);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    boolean crash = operate("rename", from);
    change(new Change(from, to, existing(from)));
    crashIf(crash);
  }

  @Override
  public void remove(String file) throws IOException {
    boolean crash = operate("remove", file);
    change(new Change(file, null, existing(file)));
    crashIf(crash);
  }

  @Override
  public void syncDirectory() throws IOException {
    crashIf(operate("sync", "the directory"));
    changes.clear();
    filesSynced = new TreeMap<>(files);
  }

  @Override
  public long freeBytes() {
    return bytesMax == Long.MAX_VALUE ? bytesMax : Math.max(0, bytesMax - used());
  }

  /// Deletes all files under the running process, as `rm -r` does.
  public void unlinkAll() {
    unlinked.addAll(files.keySet());
    contents().forEach(this::lose);
  }

  @Override
  public @Nullable String findUnlinked(Predicate<String> names) {
    return unlinked.stream().filter(names).findFirst().orElse(null);
  }

  /// Nobody reads these files again, so they are removed.
  @Override
  public String setAside(String mark) throws IOException {
    for (String file : list()) {
      if (!file.equals(mark)) {
        remove(file);
      }
    }
    syncDirectory();
    remove(mark);
    syncDirectory();
    return name + "/aside";
  }

  /// The disk, as error messages name it.
  @Override
  public String toString() {
    return name;
  }

  private void change(Change change) {
    change.applyTo(files);
    changes.add(change);
  }

  private Content known(String file) {
    Content content = files.get(file);
    if (content == null) {
      throw new IllegalArgumentException("no file " + file);
    }
    return content;
  }

  private Content existing(String file) throws IOException {
    Content content = files.get(file);
    if (content == null) {
      throw new IOException(name + "/" + file + ": no such file");
    }
    return content;
  }

  /// Counts a call.
  ///
  /// @param file the file, or `the directory`; only for the error message
  /// @return whether the crash happens during this call
  private boolean operate(String what, String file) throws IOException {
    requireUp();
    operations++;
    if (operations == failAt) {
      throw new InjectedError(name + ": Input/output error (" + what + " " + file + ")");
    }
    return operations == crashAt;
  }

  private void crashIf(boolean now) {
    if (now) {
      down = true;
      requireUp();
    }
  }

  private void requireUp() {
    if (down) {
      throw new SimulatedCrash(name + " is down since its operation " + operations);
    }
  }

  /// The number of bytes of a write that find space, in whole sectors if not all do. Existing bytes
  /// can be overwritten on a full disk too, unless it copies on write.
  private int room(long size, long position, int length) {
    if (bytesMax == Long.MAX_VALUE) {
      return length; // Saves a walk over all files for nearly every write.
    }
    long room = bytesMax - used();
    long there = copiesOnWrite ? 0 : Math.clamp(size - position, 0, length);
    long end = there + room < length ? (position + there + room) / SECTOR * SECTOR : Long.MAX_VALUE;
    return Math.clamp(end - position, 0, length);
  }

  private NoRoomException noRoom(String file) {
    refused.add(file);
    return new NoRoomException(name + "/" + file + ": No space left on device");
  }

  private void endProcess() {
    restarts++;
    unlinked.clear();
    down = false;
    crashAt = NEVER;
    failAt = NEVER;
    failReadAt = NEVER;
  }

  /// The share of unsynced data that survives: all, nothing or a part.
  private double keepRate() {
    return switch (random.nextInt(4)) {
      case 0 -> 0;
      case 1 -> 1;
      default -> random.nextDouble();
    };
  }

  private final class OpenFile implements File {
    private final String file;
    private final Content content;
    private final int openedAfter = restarts;
    private boolean closed;

    OpenFile(String file, Content content) {
      this.file = file;
      this.content = content;
    }

    @Override
    public long size() throws IOException {
      requireAlive();
      return content.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      requireAlive();
      reads++;
      if (reads == failReadAt) {
        throw new InjectedError(name + "/" + file + ": Input/output error (read)");
      }
      return content.read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      requireAlive();
      boolean crash = operate("write", file);
      int room = room(content.size(), position, source.remaining());
      if (room < source.remaining()) {
        content.write(source.slice(source.position(), room), Math.toIntExact(position));
        crashIf(crash);
        throw noRoom(file);
      }
      content.write(source, Math.toIntExact(position));
      crashIf(crash);
    }

    @Override
    public void truncate(long size) throws IOException {
      sync();
      content.become(Arrays.copyOf(content.bytes(), (int) Math.min(size, content.size())));
    }

    @Override
    public void sync() throws IOException {
      requireAlive();
      try {
        crashIf(operate("sync", file));
      } catch (IOException e) {
        content.failSync(random, operations);
        throw e;
      }
      content.sync(operations);
    }

    @Override
    public void close() {
      closed = true;
    }

    private void requireAlive() throws IOException {
      requireUp();
      if (openedAfter != restarts) {
        throw new SimulatedCrash(name + "/" + file + " was open when the process ended");
      }
      if (closed) {
        throw new IOException(name + "/" + file + ": is closed");
      }
    }
  }
}
