/// A cluster for the JUnit tests of other projects (docs/test/testing.md).
///
/// ```
/// RaftctlCluster -> StartedNodes -> RaftctlNode -> a process of raftctl.jar
///                        +-> NodeClient: asks for the leader, cuts links
///                        +-> RaftctlCommand: the launcher, which finds a Java
///                        +-> TestFolder, RandomPorts
/// ```
///
/// This package is the project `testing`, and runs in the JVM of the user's tests. So it is
/// compiled for Java 17, and uses no other package of raftctl and no library except JUnit. The
/// nodes are processes of a newer Java.
@NullMarked
package io.raftctl.junit;

import org.jspecify.annotations.NullMarked;
