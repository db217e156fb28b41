package io.raftctl.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonParserException;
import io.raftctl.node.events.Event;
import org.junit.jupiter.api.Test;

class ClusterPageTest {
  @Test
  void textOfClientsAndAuthorsStaysText() throws JsonParserException {
    ClusterPage page = new ClusterPage();
    page.accept(new Event(1, null, new Event.Asks(1, DataPageTest.MARKUP), null));
    page.accept(new Event(2, null, new Event.Says(DataPageTest.MARKUP), null));

    JsonArray events = DataPageTest.data(page.html("markup")).getArray("events");

    assertThat(events.getObject(0).getString("command")).isEqualTo(DataPageTest.MARKUP);
    assertThat(events.getObject(1).getString("text")).isEqualTo(DataPageTest.MARKUP);
  }
}
