package io.raftctl.system.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.raftctl.system.Win32;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// A job object of Windows. Windows kills the processes of the job when its handle is closed, as it
/// is at the end of this process. New processes join the job of their parent.
final class JobWatchdog implements Watchdog {
  // JOBOBJECT_EXTENDED_LIMIT_INFORMATION: its class, its size, and the offset of LimitFlags.
  private static final int EXTENDED_LIMITS = 9;
  private static final int EXTENDED_LIMITS_BYTES = 144;
  private static final int FLAGS_OFFSET = 16;

  private static final int KILL_ON_JOB_CLOSE = 0x2000;

  /// The rights that `AssignProcessToJobObject` needs: PROCESS_SET_QUOTA and PROCESS_TERMINATE.
  private static final int ASSIGN_RIGHTS = 0x101;

  /// 0 once it is closed. Guarded by this.
  private long job;

  JobWatchdog() throws IOException {
    job = Win32.call("CreateJobObjectW", 0, 0);
    if (job == 0 || !setLimits(KILL_ON_JOB_CLOSE)) {
      throw new IOException("Windows has refused a job object");
    }
  }

  private boolean setLimits(int flags) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment limits = arena.allocate(EXTENDED_LIMITS_BYTES, Long.BYTES);
      limits.set(JAVA_INT, FLAGS_OFFSET, flags);
      return Win32.callForInt(
              "SetInformationJobObject", job, EXTENDED_LIMITS, limits.address(), limits.byteSize())
          != 0;
    }
  }

  @Override
  public synchronized void guard(long pid) {
    // It fails if the process has ended already.
    var _ =
        Win32.withProcess(
            pid, ASSIGN_RIGHTS, it -> Win32.callForInt("AssignProcessToJobObject", job, it), 0);
  }

  @Override
  public void guardAll(CommandMark mark) {
    // The job has them.
  }

  /// No process can leave a job.
  @Override
  public boolean release() {
    return false;
  }

  @Override
  public synchronized void close() {
    if (job != 0 && setLimits(0)) {
      Win32.call("CloseHandle", job);
      job = 0;
    }
  }
}
