package io.raftctl.api;

/// The limits of users and roles, which nodes check and an [EtcdError] names.
public final class UserLimits {
  /// The most users, and the most roles.
  public static final int NAMES_MAX = 10_000;

  public static final int ROLES_OF_USER_MAX = 100;
  public static final int GRANTS_OF_ROLE_MAX = 1000;

  private UserLimits() {}
}
