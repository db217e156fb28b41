package io.raftctl.server.etcd.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.server.connection.MessageView;
import io.raftctl.server.connection.ShortMessage;
import io.raftctl.statemachine.LargeValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Messages as JSON, in the way of etcd: field names as in the .proto files, numbers of 64 bits as
/// strings, bytes as base64, and no fields with default values. In requests, numbers of 64 bits may
/// also be JSON numbers, and names may be in camel case. Unknown fields have no effect.
public final class JsonMessages {
  /// More values than any useful request has. Each takes far more memory than its text.
  private static final int VALUES_MAX = 100_000;

  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  /// A multiple of 3, so that the pieces of Base64 have no padding between them.
  private static final int SHORT_BYTES_MAX = 6 << 10;

  private JsonMessages() {}

  /// Reads the messages of a request, one after the other.
  ///
  /// @throws StatusRuntimeException if the text is not JSON, or not a message of this type
  static <M extends Message> List<M> parse(byte[] body, M prototype) {
    String text = new String(body, StandardCharsets.UTF_8);
    if (text.isBlank()) {
      return List.of();
    }
    if (text.chars().filter(letter -> ",{[".indexOf(letter) >= 0).count() > VALUES_MAX) {
      throw unreadable("it has more than " + VALUES_MAX + " values");
    }
    List<M> messages = new ArrayList<>();
    try {
      JsonStreamParser parts = new JsonStreamParser(text);
      while (parts.hasNext()) {
        messages.add(message(parts.next(), prototype));
      }
      return List.copyOf(messages);
    } catch (InvalidProtocolBufferException | JsonParseException e) {
      // The message of an exception with a cause begins with the name of a Java class.
      Throwable reason = e.getCause() == null ? e : e.getCause();
      throw unreadable(String.valueOf(reason.getMessage()));
    }
  }

  private static StatusRuntimeException unreadable(String why) {
    return Status.INVALID_ARGUMENT
        .withDescription("cannot read the request: " + why)
        .asRuntimeException();
  }

  @SuppressWarnings("unchecked") // The builder of a message builds messages of its type.
  private static <M extends Message> M message(JsonElement json, M prototype)
      throws InvalidProtocolBufferException {
    Message.Builder message = prototype.newBuilderForType();
    PARSER.merge(json.toString(), message); // This also limits the depth.
    requireKnownNames(json, prototype.getDescriptorForType());
    return (M) message.build();
  }

  /// Refuses unknown names of enum values. The parser would take them for the default value, so a
  /// misspelt comparison would become a different one.
  private static void requireKnownNames(JsonElement json, Descriptor type) {
    if (!json.isJsonObject()) {
      return; // It is null: the parser has refused all other values.
    }
    for (FieldDescriptor field : type.getFields()) {
      for (String name : new TreeSet<>(List.of(field.getName(), field.getJsonName()))) {
        JsonElement value = json.getAsJsonObject().get(name);
        if (value != null && value.isJsonArray()) {
          value.getAsJsonArray().forEach(part -> requireKnownName(part, field));
        } else if (value != null) {
          requireKnownName(value, field);
        }
      }
    }
  }

  private static void requireKnownName(JsonElement value, FieldDescriptor field) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      requireKnownNames(value, field.getMessageType());
    } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM
        && value instanceof JsonPrimitive text
        && text.isString()
        && field.getEnumType().findValueByName(text.getAsString()) == null) {
      String scope = field.getFile().getPackage() + ".";
      String type = field.getEnumType().getFullName().substring(scope.length()).replace('.', '_');
      throw Status.INVALID_ARGUMENT
          .withDescription("unknown value " + text + " for enum " + scope + type)
          .asRuntimeException();
    }
  }

  /// Whether the text of a message or a [MessageView] may be in memory as a whole.
  static boolean isShort(Object reply) {
    return reply instanceof Message message && message.getSerializedSize() <= SHORT_BYTES_MAX;
  }

  /// Prints a message or a [MessageView]. Protobuf's printer would copy each value as a whole, so
  /// it gets only the short parts.
  static void print(Object reply, Appendable text) throws IOException {
    if (isShort(reply)) {
      text.append(PRINTER.print((Message) reply));
      return;
    }
    Message rest = reply instanceof MessageView view ? view.rest() : (Message) reply;
    Map<FieldDescriptor, Object> fields =
        reply instanceof MessageView view ? view.fields() : rest.getAllFields();
    String separator = "";
    text.append('{');
    for (Map.Entry<FieldDescriptor, Object> field : fields.entrySet()) {
      text.append(separator);
      printField(rest, field.getKey(), field.getValue(), text);
      separator = ",";
    }
    text.append('}');
  }

  private static void printField(
      Message owner, FieldDescriptor field, Object value, Appendable text) throws IOException {
    if (field.getType() != FieldDescriptor.Type.MESSAGE
        && field.getType() != FieldDescriptor.Type.BYTES) {
      String alone = PRINTER.print(owner.newBuilderForType().setField(field, value));
      text.append(alone, 1, alone.length() - 1);
      return;
    }
    text.append("\"" + field.getName() + (field.isRepeated() ? "\":[" : "\":"));
    StringBuilder piece = new StringBuilder();
    String separator = "";
    for (Object element : field.isRepeated() ? (List<?>) value : List.of(value)) {
      piece.append(separator);
      if (piece.length() > SHORT_BYTES_MAX || !(element instanceof ShortMessage)) {
        text.append(piece);
        piece.setLength(0);
      }
      switch (element) {
        case ByteString bytes -> {
          printBase64(bytes.newInput(), text.append('"'));
          text.append('"');
        }
        case ShortMessage message -> message.printJson(piece);
        case LargeValue large -> {
          printBase64(large.open(), text.append('"'));
          text.append('"');
        }
        default -> print(element, text);
      }
      separator = ",";
    }
    text.append(piece.append(field.isRepeated() ? "]" : ""));
  }

  /// Prints the remaining bytes in Base64, piece by piece.
  public static void printBase64(InputStream bytes, Appendable text) throws IOException {
    int length = SHORT_BYTES_MAX / 2;
    for (byte[] piece = bytes.readNBytes(length);
        piece.length > 0;
        piece = bytes.readNBytes(length)) {
      text.append(Base64.getEncoder().encodeToString(piece));
    }
  }
}
