package io.raftctl.lab.simulation.observers;

import io.raftctl.raft.Message;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// A sent, received or lost message as one line of text.
///
/// The text is produced only when it is read, because that is rare.
public record MessageText(Way way, Message message) {
  /// The event of the message.
  public enum Way {
    SENDS,
    RECEIVES,
    LOSES
  }

  /// The event, the type of the message, the other node, and each further field with its name.
  @Override
  public String toString() {
    StringJoiner fields = new StringJoiner(", ");
    for (RecordComponent field : message.getClass().getRecordComponents()) {
      if (!field.getName().equals("from") && !field.getName().equals("to")) {
        String name = field.getName().replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        fields.add(name + " " + text(value(field)));
      }
    }
    return "%s %s %s %s: %s"
        .formatted(
            way.name().toLowerCase(Locale.ROOT),
            message.getClass().getSimpleName(),
            way == Way.RECEIVES ? "from" : "to",
            way == Way.RECEIVES ? message.from() : message.to(),
            fields);
  }

  private @Nullable Object value(RecordComponent field) {
    try {
      return field.getAccessor().invoke(message);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the fields of a message are public", e);
    }
  }

  /// Byte arrays and lists are shown by their length.
  private static String text(@Nullable Object value) {
    return switch (value) {
      case null -> "none";
      case byte[] data -> data.length + " bytes";
      case List<?> items -> String.valueOf(items.size());
      default -> value.toString();
    };
  }
}
