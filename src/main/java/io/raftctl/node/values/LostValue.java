package io.raftctl.node.values;

import io.raftctl.storage.values.ValuePlace;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;

/// Identifies a corrupt value on any node. Bytes count as its copy if they belong to the same key,
/// and have its length and its checksum.
///
/// @param revision the revision that has written it
public record LostValue(Bytes key, long revision, int length, int checksum) {
  public static LostValue of(KeyValue pair, ValuePlace place) {
    return new LostValue(pair.key(), pair.modRevision(), place.length(), place.checksum());
  }

  public boolean matches(Bytes copy) {
    return copy.length() == length && ValuePlace.checksumOf(copy.shared()) == checksum;
  }

  @Override
  public String toString() {
    return CommandText.quote(key.start(200)) + " at revision " + revision;
  }
}
