package io.raftctl.architecture.bad.node;

import io.raftctl.architecture.bad.lab.Experiment;

record ImportsLab(Experiment experiment) {}
