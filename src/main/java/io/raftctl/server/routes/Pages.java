package io.raftctl.server.routes;

import io.raftctl.api.Viewer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The HTML of a node's port for operators. It comes from the command line, because the store
/// imports nothing of the laboratory.
///
/// @param live the page that shows the cluster
/// @param login the form for a token, from the reason why the last token was refused
public record Pages(Function<Viewer, String> live, UnaryOperator<String> login) {}
