package io.raftctl.node.events;

/// The content of an entry: its first bytes, or the text that was made of them.
public sealed interface EntryContent permits EntryStart, EntryText {
  EntryText inWords();
}
