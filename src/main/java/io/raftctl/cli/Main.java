package io.raftctl.cli;

import io.raftctl.api.ExitCode;
import io.raftctl.api.SingleRequest;
import io.raftctl.cli.command.OutputOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.StandardOutput;
import io.raftctl.system.process.ParentWatch;
import io.raftctl.system.process.ProcessArguments;
import io.raftctl.system.process.ProcessExit;
import io.raftctl.system.terminal.Terminals;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/// The entry point on Java 25. It hands the command line to [Raftctl].
public final class Main {
  /// The exit code after SIGKILL, by which the launcher ends a program without memory.
  private static final int KILLED = 137;

  /// Added to our exit codes if the launcher waits for them, so that it can tell them from Java's
  /// own.
  private static final int LAUNCHER_CODE_OFFSET = 64;

  /// Most commands are over before the launcher needs to be watched.
  private static final long LAUNCHER_WATCH_DELAY_NANOS = 1_000_000_000;

  private Main() {}

  /// Runs one command and exits with its code.
  public static void main(String[] args) {
    // Numbers and dates in the output look the same in every country, because scripts read them.
    Locale.setDefault(Locale.US);
    // No option uses these features of picocli, and their classes would delay each command.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.*");
    // Netty's flight recorder events would add 50 ms to each start.
    System.setProperty("io.netty.jfr.enabled", "false");
    // Otherwise Netty looks for a network card, and warns on standard error if there is none.
    System.setProperty("io.netty.machineId", "00:00:00:00:00:01");
    SingleRequest.prepare();
    Long launcher = Long.getLong("raftctl.attended");
    if (launcher != null) {
      endWithParent(launcher, LAUNCHER_WATCH_DELAY_NANOS);
    } else {
      ProcessExit.followSignals();
    }
    Long oldJava = Long.getLong("raftctl.parent");
    if (oldJava != null) {
      endWithParent(oldJava, 0);
    }
    Thread.setDefaultUncaughtExceptionHandler(Main::reportUncaught);
    Terminals.useUtf8();
    StandardOutput out = new StandardOutput();
    Console console = Console.ofProcess(out);
    ExitCode code = run(console, List.of(args));
    console.out().flush();
    String failure = out.failure();
    boolean reported = code != ExitCode.DONE && code != ExitCode.NEGATIVE;
    if (failure != null && !reported) {
      Report report = OutputOptions.report(console, List.of(args));
      code =
          report.failed(
              "cannot write to standard output: " + failure,
              "check the disk or the program that reads it");
    }
    System.exit(code.code() + (launcher == null ? 0 : LAUNCHER_CODE_OFFSET));
  }

  /// Ends this process once the process that waits for it was killed.
  private static void endWithParent(long parent, long delayNanos) {
    // A lambda would delay the start, because the start-up cache is built without this thread.
    Runnable watch =
        new Runnable() {
          @Override
          public void run() {
            LockSupport.parkNanos(delayNanos);
            ParentWatch.awaitEnd(parent);
            Runtime.getRuntime().halt(KILLED);
          }
        };
    Thread.ofPlatform().name("parent watch").daemon().start(watch);
  }

  /// A program that has run out of memory can be in any state, so it ends at once. With the
  /// launcher, Java itself sees to that.
  private static void reportUncaught(Thread thread, Throwable error) {
    if (error instanceof OutOfMemoryError) {
      try {
        System.err.println("raftctl: out of memory: give it more, as with java -Xmx2g -jar");
      } finally {
        Runtime.getRuntime().halt(KILLED);
      }
    }
    System.err.print("Exception in thread \"" + thread.getName() + "\" ");
    error.printStackTrace(System.err);
  }

  private static ExitCode run(Console console, List<String> given) {
    List<String> arguments = ProcessArguments.original(given);
    if (ProcessArguments.exceedLocale(given, arguments)) {
      return OutputOptions.report(console, given)
          .misused(
              "the locale does not allow all characters of the arguments", "set LC_ALL=C.UTF-8");
    }
    return new Raftctl(console).run(arguments);
  }
}
