package io.raftctl.service.store.watch;

/// The choices of a watching client.
///
/// @param puts whether it gets puts
/// @param deletions whether it gets deletions
/// @param previous whether it gets the previous value of each changed key
/// @param fragments whether it takes a large reply in several parts
/// @param progress whether it gets the newest revision now and then, even without events
public record WatchOptions(
    boolean puts, boolean deletions, boolean previous, boolean fragments, boolean progress) {
  /// All events, without previous values.
  public static final WatchOptions EVENTS = new WatchOptions(true, true, false, false, false);
}
