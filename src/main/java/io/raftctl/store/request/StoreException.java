package io.raftctl.store.request;

import io.raftctl.api.EtcdError;
import io.raftctl.statemachine.Reply;

/// A request was refused. It has changed nothing.
public final class StoreException extends Exception {
  /// The reason. Replies to clients and in snapshots contain the position in this list, so new
  /// codes come last.
  public enum Code implements Reply.Typed {
    /// The key is empty.
    EMPTY_KEY(EtcdError.EMPTY_KEY),
    /// A put with `ignoreValue` has a value.
    VALUE_PROVIDED(EtcdError.VALUE_PROVIDED),
    /// A put with `ignoreLease` has a lease.
    LEASE_PROVIDED(EtcdError.LEASE_PROVIDED),
    /// A transaction has more comparisons or operations than allowed.
    TOO_MANY_OPERATIONS(EtcdError.TOO_MANY_OPERATIONS),
    /// A transaction puts a key twice, or puts and deletes it.
    DUPLICATE_KEY(EtcdError.DUPLICATE_KEY),
    /// A put with `ignoreValue` or `ignoreLease` names a key that does not exist.
    KEY_NOT_FOUND(EtcdError.KEY_NOT_FOUND),
    /// The revision was compacted.
    COMPACTED(EtcdError.COMPACTED),
    /// The revision does not exist yet.
    FUTURE_REVISION(EtcdError.FUTURE_REVISION),
    LEASE_NOT_FOUND(EtcdError.LEASE_NOT_FOUND),
    LEASE_EXISTS(EtcdError.LEASE_EXISTS),
    /// The time to live is above [Lease#TTL_SECONDS_MAX].
    LEASE_TTL_TOO_LARGE(EtcdError.LEASE_TTL_TOO_LARGE),
    /// A request in the log would return too much.
    RESULT_TOO_LARGE(EtcdError.REQUEST_TOO_LARGE);

    private final EtcdError refusal;

    Code(EtcdError refusal) {
      this.refusal = refusal;
    }

    @Override
    public String stored() {
      return ResultFormat.text(this);
    }

    @Override
    public long bytes() {
      return 0;
    }
  }

  private final Code code;

  public StoreException(Code code) {
    super(code.name(), null, false, false); // No stack trace: it answers a client.
    this.code = code;
  }

  public Reply reply() {
    return Reply.typed(false, code);
  }

  public EtcdError refusal() {
    return code.refusal;
  }

  public Code code() {
    return code;
  }

  /// Refuses a request with this code unless the condition holds.
  public static void require(boolean holds, Code code) throws StoreException {
    if (!holds) {
      throw new StoreException(code);
    }
  }
}
