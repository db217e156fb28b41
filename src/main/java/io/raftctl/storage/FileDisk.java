package io.raftctl.storage;

import io.raftctl.system.file.BackgroundSync;
import io.raftctl.system.file.BlockingReads;
import io.raftctl.system.file.LocalFiles;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A real directory. [#open(Path)] locks the file `LOCK` in it, which keeps other processes out
/// until [#close()]. [#list()] shows neither this file, nor those that file managers leave, nor the
/// folders of [DataDirectory#SET_ASIDE].
///
/// Only the owner can read the files, and a directory that this class creates.
///
/// Safe for several threads. A thread that is interrupted while it reads or writes closes the file,
/// as Java's channels do. So threads that use a disk must not be interrupted.
public final class FileDisk implements Disk, AutoCloseable {
  static final String LOCK = "LOCK";

  /// The most bytes that a directory may need for another name.
  private static final int NAME_BYTES = 4096;

  /// The lock covers the file from here on. Windows lets nobody read locked bytes, and the bytes
  /// before hold the process id.
  private static final long LOCK_START = 1024;

  private static final long LOCK_BYTES = Long.MAX_VALUE - LOCK_START;

  /// Directories that this process has locked. The operating system's lock belongs to the process,
  /// and closing any file of a second attempt would release it.
  private static final Set<Path> HELD = new ConcurrentSkipListSet<>();

  private final Path directory;
  private final boolean writable;
  private final OpenedFiles opened;

  /// Null if the directory was opened for reading and without a lock.
  private @Nullable FileChannel lock;

  private FileDisk(Path directory, boolean writable, @Nullable FileChannel lock) {
    this.directory = directory;
    this.writable = writable;
    this.opened = new OpenedFiles(this::keyOf);
    this.lock = lock;
  }

  /// Opens a directory, and creates it and its parents if necessary.
  ///
  /// @throws StorageException if it is in use, or holds files of another program
  public static FileDisk open(Path directory) {
    try {
      createSynced(directory.toAbsolutePath(), true);
      Path real = directory.toRealPath();
      // Checked before the lock is created, so that a directory of another program is not changed.
      if (!Files.exists(real.resolve(LOCK))) {
        requireOursOrEmpty(real);
        LocalFiles.keepOutOfGit(real);
      }
      if (!HELD.add(real)) {
        throw inUse(real, String.valueOf(ProcessHandle.current().pid()));
      }
      FileChannel lock = null;
      try {
        lock = lock(real);
        return new FileDisk(real, true, lock);
      } finally {
        if (lock == null) {
          HELD.remove(real);
        }
      }
    } catch (IOException e) {
      Path path = directory.toAbsolutePath().normalize();
      String cannot = "cannot create the directory " + path;
      throw switch (e) {
        case FileAlreadyExistsException _ ->
            new StorageException(cannot + ": a file is in the way", "choose another --data-dir", e);
        case NoSuchFileException _ -> new StorageException(cannot, "choose another --data-dir", e);
        default -> StorageException.failed(named(path, e, NAME_BYTES));
      };
    }
  }

  /// Opens a directory for reading, even if a node uses it. Nothing in it changes, not even the
  /// file `LOCK`, and a node may start to use it meanwhile.
  ///
  /// @throws StorageException if there is no such directory, or it cannot be read
  public static FileDisk openForReading(Path directory) {
    try {
      Path real = directory.toRealPath();
      if (!Files.isDirectory(real)) {
        throw new StorageException(directory + " is no directory", "give a node's data directory");
      }
      return new FileDisk(real, false, null);
    } catch (NoSuchFileException e) {
      throw new StorageException(
          "there is no directory " + directory, "give a node's data directory", e);
    } catch (IOException e) {
      throw StorageException.failed(named(directory, e));
    }
  }

  /// Whether a node is using the directory now.
  public boolean isInUse() throws IOException {
    if (HELD.contains(directory)) {
      return true;
    }
    Path file = directory.resolve(LOCK);
    if (!Files.exists(file)) {
      return false; // A copy that no node has opened yet.
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        FileLock shared = channel.tryLock(LOCK_START, LOCK_BYTES, true)) {
      return shared == null;
    } catch (IOException e) {
      throw named(file, e);
    }
  }

  /// Locks a directory that was opened for reading, so that no node can use it until this is
  /// closed. A copy without the file `LOCK`, which no node has opened yet, is not locked.
  ///
  /// @throws StorageException if a node uses it
  public void lockAgainstNodes() throws IOException {
    if (lock != null || !Files.exists(directory.resolve(LOCK))) {
      return;
    }
    if (!HELD.add(directory)) {
      throw stopFirst(String.valueOf(ProcessHandle.current().pid()));
    }
    try {
      lock = lockShared(directory.resolve(LOCK));
    } finally {
      if (lock == null) {
        HELD.remove(directory);
      }
    }
  }

  private FileChannel lockShared(Path file) throws IOException {
    FileChannel channel = null;
    boolean locked = false;
    try {
      channel = FileChannel.open(file, StandardOpenOption.READ);
      locked = channel.tryLock(LOCK_START, LOCK_BYTES, true) != null;
      if (!locked) {
        throw stopFirst(holder(channel));
      }
      return channel;
    } catch (IOException e) {
      throw named(file, e);
    } finally {
      if (channel != null && !locked) {
        channel.close();
      }
    }
  }

  private StorageException stopFirst(String pid) {
    return new StorageException(
        "data directory %s is in use by a raftctl node (pid %s)".formatted(directory, pid),
        "stop that node first");
  }

  @Override
  public List<String> list() throws IOException {
    return list(directory);
  }

  @Override
  public File open(String name) throws IOException {
    return open(name, writable ? StandardOpenOption.WRITE : StandardOpenOption.READ);
  }

  @Override
  public File create(String name) throws IOException {
    requireWritable();
    return open(name, StandardOpenOption.CREATE_NEW);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    requireWritable();
    try {
      opened.forget(from);
      opened.forget(to);
      LocalFiles.rename(path(from), path(to));
      opened.opened(to);
    } catch (IOException e) {
      throw named(path(from), e, NAME_BYTES);
    }
  }

  @Override
  public void remove(String name) throws IOException {
    requireWritable();
    try {
      opened.forget(name);
      LocalFiles.delete(path(name));
    } catch (IOException e) {
      throw named(path(name), e);
    }
  }

  @Override
  public void syncDirectory() throws IOException {
    requireWritable();
    sync(directory);
  }

  @Override
  public long freeBytes() {
    // Unlike Files.getFileStore, this does not read the table of mounts.
    long free = directory.toFile().getUsableSpace();
    return free == 0 && directory.toFile().getTotalSpace() == 0 ? Long.MAX_VALUE : free;
  }

  @Override
  public @Nullable String findUnlinked(Predicate<String> names) throws IOException {
    return opened.findUnlinked(names);
  }

  /// Moves the files into a folder inside the directory, because that may be a mount point.
  @Override
  public String setAside(String mark) throws IOException {
    requireWritable();
    int number = 1;
    while (Files.exists(path(DataDirectory.SET_ASIDE + number).resolve(mark))) {
      number++;
    }
    Path folder = path(DataDirectory.SET_ASIDE + number);
    if (!Files.isDirectory(folder)) {
      LocalFiles.createPrivateDirectory(folder);
    }
    moveInto(folder, list().stream().filter(name -> !name.equals(mark)).toList());
    moveInto(folder, List.of(mark));
    return folder.toString();
  }

  private void moveInto(Path folder, List<String> names) throws IOException {
    for (String name : names) {
      opened.forget(name);
      LocalFiles.rename(path(name), folder.resolve(name));
    }
    sync(folder);
    syncDirectory();
  }

  /// Unlocks the directory. Files opened from it must be closed before.
  @Override
  public void close() {
    FileChannel held = lock;
    if (held == null) {
      return;
    }
    try {
      held.close();
    } catch (IOException e) {
      throw StorageException.failed(named(directory.resolve(LOCK), e));
    } finally {
      HELD.remove(directory);
    }
  }

  /// The directory, as error messages name it.
  @Override
  public String toString() {
    return directory.toString();
  }

  private File open(String name, StandardOpenOption how) throws IOException {
    Path path = path(name);
    try {
      FileChannel channel =
          how == StandardOpenOption.CREATE_NEW
              ? LocalFiles.createPrivate(path)
              : FileChannel.open(path, EnumSet.of(StandardOpenOption.READ, how));
      opened.opened(name);
      return new OpenFile(path, channel);
    } catch (IOException e) {
      throw how == StandardOpenOption.CREATE_NEW ? named(path, e, NAME_BYTES) : named(path, e);
    }
  }

  private void requireWritable() throws IOException {
    if (!writable) {
      throw new IOException(directory + ": it was opened to be read only");
    }
  }

  private Path path(String name) {
    return directory.resolve(name);
  }

  private static List<String> list(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths
          .map(path -> path.getFileName().toString())
          .filter(name -> !name.equals(LOCK) && !LocalFiles.isClutter(name))
          .filter(name -> !name.startsWith(DataDirectory.SET_ASIDE))
          .sorted()
          .toList();
    }
  }

  private static void createSynced(Path directory, boolean isPrivate) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = directory.getParent();
    if (parent != null) {
      createSynced(parent, false);
    }
    try {
      if (isPrivate) {
        LocalFiles.createPrivateDirectory(directory);
      } else {
        Files.createDirectory(directory);
      }
    } catch (FileAlreadyExistsException e) {
      // Since the check, another node may have created it as a parent of its own directory.
      if (!Files.isDirectory(directory)) {
        throw e;
      }
    }
    if (parent != null) {
      sync(parent);
    }
  }

  private static void sync(Path directory) throws IOException {
    try {
      LocalFiles.syncDirectory(directory);
    } catch (IOException e) {
      throw named(directory, e);
    }
  }

  private static void requireOursOrEmpty(Path directory) throws IOException {
    List<String> names = list(directory);
    ByteBuffer identity = ByteBuffer.allocate(ControlBlock.BYTES);
    Path file = directory.resolve(DataDirectory.IDENTITY);
    if (Files.isRegularFile(file)) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        channel.read(identity, 0);
      } catch (IOException e) {
        throw named(file, e);
      }
    }
    if (!names.isEmpty() && !DataDirectory.mayBeOurs(names, identity.flip())) {
      throw DataDirectory.usedByAnotherProgram(directory.toString(), names);
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(LOCK),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.CREATE);
    try {
      FileLock held = channel.tryLock(LOCK_START, LOCK_BYTES, false);
      if (held == null) {
        // Only a node locks it exclusively, and writes its process id.
        throw channel.tryLock(LOCK_START, LOCK_BYTES, true) == null
            ? inUse(directory, holder(channel))
            : new StorageException(
                "data directory " + directory + " is being read by a command such as 'recover'",
                "wait until it has ended");
      }
      // The file may belong to another program: LevelDB, for example, has one of this name. Nothing
      // has been written to it yet.
      requireOursOrEmpty(directory);
      hideFiles(directory);
      byte[] pid = (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII);
      // Written before the truncation, so that an existing file keeps its block. So this works even
      // on a full disk.
      channel.write(ByteBuffer.wrap(pid), 0);
      channel.truncate(pid.length);
      return channel;
    } catch (IOException | StorageException e) {
      channel.close();
      throw e;
    }
  }

  /// Takes the permissions of other users from the files. Earlier releases and copies may have left
  /// some, and segments are reused for new entries.
  private static void hideFiles(Path directory) throws IOException {
    for (String name : Stream.concat(list(directory).stream(), Stream.of(LOCK)).toList()) {
      LocalFiles.makePrivate(directory.resolve(name));
    }
  }

  private static String holder(FileChannel channel) throws IOException {
    ByteBuffer pid = ByteBuffer.allocate(32);
    channel.read(pid, 0);
    return new String(pid.array(), 0, pid.position(), StandardCharsets.US_ASCII).strip();
  }

  private static StorageException inUse(Path directory, String pid) {
    return new StorageException(
        "data directory %s is in use by another raftctl node (pid %s)".formatted(directory, pid),
        "stop it or choose another --data-dir");
  }

  /// The same failure with the file's name and the reason; Java gives only one of them.
  private static IOException named(Path path, IOException cause) {
    return new IOException(path + ": " + reason(cause), cause);
  }

  /// The same for an operation that needs this many more bytes.
  private static IOException named(Path path, IOException cause, long bytes) {
    String message = path + ": " + reason(cause);
    return isFull(path, cause, bytes) ? new NoRoomException(message, cause) : named(path, cause);
  }

  /// Java passes on only the operating system's message, in the user's language, and no error
  /// number. So apart from the English messages, the free space decides. A false positive is
  /// harmless, because the operation has failed in any case.
  private static boolean isFull(Path path, IOException cause, long bytes) {
    String words = String.valueOf(cause.getMessage());
    if (words.matches(
        "(?s).*(No space left on device|Dis[kc] quota exceeded|not enough space on the disk).*")) {
      return true;
    }
    if (cause.getClass() != IOException.class && cause.getClass() != FileSystemException.class) {
      return false; // Java has a more specific exception for this error.
    }
    try {
      return Files.getFileStore(path.getParent()).getUsableSpace() < bytes;
    } catch (IOException e) {
      return false; // The free space is unknown.
    }
  }

  private static String reason(IOException cause) {
    return switch (cause) {
      case NoSuchFileException _ -> "no such file";
      case FileAlreadyExistsException _ -> "exists already";
      case AccessDeniedException _ -> "permission denied";
      case FileSystemException failure when failure.getReason() != null -> failure.getReason();
      case ClosedChannelException _ -> "the file was closed, perhaps by an interrupt";
      default -> String.valueOf(cause.getMessage());
    };
  }

  private record OpenFile(Path path, FileChannel channel, BackgroundSync background)
      implements File {
    OpenFile(Path path, FileChannel channel) {
      this(path, channel, new BackgroundSync(channel));
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return BlockingReads.run(() -> readHere(target, position));
    }

    private int readHere(ByteBuffer target, long position) throws IOException {
      try {
        int total = 0;
        int count = 0;
        while (target.hasRemaining() && count >= 0) {
          count = channel.read(target, position + total);
          total += Math.max(0, count);
        }
        return total;
      } catch (ClosedByInterruptException e) {
        throw new InterruptedIOException(path + ": " + reason(e));
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      int length = source.remaining();
      try {
        long next = position;
        while (source.hasRemaining()) {
          next += channel.write(source, next);
        }
      } catch (IOException e) {
        throw named(path, e, length);
      }
    }

    @Override
    public boolean allocateZeros(long bytes) {
      return LocalFiles.allocateZeros(path, bytes);
    }

    @Override
    public void truncate(long size) throws IOException {
      try {
        channel.truncate(size);
      } catch (IOException e) {
        throw named(path, e);
      }
      sync();
    }

    /// Syncs the data and the size; other attributes of the file may be lost.
    @Override
    public void sync() throws IOException {
      try {
        background.await();
        channel.force(false);
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    @Override
    public void beginSync() throws IOException {
      try {
        background.begin();
      } catch (IOException e) {
        throw named(path, e);
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  /// Null if there is no such file. Windows has no keys, so only a deletion shows there.
  private @Nullable Object keyOf(String name) throws IOException {
    try {
      Object key =
          Files.readAttributes(directory.resolve(name), BasicFileAttributes.class).fileKey();
      return key == null ? name : key;
    } catch (NoSuchFileException e) {
      return null;
    }
  }
}
