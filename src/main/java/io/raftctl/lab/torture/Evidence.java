package io.raftctl.lab.torture;

import java.nio.file.Path;

/// The data that a failed run leaves behind for the user.
///
/// @param directory for a history that is not linearizable; it may not exist yet
/// @param description says where the nodes' data are, without a full stop
public record Evidence(Path directory, String description) {}
