package io.raftctl.system.process;

import io.raftctl.system.RawText;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The state that raftctl has inherited from its caller, before the launcher and Java changed it.
///
/// The launcher records it in the variables `RAFTCTL_CALLER_1`, `RAFTCTL_CALLER_2` and so on, which
/// the nodes of a local cluster inherit. Together they are the base64 of strings that end with a
/// zero byte: the files `status` and `limits` of `/proc` as one string, then each variable. Open
/// files are in the property `raftctl.descriptors`, because such nodes do not inherit them.
///
/// Without the launcher, the state is that of this process.
///
/// @param environment the variables as `NAME=VALUE`, in [RawText]
/// @param ignoredSignals bit 0 stands for signal 1
/// @param blockedSignals in the same form
/// @param openFilesMax the soft limit, as `ulimit` takes it; empty if it is unknown
/// @param descriptors the open files
public record InheritedState(
    List<String> environment,
    long ignoredSignals,
    long blockedSignals,
    String openFilesMax,
    List<Integer> descriptors) {
  private static final String VARIABLE = "RAFTCTL_CALLER_";

  /// The caller of this process.
  public static final InheritedState CURRENT =
      of(System.getenv(), System.getProperty("raftctl.descriptors", "0 1 2"));

  private static InheritedState of(Map<String, String> variables, String descriptors) {
    StringBuilder recorded = new StringBuilder();
    for (int part = 1; variables.containsKey(VARIABLE + part); part++) {
      recorded.append(variables.get(VARIABLE + part));
    }
    List<String> strings = RawText.split(Base64.getDecoder().decode(recorded.toString()));
    if (strings.isEmpty()) {
      strings.add("");
      variables.forEach((name, value) -> strings.add(name + "=" + value));
    }
    String state = strings.getFirst();
    return new InheritedState(
        List.copyOf(strings.subList(1, strings.size())),
        Long.parseUnsignedLong("0" + field("SigIgn:", state), 16),
        Long.parseUnsignedLong("0" + field("SigBlk:", state), 16),
        field("Max open files", state),
        Stream.of(descriptors.split(" "))
            .filter(it -> !it.isEmpty())
            .map(Integer::valueOf)
            .toList());
  }

  private static String field(String name, String state) {
    Matcher line = Pattern.compile("(?m)^" + name + "\\s+(\\w+)").matcher(state);
    return line.find() ? line.group(1) : "";
  }

  /// The value of a variable; empty if it is not set.
  public String variable(String name) {
    return environment.stream()
        .filter(it -> it.startsWith(name + "="))
        .map(it -> it.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }

  /// The environment with other values for some variables. An empty value removes a variable.
  List<String> environmentWith(Map<String, String> variables) {
    List<String> changed = new ArrayList<>(environment);
    variables.forEach((name, value) -> {
      changed.removeIf(it -> it.startsWith(name + "="));
      if (!value.isEmpty()) {
        changed.add(name + "=" + value);
      }
    });
    return changed;
  }

  /// Gives the caller's variables to a program that needs nothing else of the caller.
  ///
  /// @param variables as for [#environmentWith]
  void applyTo(ProcessBuilder builder, Map<String, String> variables) {
    builder.environment().clear();
    for (String variable : environmentWith(variables)) {
      int end = variable.indexOf('=');
      if (end > 0) {
        builder.environment().put(variable.substring(0, end), variable.substring(end + 1));
      }
    }
  }
}
