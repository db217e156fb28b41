package io.raftctl.system;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.function.LongToIntFunction;

/// Calls functions of Windows that Java does not offer. As in [Libc], all calls share one method
/// handle, and a function ignores the arguments that it does not have.
@SuppressWarnings("restricted") // The manifest of the jar allows native access.
public final class Win32 {
  private static final int ARGUMENTS = 7;

  private static final MethodHandle CALL =
      Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                  JAVA_LONG));

  private static final SymbolLookup FUNCTIONS =
      SymbolLookup.libraryLookup("kernel32", Arena.global())
          .or(SymbolLookup.libraryLookup("ntdll", Arena.global()));

  private Win32() {}

  /// Calls a function that returns a handle or a pointer.
  public static long call(String function, long... arguments) {
    MemorySegment address = FUNCTIONS.findOrThrow(function);
    long[] all = Arrays.copyOf(arguments, ARGUMENTS);
    try {
      return (long)
          CALL.invokeExact(address, all[0], all[1], all[2], all[3], all[4], all[5], all[6]);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function, e);
    }
  }

  /// Calls a function that returns 32 bits, such as a `BOOL`.
  public static int callForInt(String function, long... arguments) {
    return (int) call(function, arguments);
  }

  /// Calls a function with the handle of a process.
  ///
  /// @param access the rights that the function needs
  /// @param otherwise the result if the process cannot be opened
  public static int withProcess(long pid, int access, LongToIntFunction function, int otherwise) {
    long handle = call("OpenProcess", access, 0, pid);
    if (handle == 0) {
      return otherwise;
    }
    try {
      return function.applyAsInt(handle);
    } finally {
      call("CloseHandle", handle);
    }
  }

  /// The address of a wide string, which lasts as long as the arena.
  public static long string(String text, Arena arena) {
    return arena.allocateFrom(text, UTF_16LE).address();
  }

  /// Reads a wide string that Windows owns.
  public static String stringAt(long address) {
    return MemorySegment.ofAddress(address).reinterpret(Integer.MAX_VALUE).getString(0, UTF_16LE);
  }
}
