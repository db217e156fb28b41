/// The decisions of a stream of commands. They use no thread, clock or socket, so the simulator
/// runs them too. Read [StreamSender] first.
@NullMarked
package io.raftctl.client.stream.logic;

import org.jspecify.annotations.NullMarked;
