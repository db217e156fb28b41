package io.raftctl.cli.scenario;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.lab.learn.Story;
import io.raftctl.lab.simulation.fault.Harm;
import io.raftctl.lab.simulation.fault.Rule;
import java.io.PrintStream;
import java.util.regex.Pattern;

/// Prints the steps of a [Story] for a reader at a terminal.
public final class StoryText {
  private static final int COLUMNS = 88;

  /// An output that only repeats its command, unless the command names a node by its role.
  private static final Pattern CONFIRMATION =
      Pattern.compile("(?s)(killed|started|restarted|partitioned|healed|cut|client|change)\\b.*");

  private static final Pattern ROLE = Pattern.compile("leader|follower");

  private final PrintStream out;
  private boolean isAfterCommand;

  public StoryText(PrintStream out) {
    this.out = out;
  }

  public void heading(String text) {
    endCommands();
    out.println(Problem.oneLine(text));
    out.println("=".repeat(Math.min(COLUMNS, text.length())) + "\n");
  }

  /// Prints a text in lines that fit a terminal, and an empty line after it.
  public void paragraph(String text) {
    item("", text);
    out.println();
  }

  /// Prints a text after a mark, such as the number of an answer.
  public void item(String mark, String text) {
    endCommands();
    StringBuilder line = new StringBuilder(mark);
    for (String word : Problem.oneLine(text).split(" +", -1)) {
      if (line.length() > mark.length() && line.length() + word.length() >= COLUMNS) {
        out.println(line);
        line = new StringBuilder(" ".repeat(mark.length()));
      }
      line.append(line.length() > mark.length() ? " " : "").append(word);
    }
    out.println(line);
  }

  /// Prints comments and commands. Questions are for `raftctl learn`.
  public void step(Story.Step step) {
    switch (step) {
      case Story.Says(_, String text) -> paragraph(text);
      case Story.Runs command -> {
        out.println("  > " + Problem.oneLine(command.line()));
        output(outputToShow(command));
      }
      case Story.Asks _, Story.Reveals _ -> {}
    }
  }

  /// The output of a command; empty if it tells the reader nothing new.
  public static String outputToShow(Story.Runs command) {
    boolean repeats =
        CONFIRMATION.matcher(command.output()).matches() && !ROLE.matcher(command.line()).find();
    return repeats ? "" : command.output();
  }

  /// Prints the output of a command.
  public void output(String output) {
    output.lines().forEach(line -> out.println("    " + Problem.oneLine(line)));
    isAfterCommand = true;
  }

  /// Prints an empty line if a command was printed last.
  public void endCommands() {
    if (isAfterCommand) {
      out.println();
    }
    isAfterCommand = false;
  }

  /// Prints the harm, the broken property, and the step that the rule would have prevented.
  public void harm(Harm harm) {
    item("Harm:   ", harm.text());
    item("Broken: ", harm.property());
    item("Rule:   ", sentence(harm.rule()));
    item("        ", harm.prevention());
  }

  private static String sentence(Rule rule) {
    return "%s: %s (%s).".formatted(rule.word(), rule.text(), rule.section());
  }

  /// The same as the data of a page.
  public static JsonObject forPage(Harm harm) {
    return json(harm).and("ruleText", sentence(harm.rule())).and("prevention", harm.prevention());
  }

  /// The same as an object.
  public static JsonData json(Harm harm) {
    return JsonData.of("rule", harm.rule().word())
        .and("harm", harm.text())
        .and("harmMicros", harm.micros())
        .and("property", harm.property())
        .and("cause", harm.cause().text())
        .and("causeMicros", harm.cause().micros())
        .and("causeNode", harm.cause().node().value());
  }
}
