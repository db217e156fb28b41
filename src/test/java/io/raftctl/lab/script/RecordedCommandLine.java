package io.raftctl.lab.script;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.security.TlsIdentity;
import java.util.ArrayList;
import java.util.List;

/// Records the commands that it gets, and runs none of them.
public final class RecordedCommandLine implements CommandLine {
  final List<String> runs = new ArrayList<>();
  final List<String> reports = new ArrayList<>();
  int exitCode;

  @Override
  public List<String> names() {
    return List.of("status", "submit", "get", "put", "log", "block", "unblock");
  }

  @Override
  public boolean needsShell(String name) {
    return name.equals("lock");
  }

  @Override
  public List<String> choices(String name) {
    return name.equals("log") ? List.of("dump", "verify") : List.of();
  }

  @Override
  public int run(List<String> words, List<String> endpoints, int slow, TlsIdentity certificates) {
    runs.add(String.join(" ", words));
    return exitCode;
  }

  @Override
  public void check(List<String> words) {}

  @Override
  public int report(ClusterException failure) {
    reports.add(failure.problem().message() + "; " + failure.problem().hint());
    return failure.problem().code() == ErrorCode.NEGATIVE ? 1 : 2;
  }

  @Override
  public void warn(String message) {}
}
