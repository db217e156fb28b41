/// The interface between the log and the replicated application.
/// [io.raftctl.statemachine.StateMachine] runs committed commands, and
/// [io.raftctl.statemachine.Reply] is its answer. Two interfaces extend it: one for the built-in
/// store, and one for a program of the user. `session` wraps every state machine, and runs each
/// request of a session at most once. `exec` runs a separate program as the state machine, and
/// `access` has the access tokens and the users.
///
/// Of other layers they import `api`, and `exec` also `process`. All but `exec` are deterministic:
/// they depend on no clock, thread, locale or hash order.
@NullMarked
package io.raftctl.statemachine;

import org.jspecify.annotations.NullMarked;
