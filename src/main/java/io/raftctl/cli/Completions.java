package io.raftctl.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// Writes the completion scripts of the shells from the model of all commands.
///
/// The scripts ask the cluster for its keys and nodes. They wait for two seconds at most, and show
/// no errors.
final class Completions {
  static final List<String> SHELLS = List.of("bash", "zsh", "fish");

  /// The labels of values that name a file.
  private static final Set<String> FILES = Set.of("FILE", "HISTORY", "PAGE");

  /// The labels of values that name a directory.
  private static final Set<String> DIRECTORIES = Set.of("DIR", "SOURCE");

  /// The words that stand for nodes, besides their ids.
  private static final String NODE_WORDS = "leader follower all";

  /// The shell command that prints the keys that begin with the word `%s`, at most 100.
  ///
  /// The shells insert the keys into the command line without quotes. So the command leaves out all
  /// keys that a shell would run, expand or split, such as `$(rm x)`, and those that would be taken
  /// for options. The letters are those of ASCII, whatever the locale is.
  private static final String KEYS =
      "raftctl get %s --prefix --keys-only --limit 100 --timeout 2s 2>/dev/null </dev/null"
          + " | env LC_ALL=C sed -n '\\|^[[:alnum:]_./:@%%+,][[:alnum:]_./:@%%+,=-]*$|p'";

  /// The shell command that prints the ids of all nodes.
  private static final String NODES =
      "raftctl member ls --timeout 2s 2>/dev/null </dev/null | sed '1d;s/ .*//'";

  /// Finds the endpoints in the line that is being completed. The second group has them.
  private static final String ENDPOINTS = " (-e|--endpoints)[ =]([][[:alnum:].,:/_-]+) ";

  private static final String BASH_START = "function _complete_raftctl() {\n";

  /// Bash splits `--endpoints=host:1` into five words, and picocli would count three of them as
  /// parameters. This code joins them into two words: `--endpoints host:1`.
  private static final String BASH_JOIN_WORDS =
      """
        local word joined=() glue=
        for word in "${COMP_WORDS[@]:0:COMP_CWORD}"; do
          if [[ $word == : || -n $glue ]]; then
            joined[${#joined[@]} - 1]+=$word
          elif [[ $word != = ]]; then
            joined+=("$word")
          fi
          if [[ $word == : ]]; then glue=yes; else glue=; fi
        done
        local -a COMP_WORDS=("${joined[@]}" "${COMP_WORDS[@]:COMP_CWORD}")
        local COMP_CWORD=${#joined[@]}
      """;

  private Completions() {}

  /// @param shell one of [#SHELLS]
  static String of(String shell, CommandSpec root) {
    return switch (shell) {
      case "bash" -> bash(root);
      case "zsh" -> zsh(root);
      case "fish" -> fish(root);
      default -> throw new IllegalArgumentException("no completion for " + shell);
    };
  }

  /// picocli completes file names only for arguments of the types `File` and `Path`, but our model
  /// has them as text. So this method changes their type in the model.
  private static String bash(CommandSpec root) {
    for (CommandSpec command : commands(root)) {
      for (ArgSpec argument : List.copyOf(command.args())) {
        command.remove(argument);
        if (isFile(argument) || isDirectory(argument)) {
          command.add(ofPaths(argument));
        } else if (argument instanceof PositionalParamSpec parameter && isLive(argument)) {
          command.add(
              ofWords(parameter, isKey(argument) ? "$(_raftctl_keys)" : "$(_raftctl_nodes)"));
        } else {
          command.add(argument);
        }
      }
    }
    // picocli quotes the call of a function, but its output has several words.
    return AutoComplete.bash("raftctl", new CommandLine(root))
            .replace(BASH_START, BASH_START + BASH_JOIN_WORDS)
            .replaceAll("\"(\\$\\(_raftctl_[a-z]+\\))\"", "$1")
        + """

        # The keys that begin with the current word of _picocli_raftctl_…, and the nodes.
        function _raftctl_keys() {
          [[ "$curr_word" == -* ]] || ( _raftctl_endpoints; %s )
        }
        function _raftctl_nodes() {
          [[ "$curr_word" == -* ]] || ( _raftctl_endpoints; printf '%%s\\n' %s; %s )
        }
        function _raftctl_endpoints() {
          local option='%s'
          [[ ! ${COMP_LINE:-} =~ $option ]] || export RAFTCTL_ENDPOINTS=${BASH_REMATCH[2]}
        }
        """
            .formatted(KEYS.formatted("\"$curr_word\""), NODE_WORDS, NODES, ENDPOINTS);
  }

  /// picocli completes an argument from a fixed list of words. Here the list is a call of a shell
  /// function, which prints the words when the user asks for them.
  private static ArgSpec ofWords(PositionalParamSpec parameter, String words) {
    return PositionalParamSpec.builder()
        .type(String.class)
        .index(parameter.index())
        .arity(parameter.arity())
        .paramLabel(parameter.paramLabel())
        .completionCandidates(List.of(words))
        .build();
  }

  private static ArgSpec ofPaths(ArgSpec argument) {
    if (argument instanceof PositionalParamSpec parameter) {
      return PositionalParamSpec.builder()
          .type(Path.class)
          .index(parameter.index())
          .arity(parameter.arity())
          .paramLabel(parameter.paramLabel())
          .build();
    }
    return OptionSpec.builder(((OptionSpec) argument).names()).type(Path.class).build();
  }

  private static String zsh(CommandSpec root) {
    StringBuilder script = new StringBuilder();
    script.append("#compdef raftctl\n\n_raftctl() {\n  local -a commands\n");
    script.append("  if (( CURRENT == 2 )); then\n    commands=(\n");
    for (CommandSpec command : commands(root)) {
      String entry = command.name() + ":" + Help.summary(command);
      script.append("      ").append(quoted(entry)).append('\n');
    }
    script.append("    )\n    _describe command commands\n    return\n  fi\n");
    script.append("  local command=$words[2]\n  shift words\n  (( CURRENT-- ))\n");
    script.append("  case $command in\n");
    for (CommandSpec command : commands(root)) {
      script.append("    ").append(command.name()).append(")\n      _arguments");
      zshArguments(command).forEach(it -> script.append(" \\\n        ").append(quoted(it)));
      script.append("\n      ;;\n");
    }
    return script
        .append("  esac\n}\n")
        .append(
            """

            _raftctl_keys() {
              compadd -Q -- ${(f)"$(_raftctl_endpoints; %s)"}
            }

            _raftctl_nodes() {
              compadd -- %s ${(f)"$(_raftctl_endpoints; %s)"}
            }

            _raftctl_endpoints() {
              local option='%s'
              [[ ! "$words " =~ $option ]] || export RAFTCTL_ENDPOINTS=$match[2]
            }

            _raftctl "$@"
            """
                .formatted(KEYS.formatted("\"$PREFIX\""), NODE_WORDS, NODES, ENDPOINTS))
        .toString();
  }

  private static List<String> zshArguments(CommandSpec command) {
    List<String> arguments = new ArrayList<>();
    for (OptionSpec option : shown(command)) {
      String others = option.names().length > 1 ? "(" + String.join(" ", option.names()) + ")" : "";
      String text = zshText(description(option));
      for (String name : option.names()) {
        // With the equals sign, zsh takes the value in the same word or in the next one.
        String form = name.startsWith("--") && !isFlag(option) ? name + "=" : name;
        arguments.add(others + form + "[" + text + "]" + (isFlag(option) ? "" : value(option)));
      }
    }
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      boolean many = parameter.arity().max() > 1;
      arguments.add((many ? "*" : "") + value(parameter));
    }
    return arguments;
  }

  /// The value of an option or a parameter: its label, and the words or files to choose from.
  private static String value(ArgSpec argument) {
    String words = String.join(" ", candidates(argument));
    String choice = words.isEmpty() ? " " : "(" + words + ")";
    if (isFile(argument)) {
      choice = "_files";
    } else if (isDirectory(argument)) {
      choice = "_files -/";
    } else if (isLive(argument)) {
      choice = isKey(argument) ? "_raftctl_keys" : "_raftctl_nodes";
    }
    return ":" + zshText(argument.paramLabel()) + ":" + choice;
  }

  private static String zshText(String text) {
    return text.replace("\\", "\\\\").replace("[", "\\[").replace("]", "\\]").replace(":", "\\:");
  }

  private static String fish(CommandSpec root) {
    StringBuilder script =
        new StringBuilder(
            """
            complete -c raftctl -f

            function __raftctl_runs
              set -l words (commandline -opc | string match -v -- '-*')
              test "$words[2]" = $argv[1]
            end

            function __raftctl_endpoints
              set -l found (commandline -p | string match -r -- '%s')
              string join \\n -- $found[3] $RAFTCTL_ENDPOINTS | head -n 1
            end

            function __raftctl_keys
              set -lx RAFTCTL_ENDPOINTS (__raftctl_endpoints)
              %s
            end

            function __raftctl_nodes
              set -lx RAFTCTL_ENDPOINTS (__raftctl_endpoints)
              printf '%%s\\n' %s; %s
            end
            """
                .formatted(ENDPOINTS, KEYS.formatted("(commandline -ct)"), NODE_WORDS, NODES));
    for (CommandSpec command : commands(root)) {
      script.append("\ncomplete -c raftctl -n __fish_use_subcommand -a ").append(command.name());
      script.append(" -d ").append(quoted(Help.summary(command))).append('\n');
      String seen = "complete -c raftctl -n '__raftctl_runs " + command.name() + "'";
      for (OptionSpec option : shown(command)) {
        script.append(seen);
        for (String name : option.names()) {
          script
              .append(name.startsWith("--") ? " -l " : " -s ")
              .append(name.replace("-", " ").strip().replace(' ', '-'));
        }
        script.append(isFlag(option) ? "" : isFile(option) ? " -r" : " -x");
        script.append(fishChoice(option));
        script.append(" -d ").append(quoted(description(option))).append('\n');
      }
      for (PositionalParamSpec parameter : command.positionalParameters()) {
        String choice = fishChoice(parameter);
        script.append(choice.isEmpty() ? "" : seen + choice + "\n");
      }
    }
    return script.toString();
  }

  /// The words or files to choose from, as options of fish's `complete`.
  private static String fishChoice(ArgSpec argument) {
    if (isFile(argument)) {
      return " -F";
    }
    List<String> words = candidates(argument);
    if (isDirectory(argument)) {
      words = List.of("(__fish_complete_directories)");
    } else if (isLive(argument)) {
      words = List.of(isKey(argument) ? "(__raftctl_keys)" : "(__raftctl_nodes)");
    }
    return words.isEmpty() ? "" : " -a " + quoted(String.join(" ", words));
  }

  private static List<CommandSpec> commands(CommandSpec root) {
    return root.subcommands().values().stream().map(CommandLine::getCommandSpec).toList();
  }

  private static List<OptionSpec> shown(CommandSpec command) {
    return command.options().stream().filter(option -> !option.hidden()).toList();
  }

  private static boolean isFlag(OptionSpec option) {
    return option.arity().max() == 0;
  }

  private static boolean isFile(ArgSpec argument) {
    return FILES.contains(argument.paramLabel());
  }

  private static boolean isDirectory(ArgSpec argument) {
    return DIRECTORIES.contains(argument.paramLabel());
  }

  /// Whether the values are keys or nodes, which the script gets from the cluster.
  private static boolean isLive(ArgSpec argument) {
    return isKey(argument) || argument.paramLabel().equals("NODE");
  }

  private static boolean isKey(ArgSpec argument) {
    return argument.paramLabel().equals("K");
  }

  private static List<String> candidates(ArgSpec argument) {
    List<String> words = new ArrayList<>();
    if (argument.completionCandidates() != null) {
      argument.completionCandidates().forEach(words::add);
    }
    return words;
  }

  private static String description(ArgSpec argument) {
    return argument.description()[0].replace("%%", "%");
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
