package io.raftctl.store.history;

/// When a node seals blocks, and how it lays them out. No reply depends on these options.
///
/// @param historyMin a history with up to so many chunks is not sealed. A chunk usually has 64
///   events, and a longer one counts as several
/// @param recent so many chunks stay in the heap, because most readers need only the newest events
/// @param batch so many chunks are sealed together
public record BlockOptions(int historyMin, int recent, int batch, Layout layout) {
  /// @param pageEvents the most events in a page
  /// @param partBytes a part of this size gets no more pages
  /// @param shortBytesMax a previous value up to this length is in the pages, because its place
  ///   would take about as much
  /// @param smallBytesMax only a longer value has a file of its own
  public record Layout(int pageEvents, int partBytes, int shortBytesMax, int smallBytesMax) {}
}
