package io.raftctl.statemachine.access;

import io.raftctl.api.EtcdError;

/// The reason why a [UserChange] was not made. Sessions store its name as the reply.
public enum UserRefusal {
  USER_EMPTY(EtcdError.USER_EMPTY),
  USER_EXISTS(EtcdError.USER_EXISTS),
  USER_NOT_FOUND(EtcdError.USER_NOT_FOUND),
  ROLE_EMPTY(EtcdError.ROLE_EMPTY),
  ROLE_EXISTS(EtcdError.ROLE_EXISTS),
  ROLE_NOT_FOUND(EtcdError.ROLE_NOT_FOUND),
  ROLE_NOT_GRANTED(EtcdError.ROLE_NOT_GRANTED),
  PERMISSION_NOT_GRANTED(EtcdError.PERMISSION_NOT_GRANTED),
  ROOT_MISSING(EtcdError.ROOT_MISSING),
  ROOT_WITHOUT_ROLE(EtcdError.ROOT_WITHOUT_ROLE),
  /// The change would lock out root, or the range of a permission has no keys.
  INVALID(EtcdError.INVALID_USER_CHANGE),
  TOO_MANY(EtcdError.TOO_MANY_USERS);

  private final EtcdError refusal;

  UserRefusal(EtcdError refusal) {
    this.refusal = refusal;
  }

  public EtcdError refusal() {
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
