package io.raftctl.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonLineTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "put a 1",
        "\"",
        "a\\b",
        "</script>",
        "a\nb\u0000\u007f",
        "é 😀 \u2028",
        "\ud800"
      })
  void lineEqualsTheOutputOfTheLibrary(String text) {
    JsonObject object = new JsonObject();
    object.put("text", text);
    object.put(text, 1L);
    object.put("none", null);
    object.put("now", JsonObject.builder().value("up", true).object("empty").end().done());
    object.put("array", new JsonArray(List.of(text, -2L, new JsonArray())));

    StringBuilder written = new StringBuilder();
    JsonLine.append(written, object);

    assertThat(written).hasToString(JsonWriter.string(object));
  }
}
