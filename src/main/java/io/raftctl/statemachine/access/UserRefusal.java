package io.raftctl.statemachine.access;

/// The reason why a [UserChange] was not made. Sessions store its name as the reply.
public enum UserRefusal {
  USER_EMPTY,
  USER_EXISTS,
  USER_NOT_FOUND,
  ROLE_EMPTY,
  ROLE_EXISTS,
  ROLE_NOT_FOUND,
  ROLE_NOT_GRANTED,
  PERMISSION_NOT_GRANTED,
  ROOT_MISSING,
  ROOT_WITHOUT_ROLE,
  /// The change would lock out root, or the range of a permission has no keys.
  INVALID,
  TOO_MANY;

  /// Ends a change. The table stays as it was.
  static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1;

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
