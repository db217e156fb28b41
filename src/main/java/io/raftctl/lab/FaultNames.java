package io.raftctl.lab;

/// `simulate` and `torture` call the same fault by the same name.
public final class FaultNames {
  private FaultNames() {}

  /// The current name of a fault that an earlier release called differently.
  public static String current(String word) {
    return switch (word) {
      case "block" -> "partition";
      case "crash-storm" -> "kill";
      case "clock-jump" -> "clock";
      case "membership-churn", "replace" -> "membership";
      default -> word;
    };
  }
}
