package io.raftctl.cli;

import io.raftctl.client.NodeSelector;
import io.raftctl.lab.learn.Course;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

  /// The words that stand for nodes, besides their ids.
  private static final String NODE_WORDS = String.join(" ", NodeSelector.WORDS);

  /// The words after `learn`, besides the names of files.
  private static final String LESSON_WORDS = "ls show " + String.join(" ", Course.NAMES);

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

  /// The values that a shell offers for an argument. Keys and nodes come from the cluster.
  private enum Values {
    FILES,
    DIRECTORIES,
    KEYS,
    NODES,
    LESSONS,
    PROGRAM,
    WORDS;

    static Values of(ArgSpec argument) {
      return switch (argument.paramLabel()) {
        case "FILE", "HISTORY", "PAGE" -> FILES;
        case "DIR", "SOURCE" -> DIRECTORIES;
        case "K" -> KEYS;
        case "NODE" -> NODES;
        case "LESSON" -> LESSONS;
        case "CMD" -> PROGRAM;
        default -> WORDS;
      };
    }
  }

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

  /// Leaves the words after `--` to bash itself, for the commands that run a program.
  private static String bashProgram(List<String> commands) {
    return """
      if [[ ${COMP_WORDS[1]} =~ ^(%s)$ && " ${COMP_WORDS[*]:0:COMP_CWORD} " == *' -- '* ]]; then
        COMPREPLY=()
        [[ ${COMP_WORDS[COMP_CWORD - 1]} != -- ]] ||
          COMPREPLY=($(compgen -c -- "${COMP_WORDS[COMP_CWORD]}"))
        type compopt &>/dev/null && compopt -o default
        return 0
      fi
    """
        .formatted(String.join("|", commands));
  }

  private static boolean runsProgram(CommandSpec command) {
    return command.positionalParameters().stream().anyMatch(it -> Values.of(it) == Values.PROGRAM);
  }

  private static String bash(CommandSpec root) {
    List<String> running =
        commands(root).stream().filter(Completions::runsProgram).map(CommandSpec::name).toList();
    for (CommandSpec command : commands(root)) {
      for (ArgSpec argument : List.copyOf(command.args())) {
        command.remove(argument);
        command.add(forBash(argument));
      }
    }
    // picocli quotes the call of a function, but its output has several words.
    return AutoComplete.bash("raftctl", new CommandLine(root))
            .replace(BASH_START, BASH_START + BASH_JOIN_WORDS + bashProgram(running))
            .replaceAll("\"(\\$\\(_raftctl_[a-z]+\\))\"", "$1")
        + """

        # The keys that begin with the current word of _picocli_raftctl_…, and the nodes.
        function _raftctl_keys() {
          [[ "$curr_word" == -* ]] || ( _raftctl_endpoints; %s )
        }
        function _raftctl_nodes() {
          [[ "$curr_word" == -* ]] || ( _raftctl_endpoints; printf '%%s\\n' %s; %s )
        }
        function _raftctl_lessons() {
          printf '%%s\\n' %s
          [[ -z "$curr_word" ]] || compgen -f -- "$curr_word"
        }
        function _raftctl_endpoints() {
          local option='%s'
          [[ ! ${COMP_LINE:-} =~ $option ]] || export RAFTCTL_ENDPOINTS=${BASH_REMATCH[2]}
        }
        """
            .formatted(
                KEYS.formatted("\"$curr_word\""), NODE_WORDS, NODES, LESSON_WORDS, ENDPOINTS);
  }

  /// picocli completes file names only for arguments of the types `File` and `Path`, but our model
  /// has them as text. It completes other arguments from a fixed list of words. For keys and nodes,
  /// that list is a call of a shell function, which prints the words when the user asks for them.
  private static ArgSpec forBash(ArgSpec argument) {
    Values values = Values.of(argument);
    if (argument instanceof OptionSpec option) {
      boolean isPath = values == Values.FILES || values == Values.DIRECTORIES;
      return isPath ? OptionSpec.builder(option.names()).type(Path.class).build() : option;
    }
    PositionalParamSpec.Builder copy =
        PositionalParamSpec.builder()
            .type(String.class)
            .index(((PositionalParamSpec) argument).index())
            .arity(argument.arity())
            .paramLabel(argument.paramLabel());
    return switch (values) {
      case FILES, DIRECTORIES -> copy.type(Path.class).build();
      case KEYS -> copy.completionCandidates(List.of("$(_raftctl_keys)")).build();
      case NODES -> copy.completionCandidates(List.of("$(_raftctl_nodes)")).build();
      case LESSONS -> copy.completionCandidates(List.of("$(_raftctl_lessons)")).build();
      case PROGRAM, WORDS -> argument;
    };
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
      script.append("    ").append(command.name()).append(")\n");
      if (runsProgram(command)) {
        script.append("      (( ${words[(i)--]} < CURRENT )) && { _raftctl_program; return }\n");
      }
      script.append("      _arguments");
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

            _raftctl_lessons() {
              compadd -- %s
              [[ -z $PREFIX ]] || _files
            }
            _raftctl_program() {
              local end=${words[(i)--]}
              shift $end words
              (( CURRENT -= end ))
              _normal
            }
            _raftctl_endpoints() {
              local option='%s'
              [[ ! "$words " =~ $option ]] || export RAFTCTL_ENDPOINTS=$match[2]
            }

            _raftctl "$@"
            """
                .formatted(
                    KEYS.formatted("\"$PREFIX\""), NODE_WORDS, NODES, LESSON_WORDS, ENDPOINTS))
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
    String choice =
        switch (Values.of(argument)) {
          case FILES -> "_files";
          case DIRECTORIES -> "_files -/";
          case KEYS -> "_raftctl_keys";
          case NODES -> "_raftctl_nodes";
          case LESSONS -> "_raftctl_lessons";
          case PROGRAM, WORDS -> words.isEmpty() ? " " : "(" + words + ")";
        };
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
        // Fish refuses -x, which forbids files, together with -F.
        boolean takesFiles = fishChoice(option).startsWith(" -F");
        script.append(isFlag(option) ? "" : takesFiles ? " -r" : " -x");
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
    String words = String.join(" ", candidates(argument));
    return switch (Values.of(argument)) {
      case FILES, PROGRAM -> " -F";
      case LESSONS -> " -F -a " + quoted(LESSON_WORDS);
      case DIRECTORIES -> " -a '(__fish_complete_directories)'";
      case KEYS -> " -a '(__raftctl_keys)'";
      case NODES -> " -a '(__raftctl_nodes)'";
      case WORDS -> words.isEmpty() ? "" : " -a " + quoted(words);
    };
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
