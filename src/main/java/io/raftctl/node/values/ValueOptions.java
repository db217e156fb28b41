package io.raftctl.node.values;

import io.raftctl.health.DiskMargin;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.history.BlockOptions;

/// How a node divides its store between the heap and the disk. Nodes of a cluster may differ in
/// these options, because no reply depends on them.
///
/// @param smallBytesMax a value up to this length stays in the heap until its history is sealed
/// @param fileBytes a value file of this size gets no more values
/// @param unwrittenBytesMax commands wait while so many bytes of large values are not written yet
/// @param oldStateBytesMax a state that takes more of the heap is discarded before a received
///   snapshot is loaded, because both might not fit
/// @param inPlaceBytesMax a received snapshot up to this size may become a value file. The values
///   of a longer one are copied
public record ValueOptions(
    int smallBytesMax,
    int fileBytes,
    long unwrittenBytesMax,
    long oldStateBytesMax,
    int inPlaceBytesMax) {

  private static final int FILE_BYTES = 32 << 20;
  private static final long UNWRITTEN_BYTES_MAX = 16 << 20;
  private static final int BATCH_BYTES_MAX = 256 << 10;
  private static final int SEALED_CHUNKS = 128;
  private static final int PAGE_EVENTS = 64;
  private static final int TINY_PAGE_EVENTS = 7;

  /// Options with which a received snapshot may be as long as the offsets in a value file allow.
  public ValueOptions(
      int smallBytesMax, int fileBytes, long unwrittenBytesMax, long oldStateBytesMax) {
    this(smallBytesMax, fileBytes, unwrittenBytesMax, oldStateBytesMax, Integer.MAX_VALUE);
  }

  /// The options of a production node.
  public static ValueOptions forHeap(long heapBytes) {
    long unwrittenBytesMax = Math.min(UNWRITTEN_BYTES_MAX, heapBytes / 32);
    return new ValueOptions(
        LargeValue.SMALL_BYTES_MAX, FILE_BYTES, unwrittenBytesMax, heapBytes / 8);
  }

  /// False if all values stay in the heap.
  public boolean hasFiles() {
    return smallBytesMax < Integer.MAX_VALUE;
  }

  /// A production node seals 8,192 events at a time. It seals no history that is within the default
  /// limit of 1,024 chunks. A simulated node has tiny files, and seals each chunk.
  public BlockOptions blocks() {
    int batch = fileBytes / (FILE_BYTES / SEALED_CHUNKS);
    var layout =
        new BlockOptions.Layout(
            batch > 0 ? PAGE_EVENTS : TINY_PAGE_EVENTS,
            (int) batchBytes(),
            smallBytesMax / 8,
            smallBytesMax);
    return new BlockOptions(
        hasFiles() ? 9 * batch : Integer.MAX_VALUE, 2 * batch, Math.max(1, batch), layout);
  }

  /// [DiskMargin#BASE_BYTES], in proportion to the size of the files.
  public long freeBytesMin() {
    return DiskMargin.BASE_BYTES * fileBytes / FILE_BYTES;
  }

  /// The values of one write have about this size.
  long batchBytes() {
    return Math.clamp(unwrittenBytesMax / 4, 1, BATCH_BYTES_MAX);
  }
}
