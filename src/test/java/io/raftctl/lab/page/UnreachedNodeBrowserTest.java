package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonParser;
import io.raftctl.testing.Browser;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that cannot be reached may run, so no part of the page calls it down.
@Slow
@LongRun
class UnreachedNodeBrowserTest {
  @Test
  void allPartsOfThePageSayThatItIsNotReached(@TempDir Path folder) throws Exception {
    ClusterPage page = new ClusterPage();
    for (String event :
        List.of(
            "{'at':0,'node':'1','now':{'up':true,'term':1,'voters':['1','2']}}",
            "{'at':1,'node':'2','now':{'up':false}}",
            "{'at':2,'node':'2','now':{'obstacle':'network'}}")) {
      page.add(JsonParser.object().from(event.replace('\'', '"')));
    }
    Path file = Files.writeString(folder.resolve("page.html"), page.html("a test"));
    try (Browser browser = Browser.start()) {
      browser.open(file.toUri().toString());
      browser.run("jump(run.end); choose('n2')");
      browser.awaitText("#card", "not reached");
      browser.awaitText("#logs", "not reached");
      browser.awaitText("#bodies", "not reached");
      String body = "document.querySelector('#bodies [data-on=n2]')";
      assertThat(browser.run("return " + body + ".getAttribute('aria-label')"))
          .isEqualTo("Node 2, not reached, term 0");
      assertThat(browser.run("return run.faults.at(-1).text")).isEqualTo("2 not reached");
      assertThat(browser.consoleWarnings()).isEmpty();
    }
  }
}
