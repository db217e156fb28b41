package io.raftctl.client.stream.logic;

import io.raftctl.client.Outcome;
import java.util.function.Consumer;

/// A command or a read that has no outcome yet.
///
/// @param sequence its number in the session, which also gives its order
/// @param readOnly it never enters the log, so it keeps no order
/// @param deadlineNanos by [StreamSender.Network#nanos]
public record StreamRequest(
    long sequence,
    byte[] command,
    boolean readOnly,
    long deadlineNanos,
    Consumer<? super Outcome> done) {}
