package io.raftctl.lab.testraft.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import java.util.Base64;
import java.util.List;

/// Shows a message as JSON for the judge. Protobuf's own JSON would put 64-bit numbers in quotes.
final class MessageJson {
  private MessageJson() {}

  /// @throws ClusterException if the bytes are not of this type
  static JsonObject of(Descriptor type, byte[] bytes) {
    try {
      return of(DynamicMessage.parseFrom(type, bytes));
    } catch (InvalidProtocolBufferException e) {
      throw ClusterException.unavailable(
          "a node sent a " + type.getName() + " that does not fit the schema",
          "give --grpc the version of the file from which the program was built");
    }
  }

  private static JsonObject of(Message message) {
    JsonObject json = new JsonObject();
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (!field.hasPresence() || message.hasField(field)) {
        json.put(field.getName(), value(message.getField(field)));
      }
    }
    return json;
  }

  private static Object value(Object value) {
    return switch (value) {
      case Message message -> of(message);
      case List<?> list -> list.stream().map(MessageJson::value).toList();
      case EnumValueDescriptor constant -> constant.getName();
      case ByteString bytes ->
          bytes.isValidUtf8()
              ? bytes.toStringUtf8()
              : Base64.getEncoder().encodeToString(bytes.toByteArray());
      default -> value;
    };
  }
}
