package io.raftctl.lab.page.explanation;

import java.util.List;

/// The description of a cluster, a node, an entry or a request at one moment.
///
/// @param sentences the main one first
public record Explanation(String title, List<Sentence> sentences) {}
