package io.raftctl.server.routes;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonWriter;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.io.StringWriter;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class KeyLinesTest {
  @Test
  void longValueHasTheSameJsonAsIfItWereWrittenAtOnce() throws Exception {
    Bytes key = Bytes.of("\"value\":\"\"");
    Bytes text = Bytes.of("\"\n\uD83D\uDE00ä".repeat(3000));
    for (Bytes value : List.of(text, text.with(0xff))) {
      KeyValue pair = Objects.requireNonNull(KeySpace.EMPTY.put(key, value).get(key));
      StringWriter line = new StringWriter();
      KeyLines.write(pair, KeyJson::change, line);
      assertThat(line).hasToString(JsonWriter.string(KeyJson.change(pair)));
    }
  }
}
