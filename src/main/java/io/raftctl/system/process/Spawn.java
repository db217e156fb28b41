package io.raftctl.system.process;

import io.raftctl.system.Libc;
import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One start of a [UserProgram] by `posix_spawn`, on Linux.
final class Spawn implements AutoCloseable {
  // Constants of Linux.
  private static final int ENOEXEC = 8;
  private static final int O_CLOEXEC = 0x80000;
  private static final int POSIX_SPAWN_SETSIGDEF = 4;
  private static final int POSIX_SPAWN_SETSIGMASK = 8;
  private static final int SIG_IGN = 1;

  /// The signals that this process may catch although its caller ignores them: QUIT, USR1, USR2,
  /// PIPE, ALRM, TSTP, TTIN, TTOU and XFSZ.
  private static final List<Integer> CAUGHT_SIGNALS = List.of(3, 10, 12, 13, 14, 20, 21, 22, 25);

  /// Other threads may open this many files during a start.
  private static final int NEW_DESCRIPTORS_MAX = 64;

  private static final String DESCRIPTORS = "/proc/self/fd/";

  private final InheritedState caller = InheritedState.CURRENT;
  private final UserProgram program;
  private final Libc libc = new Libc();
  private final long actions = libc.structure().address();
  private final long attributes = libc.structure().address();

  /// The descriptors that the program gets.
  private final List<Integer> passed = new ArrayList<>(caller.descriptors());

  /// The descriptors of pipes, which this process closes after the start.
  private final List<Integer> temporary = new ArrayList<>();

  Spawn(UserProgram program) {
    this.program = program;
    Libc.call("posix_spawn_file_actions_init", actions);
    Libc.call("posix_spawnattr_init", attributes);
    Libc.call(
        "posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
    Libc.call(
        "posix_spawnattr_setsigdefault", attributes, libc.signalSet(~caller.ignoredSignals()));
    Libc.call("posix_spawnattr_setsigmask", attributes, libc.signalSet(caller.blockedSignals()));
  }

  /// @param input a file that replaces the standard input; null for none
  Process withCallersStreams(@Nullable Path input) throws IOException {
    if (input != null) {
      Libc.call("posix_spawn_file_actions_addopen", actions, 0, libc.string(input.toString()));
      passed.add(0);
    }
    return SpawnedProcess.withoutPipes(start());
  }

  Process withPipes() throws IOException {
    List<Closeable> opened = new ArrayList<>();
    try {
      FileOutputStream in = new FileOutputStream(pipeFor(0));
      opened.add(in);
      FileInputStream out = new FileInputStream(pipeFor(1));
      opened.add(out);
      FileInputStream err = new FileInputStream(pipeFor(2));
      opened.add(err);
      return new SpawnedProcess(start(), in, out, err);
    } catch (IOException e) {
      for (Closeable stream : opened) {
        stream.close();
      }
      throw e;
    }
  }

  /// Makes a pipe a standard stream of the program.
  ///
  /// @return the name of the other end, because Java can open a file only by its name
  private String pipeFor(int stream) throws IOException {
    MemorySegment ends = libc.structure();
    if (Libc.call("pipe2", ends.address(), O_CLOEXEC) != 0) {
      throw new IOException("too many files are open");
    }
    int reader = Libc.integer(ends, 0);
    int writer = Libc.integer(ends, 1);
    temporary.addAll(List.of(reader, writer));
    Libc.call("posix_spawn_file_actions_adddup2", actions, stream == 0 ? reader : writer, stream);
    passed.add(stream);
    return DESCRIPTORS + (stream == 0 ? writer : reader);
  }

  /// Starts the program, and returns its process id.
  private int start() throws IOException {
    String directory = program.directory().toString();
    if (!directory.isEmpty()) {
      Libc.call("posix_spawn_file_actions_addchdir_np", actions, libc.string(directory));
    }
    closeFilesOfJava();
    MemorySegment pid = libc.structure();
    int error = spawn(program.words(), pid);
    if (error == ENOEXEC) { // A script without "#!". Like env(1), let the shell run it.
      Stream<String> shell = Stream.of("/bin/sh", "-c", "exec \"$0\" \"$@\"");
      error = spawn(Stream.concat(shell, program.words().stream()).toList(), pid);
    }
    if (error != 0) {
      throw new StartFailure(error, Libc.errorText(error), program);
    }
    return Libc.integer(pid, 0);
  }

  /// Java does not mark its files and sockets to be closed at `exec`.
  private void closeFilesOfJava() throws IOException {
    String[] open = new File(DESCRIPTORS).list();
    if (open == null) {
      throw new IOException("cannot list " + DESCRIPTORS);
    }
    int end = NEW_DESCRIPTORS_MAX;
    for (String descriptor : open) {
      end = Math.max(end, Integer.parseInt(descriptor) + NEW_DESCRIPTORS_MAX);
    }
    for (int descriptor = 0; descriptor < end; descriptor++) {
      if (!passed.contains(descriptor)) {
        Libc.call("posix_spawn_file_actions_addclose", actions, descriptor);
      }
    }
  }

  /// A program ignores only the signals that this process ignores. So the handlers of the caller's
  /// ignored signals are removed for this moment.
  ///
  /// @return the number of the error; 0 for none
  private int spawn(List<String> words, MemorySegment pid) {
    long name = libc.string(words.getFirst());
    long arguments = libc.strings(words);
    long environment = libc.strings(caller.environmentWith(program.variables()));
    synchronized (Spawn.class) {
      Map<Integer, Long> handlers = new TreeMap<>();
      for (int signal : CAUGHT_SIGNALS) {
        if ((caller.ignoredSignals() & 1L << (signal - 1)) != 0) {
          long handler = libc.structure().address();
          handlers.put(signal, handler);
          Libc.call("sigaction", signal, 0, handler);
          Libc.call("signal", signal, SIG_IGN);
        }
      }
      int error =
          Libc.call(
              "posix_spawnp", pid.address(), name, actions, attributes, arguments, environment);
      handlers.forEach((signal, handler) -> Libc.call("sigaction", signal, handler, 0));
      return error;
    }
  }

  @Override
  public void close() {
    temporary.forEach(descriptor -> Libc.call("close", descriptor));
    Libc.call("posix_spawn_file_actions_destroy", actions);
    Libc.call("posix_spawnattr_destroy", attributes);
    libc.close();
  }
}
