package io.raftctl.cli.terminal;

import java.util.Collection;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// How messages name other commands.
///
/// Messages name commands as in a shell, such as `raftctl status`, because most code that creates
/// them does not know where they are shown. At a prompt, its own commands are printed without
/// `raftctl`; commands that exist only in a shell keep it.
///
/// If a command was given endpoints, its messages recommend other commands with the same endpoints,
/// certificates and access token. Without them, `raftctl outcome` might ask another cluster. That
/// cluster does not know the request, and would wrongly call a retry safe.
///
/// @param verbs matches `raftctl ` before a verb of the prompt; null in a shell
/// @param options gives the options of a recommended command, as for [#at]; null for none
public record Wording(@Nullable Pattern verbs, @Nullable UnaryOperator<String> options) {
  /// For a reader at a shell.
  public static final Wording SHELL = new Wording(null, null);

  /// Shell syntax that the prompt does not have: pipes, redirections, substitutions and lists.
  private static final Pattern SHELL_ONLY = Pattern.compile(" \\| |\\$\\(|<\\(| > |&&");

  /// A command that a message recommends, with its verb and, if they are there, the word after it
  /// and the id of a token.
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?<![\\w/.-])raftctl ([a-z-]++)(?! --help)(?!\\w)(?=((?: [a-z]++)?(?:"
              + " [0-9a-f]{8}\\b)?))");

  /// For a reader at a prompt that has these verbs.
  public static Wording prompt(Collection<String> verbs) {
    String any = verbs.stream().map(Pattern::quote).collect(Collectors.joining("|"));
    return new Wording(Pattern.compile("(?<![\\w/.-])raftctl (?=(" + any + ")(?![\\w-]))"), null);
  }

  /// The same for a command that was told which cluster to ask.
  ///
  /// @param given returns the options with which another command asks the same cluster, each after
  ///   a blank; empty for a command that asks no cluster. It gets the verb of the command, with the
  ///   next word and the id of a token if they are there, such as `token revoke 3f2a91bc`
  public Wording at(UnaryOperator<String> given) {
    return new Wording(verbs, given);
  }

  /// The text with the commands as its reader types them. Lines with shell syntax keep `raftctl`.
  public String of(String general) {
    String text =
        options == null || general.contains(" -e ")
            ? general
            : COMMAND
                .matcher(general)
                .replaceAll(it ->
                    Matcher.quoteReplacement(
                        it.group() + options.apply(it.group(1) + it.group(2))));
    if (verbs == null) {
      return text;
    }
    return text.lines()
            .map(
                line -> SHELL_ONLY.matcher(line).find() ? line : verbs.matcher(line).replaceAll(""))
            .collect(Collectors.joining("\n"))
        + (text.endsWith("\n") ? "\n" : "");
  }
}
