package io.raftctl.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a test that mounts a file system or creates a namespace. It runs with the long tests,
/// because `.ci/run` runs `mvn verify` without root.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@LongRun
public @interface NeedsRoot {}
