package io.raftctl.system.process;

import io.raftctl.system.Libc;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A child process that [Spawn] has started. A thread of its own collects the exit code.
final class SpawnedProcess extends Process {
  private static final int SIGNAL_BITS = 0x7f;

  private final ProcessHandle handle;
  private final OutputStream pipeToProgram;
  private final InputStream pipeFromProgram;
  private final OutputStream in;
  private final InputStream out;
  private final InputStream err;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final CompletableFuture<Process> exit = new CompletableFuture<>();
  private volatile int exitCode;

  /// @param err its reader closes it, at the end of the stream
  SpawnedProcess(int pid, OutputStream in, InputStream out, InputStream err) {
    this.handle = ProcessHandle.of(pid).orElseThrow(); // It exists until its code is collected.
    this.pipeToProgram = in;
    this.pipeFromProgram = out;
    this.in = new BufferedOutputStream(in);
    this.out = new BufferedInputStream(out);
    this.err = new BufferedInputStream(err);
    Thread.ofPlatform().daemon().name("program-exit-" + pid).start(() -> collectExitCode(pid));
  }

  static SpawnedProcess withoutPipes(int pid) {
    return new SpawnedProcess(
        pid,
        OutputStream.nullOutputStream(),
        InputStream.nullInputStream(),
        InputStream.nullInputStream());
  }

  private void collectExitCode(int pid) {
    try (Libc libc = new Libc()) {
      MemorySegment result = libc.structure();
      while (Libc.call("waitpid", pid, result.address(), 0) < 0 && handle.isAlive()) {
        Thread.onSpinWait(); // A signal has interrupted the call.
      }
      int status = Libc.integer(result, 0);
      int signal = status & SIGNAL_BITS;
      exitCode = signal == 0 ? status >> 8 : 128 + signal; // As in a shell.
    }
    ended.countDown();
    exit.complete(this);
  }

  @Override
  public CompletableFuture<Process> onExit() {
    return exit.copy();
  }

  @Override
  public OutputStream getOutputStream() {
    return in;
  }

  @Override
  public InputStream getInputStream() {
    return out;
  }

  @Override
  public InputStream getErrorStream() {
    return err;
  }

  @Override
  public int waitFor() throws InterruptedException {
    ended.await();
    return exitCode;
  }

  @Override
  public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
    return ended.await(timeout, unit);
  }

  @Override
  public int exitValue() {
    if (isAlive()) {
      throw new IllegalThreadStateException("the process has not ended");
    }
    return exitCode;
  }

  @Override
  public boolean isAlive() {
    return ended.getCount() > 0;
  }

  @Override
  public ProcessHandle toHandle() {
    return handle;
  }

  @Override
  public void destroy() {
    handle.destroy();
  }

  /// Also closes the pipes of the standard input and output.
  @Override
  public Process destroyForcibly() {
    handle.destroyForcibly();
    try {
      pipeToProgram.close();
      pipeFromProgram.close();
    } catch (IOException e) {
      // The pipes are no longer used.
    }
    return this;
  }
}
