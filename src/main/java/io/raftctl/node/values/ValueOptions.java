package io.raftctl.node.values;

/// How a node divides its store between the heap and the disk. Nodes of a cluster may differ in
/// these options, because no reply depends on them.
///
/// @param smallBytesMax a value up to this length stays in the heap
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
  public static final int SMALL_BYTES_MAX = 256;

  private static final int FILE_BYTES = 32 << 20;
  private static final long UNWRITTEN_BYTES_MAX = 16 << 20;
  private static final int BATCH_BYTES_MAX = 256 << 10;

  /// Options with which a received snapshot may be as long as the offsets in a value file allow.
  public ValueOptions(
      int smallBytesMax, int fileBytes, long unwrittenBytesMax, long oldStateBytesMax) {
    this(smallBytesMax, fileBytes, unwrittenBytesMax, oldStateBytesMax, Integer.MAX_VALUE);
  }

  /// The options of a production node.
  public static ValueOptions forHeap(long heapBytes) {
    long unwrittenBytesMax = Math.min(UNWRITTEN_BYTES_MAX, heapBytes / 32);
    return new ValueOptions(SMALL_BYTES_MAX, FILE_BYTES, unwrittenBytesMax, heapBytes / 8);
  }

  /// False if all values stay in the heap.
  public boolean hasFiles() {
    return smallBytesMax < Integer.MAX_VALUE;
  }

  /// The values of one write have about this size.
  long batchBytes() {
    return Math.clamp(unwrittenBytesMax / 4, 1, BATCH_BYTES_MAX);
  }
}
