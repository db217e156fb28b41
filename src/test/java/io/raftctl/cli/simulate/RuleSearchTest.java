package io.raftctl.cli.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Soak;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// `simulate --without` finds a story for each rule by itself.
@CpuBound
class RuleSearchTest {
  @TempDir private Path folder;

  @Test
  void storyOfALostWriteIsShort() throws Exception {
    JsonObject found = find(Rule.UP_TO_DATE_VOTE);

    assertThat(found.getString("harm")).contains("was acknowledged at", "is lost");
    assertThat(found.getObject("shrunk").getInt("requests")).isOne();
    assertThat(found.getObject("shrunk").getInt("faults")).isLessThan(5);
  }

  @ParameterizedTest
  @EnumSource
  @Soak
  void eachRuleHasAStory(Rule rule) throws Exception {
    assertThat(find(rule).getString("rule")).isEqualTo(rule.word());
  }

  /// Also checks that the written story repeats the harm, and passes with the rule.
  private JsonObject find(Rule rule) throws JsonParserException {
    Shell shell = new Shell(InputStream.nullInputStream(), Map.of(), folder);
    Run run = shell.run("simulate", "--without", rule.word(), "-o", "json");
    assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.NEGATIVE);
    JsonObject found = JsonParser.object().from(run.out());
    String file = found.getObject("shrunk").getString("file");

    Run again = shell.run("scenario", "run", file, "--without", rule.word(), "-o", "json");
    assertThat(JsonParser.object().from(again.out()).getString("harm"))
        .isEqualTo(found.getString("harm"));
    Run withRule = shell.run("scenario", "run", file);
    assertThat(withRule.code()).as(withRule.err()).isEqualTo(ExitCode.DONE);
    return found;
  }
}
