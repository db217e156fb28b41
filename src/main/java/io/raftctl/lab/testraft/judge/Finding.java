package io.raftctl.lab.testraft.judge;

import io.raftctl.lab.Named;
import io.raftctl.lab.testraft.wire.Packet;
import io.raftctl.lab.testraft.wire.Step;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A broken rule. It ends the run, from whichever wait it is thrown.
public final class Finding extends RuntimeException {
  private static final int STEPS_MAX = 4;

  /// The worst one comes first.
  public enum Severity implements Named {
    CAN_LOSE_DATA,
    CAN_STALL,
    FAILS_THE_COURSE,
    DEPARTS_FROM_THE_PAPER
  }

  /// Whether this way to break the rule endangers no property.
  private boolean isHarmless;

  private final Requirement rule;
  private final String node;
  private final TreeSet<Step> proof = new TreeSet<>(Comparator.comparingLong(Step::micros));

  /// @param message a sentence without a capital and a full stop
  public Finding(Requirement rule, String node, String message) {
    super(message, null, false, false);
    this.rule = rule;
    this.node = node;
  }

  public Requirement rule() {
    return rule;
  }

  public String node() {
    return node;
  }

  Finding asHarmless() {
    isHarmless = true;
    return this;
  }

  public Severity severity() {
    if (rule == Requirement.LAB_CONTRACT || rule == Requirement.COURSE_LIMIT) {
      return Severity.FAILS_THE_COURSE;
    }
    if (rule.teaching().map(Requirement.Teaching::isAboutProgress).orElse(true)) {
      return Severity.CAN_STALL;
    }
    return isHarmless ? Severity.DEPARTS_FROM_THE_PAPER : Severity.CAN_LOSE_DATA;
  }

  public SortedSet<Step> proof() {
    return Collections.unmodifiableSortedSet(proof);
  }

  public static Finding ofProtocol(String node, String act, String advice) {
    return new Finding(Requirement.PROTOCOL, node, node + " " + act + "; " + advice);
  }

  /// Adds the last few of these steps to the proof.
  public Finding with(List<? extends Step> steps) {
    steps.reversed().stream().limit(STEPS_MAX).forEach(proof::add);
    return this;
  }

  /// Adds a message to the proof, and the request that it answers.
  public Finding with(Packet sent) {
    return with(
        sent.requests().isEmpty() ? List.of(sent) : List.of(sent.requests().getLast(), sent));
  }

  /// Blames another rule if the node was killed, or got a late request, after its promise.
  Finding after(Packet promise, @Nullable Step cause, Requirement broken) {
    if (cause == null || cause.micros() < promise.micros()) {
      return with(promise);
    }
    String when = cause instanceof Step.Killed ? "after a restart, " : "after a late request, ";
    return new Finding(broken, node, when + getMessage())
        .with(List.copyOf(proof))
        .with(List.of(cause))
        .with(promise);
  }
}
