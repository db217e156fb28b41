package io.raftctl.statemachine.access;

import io.raftctl.api.Refusal;

/// The reason why a [UserChange] was not made. Sessions store its name as the reply.
public enum UserRefusal {
  USER_EMPTY(Refusal.USER_EMPTY),
  USER_EXISTS(Refusal.USER_EXISTS),
  USER_NOT_FOUND(Refusal.USER_NOT_FOUND),
  ROLE_EMPTY(Refusal.ROLE_EMPTY),
  ROLE_EXISTS(Refusal.ROLE_EXISTS),
  ROLE_NOT_FOUND(Refusal.ROLE_NOT_FOUND),
  ROLE_NOT_GRANTED(Refusal.ROLE_NOT_GRANTED),
  PERMISSION_NOT_GRANTED(Refusal.PERMISSION_NOT_GRANTED),
  ROOT_MISSING(Refusal.ROOT_MISSING),
  ROOT_WITHOUT_ROLE(Refusal.ROOT_WITHOUT_ROLE),
  /// The change would lock out root, or the range of a permission has no keys.
  INVALID(Refusal.INVALID_USER_CHANGE),
  TOO_MANY(Refusal.TOO_MANY_USERS);

  private final Refusal refusal;

  UserRefusal(Refusal refusal) {
    this.refusal = refusal;
  }

  public Refusal refusal() {
    return refusal;
  }

  /// Ends a change. The table stays as it was.
  static final class RefusedException extends Exception {
    RefusedException(UserRefusal reason) {
      super(reason.name(), null, false, false);
    }
  }

  void unless(boolean holds) throws RefusedException {
    if (!holds) {
      throw new RefusedException(this);
    }
  }
}
