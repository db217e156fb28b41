package io.raftctl.system.process;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A process and all of its descendants, as Linux shows them in `/proc`.
///
/// It determines whether a reply is complete. A read of a pipe blocks only while the pipe is empty.
/// So a program that is blocked in a read of its standard input has received the whole command, and
/// has written its whole reply. A program that has not read the command yet does not look blocked,
/// because a write to a pipe makes the reader runnable before the write returns.
///
/// Files are kept open, because opening one costs as much as several reads. Any thread may call it.
public final class ProcessTree implements AutoCloseable {
  private static final int FILE_BYTES_MAX = 4096;
  private static final int FILES_MAX = 256;

  /// The standard input of a process that has none, as a shell starts it in the background.
  private static final String NO_INPUT = "/dev/null";

  /// The position of the number of threads among the fields of `stat` that follow the name.
  private static final int THREADS_FIELD = 17;

  /// The numbers of system calls on this processor.
  ///
  /// @param events `poll`, `accept` and similar calls
  private record Calls(String read, List<String> waitForChild, List<String> events) {}

  private static final @Nullable Calls CALLS =
      switch (System.getProperty("os.name") + " " + System.getProperty("os.arch")) {
        case "Linux amd64" ->
            new Calls(
                "0",
                List.of("61", "247"),
                List.of("7", "23", "43", "232", "270", "271", "281", "288"));
        case "Linux aarch64" ->
            new Calls("63", List.of("260", "95"), List.of("22", "72", "73", "202", "242"));
        default -> null;
      };

  private final String root;
  private final byte[] buffer = new byte[FILE_BYTES_MAX];
  private final SortedMap<String, RandomAccessFile> files = new TreeMap<>();

  /// The number of processes at the last inspection.
  private int processes;

  /// The only child of the root, if the root was waiting for it at the last inspection; otherwise
  /// null. The root goes on waiting as long as that child runs, so it needs no inspection.
  private @Nullable String onlyChild;

  /// @param root the ancestor of all processes
  public ProcessTree(long root) {
    this.root = String.valueOf(root);
  }

  /// The current activity of all processes together.
  public synchronized Activity activity() {
    if (CALLS != null
        && onlyChild != null
        && inspect(CALLS, onlyChild, true) == Activity.READS
        && processes == 1) {
      return Activity.READS;
    }
    onlyChild = null;
    return activity(true);
  }

  /// The same without the background: processes without input, such as those that a shell starts
  /// with `&`. If a thread waits for the next command, all other threads and processes that could
  /// read it are also in the background.
  public synchronized Activity foreground() {
    return activity(false);
  }

  private Activity activity(boolean all) {
    if (CALLS == null) {
      return Activity.UNKNOWN;
    }
    // The output of one process may wake the next process of a pipeline just after the next process
    // was seen asleep. The first inspection proves that the first process is done, the second
    // inspection proves it for the second process, and so on.
    Activity now = inspect(CALLS, root, all);
    int rounds = processes - 1; // The shell that started them forwards no data.
    for (int round = 1;
        round < rounds && now != Activity.BUSY && now != Activity.UNKNOWN;
        round++) {
      now = inspect(CALLS, root, all);
      rounds = processes - 1;
    }
    return now;
  }

  /// Inspects the threads of a process and its descendants once.
  ///
  /// @param all whether the background counts, too
  private Activity inspect(Calls calls, String first, boolean all) {
    processes = 0;
    if (files.size() > FILES_MAX) {
      close(); // A shell may start many short processes.
    }
    String commands = all ? "" : input(root);
    Set<Activity> readers = EnumSet.noneOf(Activity.class); // Of those that could read a command.
    Set<Activity> others = EnumSet.noneOf(Activity.class);
    Deque<String> left = new ArrayDeque<>(List.of(first));
    while (!left.isEmpty()) {
      processes++;
      String process = left.removeFirst();
      String input = all ? "" : input(process);
      String tasks = "/proc/" + process + "/task/";
      String mainStat = statOrEmpty(tasks + process);
      String[] threads = hasOneThread(mainStat) ? new String[] {process} : threads(tasks, process);
      for (String thread : threads) {
        try {
          String stat = hasOneThread(mainStat) ? mainStat : read(tasks + thread + "/stat");
          Activity now =
              input.equals(NO_INPUT)
                  ? null
                  : activity(tasks + thread, stat, threads.length == 1, calls);
          if (now == Activity.BUSY && all) {
            return now;
          }
          if (now != null) {
            (input.equals(commands) ? readers : others).add(now);
          }
          String listed = read(tasks + thread + "/children");
          List<String> children = listed.isEmpty() ? List.of() : List.of(listed.split(" "));
          boolean waitsForChild = now == null && threads.length == 1 && !input.equals(NO_INPUT);
          if (all && process.equals(root)) {
            onlyChild = waitsForChild && children.size() == 1 ? children.getFirst() : null;
          }
          // A child that is waited for is no background, even if it has no input or is just ending.
          if (!all
              && waitsForChild
              && children.stream().map(ProcessTree::input).allMatch(NO_INPUT::equals)) {
            return Activity.BUSY;
          }
          left.addAll(children);
        } catch (IOException e) {
          close(); // The process may have ended, and then its files cannot be read.
          return new File(tasks + thread).exists() ? Activity.UNKNOWN : Activity.BUSY;
        }
      }
    }
    if (!all && readers.isEmpty()) {
      return Activity.BUSY; // A shell redirects its own input while it runs `CMD </dev/null`.
    }
    if (!all && readers.contains(Activity.READS)) {
      others.add(Activity.READS);
    } else {
      others.addAll(readers);
    }
    // If no process waits for anything, the program is about to end, or has just ended.
    return others.isEmpty() ? Activity.BUSY : Collections.min(others);
  }

  /// The file that is the standard input of a process, or [#NO_INPUT].
  private static String input(String process) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process + "/fd/0")).toString();
    } catch (NoSuchFileException e) {
      return NO_INPUT; // It is closed, or the process has ended.
    } catch (IOException e) {
      return "unknown"; // The process belongs to another user.
    }
  }

  /// Whether a thread neither runs nor is stopped.
  ///
  /// @param stat the state is the letter behind the name, which may contain parentheses itself
  private static boolean isAsleep(String stat) {
    int name = stat.lastIndexOf(") ");
    return name >= 0 && "SDZ".indexOf(stat.charAt(name + 2)) >= 0;
  }

  private String statOrEmpty(String thread) {
    try {
      return read(thread + "/stat");
    } catch (IOException e) {
      return ""; // The process has just ended; the next read detects that.
    }
  }

  private static boolean hasOneThread(String stat) {
    int space = stat.lastIndexOf(") ") + 1;
    for (int field = 0; field < THREADS_FIELD && space > 0; field++) {
      space = stat.indexOf(' ', space + 1);
    }
    return space > 0 && stat.startsWith(" 1 ", space);
  }

  private static String[] threads(String tasks, String process) {
    String[] threads = new File(tasks).list();
    return threads == null ? new String[] {process} : threads;
  }

  /// The activity of a thread, by the system call that it is blocked in.
  ///
  /// @param thread its folder
  /// @param alone whether its process has no other thread
  /// @return null if the thread has ended, or waits for a child
  private @Nullable Activity activity(String thread, String stat, boolean alone, Calls calls)
      throws IOException {
    // A process that was stopped within a system call still shows that call, so `stat` must show
    // that it is not stopped. `stat` comes first, because the process may be resumed before the
    // second file is read.
    if (!isAsleep(stat)) {
      return Activity.BUSY;
    }
    // The number and arguments of the call; `running` or -1 if there is none.
    String blocked = read(thread + "/syscall");
    if (blocked.equals("-1 0x0 0x0")) {
      return null; // The process has ended, and its parent has not collected its status yet.
    }
    String call = blocked.substring(0, Math.max(0, blocked.indexOf(' ')));
    if (call.isEmpty() || call.equals("-1")) {
      return Activity.BUSY;
    }
    if (call.equals(calls.read) && blocked.startsWith(" 0x0 ", call.length())) {
      return Activity.READS;
    }
    if (calls.waitForChild.contains(call)) {
      return null;
    }
    // A single thread waits for a timer, a lock, a file, or the output of a child.
    return alone && !calls.events.contains(call) ? Activity.SLEEPS : Activity.WAITS;
  }

  private String read(String name) throws IOException {
    RandomAccessFile file = files.get(name);
    if (file == null) {
      file = new RandomAccessFile(name, "r");
      files.put(name, file);
    }
    file.seek(0);
    int length = Math.max(0, file.read(buffer));
    return new String(buffer, 0, length, StandardCharsets.US_ASCII).strip();
  }

  @Override
  public synchronized void close() {
    for (RandomAccessFile file : files.values()) {
      try {
        file.close();
      } catch (IOException e) {
        // The file was only read, so the failure has no effect.
      }
    }
    files.clear();
  }
}
