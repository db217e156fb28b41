package io.raftctl.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Calls functions of the C library, with memory that lasts until [#close]. It knows no constants.
/// Those of [Spawn] and [SystemdNotice] are Linux's, where alone these run.
///
/// All calls share one method handle with six integer arguments, because Java takes tens of
/// milliseconds to create each handle. The arguments travel in registers, so a function ignores the
/// ones that it does not have. A variadic function must not be called: on Apple's processors, its
/// arguments travel on the stack.
@SuppressWarnings("restricted") // The manifest of the jar allows native access.
public final class Libc implements AutoCloseable {
  /// More than each structure that is used here needs.
  private static final int STRUCTURE_BYTES = 1024;

  private static final Linker LINKER = Linker.nativeLinker();
  private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();
  private static final MethodHandle CALL =
      LINKER.downcallHandle(
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

  private final Arena arena = Arena.ofConfined();

  /// Calls a function that returns an `int`.
  public static int call(String function, long... arguments) {
    return (int) callForPointer(function, arguments);
  }

  /// The address of a function.
  public static long address(String function) {
    return find(function).address();
  }

  private static MemorySegment find(String function) {
    return FUNCTIONS.computeIfAbsent(function, LINKER.defaultLookup()::findOrThrow);
  }

  private static long callForPointer(String function, long... arguments) {
    MemorySegment address = find(function);
    long[] all = Arrays.copyOf(arguments, 6);
    try {
      return (long) CALL.invokeExact(address, all[0], all[1], all[2], all[3], all[4], all[5]);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function, e);
    }
  }

  /// The text for the number of an error.
  public static String errorText(int error) {
    long text = callForPointer("strerror", error);
    return MemorySegment.ofAddress(text).reinterpret(STRUCTURE_BYTES).getString(0);
  }

  /// Zeros for a structure, or for results.
  public MemorySegment structure() {
    return arena.allocate(STRUCTURE_BYTES, Long.BYTES);
  }

  /// One of the integers that a function has written into a [#structure].
  public static int integer(MemorySegment structure, int index) {
    return structure.get(JAVA_INT, (long) index * Integer.BYTES);
  }

  /// The address of a `sigset_t`.
  public long signalSet(long bits) {
    MemorySegment set = structure();
    set.set(JAVA_LONG, 0, bits);
    return set.address();
  }

  /// The address of a C string with the bytes of [RawText].
  public long string(String text) {
    return bytes(RawText.encode(text));
  }

  /// The address of a copy of the bytes, which a zero byte follows.
  public long bytes(byte[] bytes) {
    return arena.allocate(bytes.length + 1L).copyFrom(MemorySegment.ofArray(bytes)).address();
  }

  /// The address of an array of C strings that ends with a null pointer.
  public long strings(List<String> texts) {
    MemorySegment array = arena.allocate(JAVA_LONG, texts.size() + 1L);
    for (int i = 0; i < texts.size(); i++) {
      array.set(JAVA_LONG, (long) i * Long.BYTES, string(texts.get(i)));
    }
    return array.address();
  }

  @Override
  public void close() {
    arena.close();
  }
}
