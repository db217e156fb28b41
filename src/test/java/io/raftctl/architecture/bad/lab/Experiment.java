package io.raftctl.architecture.bad.lab;

/// A class of the laboratory, for a sample that imports it.
public final class Experiment {}
