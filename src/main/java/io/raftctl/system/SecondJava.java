package io.raftctl.system;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs raftctl on a newer Java, in such a way that both processes act like one. An old Java cannot
 * replace its own process.
 *
 * <p>The second Java gets the options and the streams of the first. The first one forwards signals,
 * and ends as the second one does. SIGKILL and SIGSTOP cannot be forwarded, so the second one
 * watches the first ({@code ParentWatch}). This class is compiled for Java 8.
 */
public final class SecondJava {
  /** The signals that end a process. Their exit codes follow. */
  private static final List<String> ENDING = Arrays.asList("HUP", "INT", "TERM");

  private static final List<Integer> ENDING_CODES = Arrays.asList(129, 130, 143);
  private static final List<String> FOR_COMMANDS = Arrays.asList("USR1", "USR2", "ALRM");

  /** A terminal sends Ctrl-C to both processes, and {@code ps} marks such processes with +. */
  private static final String FORWARD =
      "case $1:$(ps -o stat= -p \"$2\" 2>/dev/null) in INT:*+*) ;; *) kill -s \"$1\" \"$2\" ;;"
          + " esac";

  private static final long SIGNAL_MILLIS_MAX = 1000;

  private final Process process;
  private final Set<String> received = ConcurrentHashMap.newKeySet();

  private SecondJava(Process process) {
    this.process = process;
  }

  /**
   * Runs a main class to its end, and returns the exit code. If a signal has ended it, the same
   * signal ends this process.
   */
  public static int run(File java, Class<?> main, List<String> arguments)
      throws IOException, InterruptedException, ReflectiveOperationException {
    List<String> command = new ArrayList<>();
    command.add(java.getPath());
    command.addAll(Arrays.asList("-XX:-UsePerfData", "-XX:+IgnoreUnrecognizedVMOptions"));
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("-Draftctl.parent=" + ownPid());
    command.addAll(Arrays.asList("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(arguments);
    if (File.separatorChar == '\\') {
      // This Java has put ? in place of each character that the system's code page lacks.
      if (String.join("", arguments).contains("?")) {
        throw new IOException(
            "an old Java cannot pass on all characters of the arguments; run the jar with " + java);
      }
      // Java for Windows escapes no quotes by itself.
      command.subList(1, command.size()).replaceAll(SecondJava::quoted);
    }
    return new SecondJava(new ProcessBuilder(command).inheritIO().start()).await();
  }

  private static String quoted(String argument) {
    return '"' + argument.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1").replace("\"", "\\\"") + '"';
  }

  private int await() throws InterruptedException, ReflectiveOperationException {
    Class<?> type = Class.forName("sun.misc.SignalHandler");
    for (List<String> signals : Arrays.asList(ENDING, FOR_COMMANDS)) {
      for (String signal : signals) {
        InvocationHandler forward = (proxy, method, parameters) -> forward(signal);
        handle(signal, Proxy.newProxyInstance(null, new Class<?>[] {type}, forward));
      }
    }
    int code = process.waitFor();
    int ending = ENDING_CODES.indexOf(code);
    if (ending >= 0 && received.contains(ENDING.get(ending))) {
      handle(ENDING.get(ending), type.getField("SIG_DFL").get(null));
      if (shell("kill -s \"$1\" $PPID", ENDING.get(ending), "")) {
        Thread.sleep(SIGNAL_MILLIS_MAX);
      }
    }
    return code;
  }

  private Object forward(String signal) throws InterruptedException, ReflectiveOperationException {
    received.add(signal);
    shell(FORWARD, signal, pid());
    return null;
  }

  /** Returns false if there is no shell. On Windows, both processes get each signal anyway. */
  private static boolean shell(String script, String signal, String pid)
      throws InterruptedException {
    try {
      return new ProcessBuilder("/bin/sh", "-c", script, "sh", signal, pid).start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Java's class for signals is no official API, so the compiler does not offer it. */
  private static void handle(String name, Object handler) throws ReflectiveOperationException {
    Class<?> signal = Class.forName("sun.misc.Signal");
    try {
      signal
          .getMethod("handle", signal, Class.forName("sun.misc.SignalHandler"))
          .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
    } catch (InvocationTargetException e) {
      // The system lacks this signal.
    }
  }

  private String pid() throws ReflectiveOperationException {
    try {
      return Process.class.getMethod("pid").invoke(process).toString();
    } catch (NoSuchMethodException java8) {
      Field pid = process.getClass().getDeclaredField("pid");
      pid.setAccessible(true);
      return pid.get(process).toString();
    }
  }

  private static String ownPid() throws ReflectiveOperationException {
    try {
      Class<?> handle = Class.forName("java.lang.ProcessHandle");
      return handle.getMethod("pid").invoke(handle.getMethod("current").invoke(null)).toString();
    } catch (ClassNotFoundException java8) {
      return ManagementFactory.getRuntimeMXBean().getName().replaceFirst("@.*", "");
    }
  }
}
