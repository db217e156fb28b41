package io.raftctl.lab.testraft.grpc;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import com.google.protobuf.util.JsonFormat;
import io.raftctl.api.ClusterException;
import io.raftctl.lab.testraft.wire.Packet;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The call with which a client writes.
///
/// @param template its request in JSON or in protobuf's text format, with `{key}` and `{value}`
record WriteCall(MethodDescriptor method, String template) {
  private static final Pattern TEXT = Pattern.compile("\\s*([\\w./]*)\\s*(.*)", Pattern.DOTALL);

  /// @param text the name of the method, and then the template
  /// @throws ClusterException if they do not fit the schema
  static WriteCall parse(String text, Schema schema) {
    Matcher parts = TEXT.matcher(text);
    var _ = parts.matches(); // Any text matches.
    MethodDescriptor method = schema.named(parts.group(1));
    if (method.isClientStreaming() || method.isServerStreaming()) {
      throw ClusterException.usage(method.getName() + " is a stream", "give --call a unary method");
    }
    WriteCall call = new WriteCall(method, parts.group(2));
    var _ = call.request(1, 1);
    return call;
  }

  byte[] request(long key, long value) {
    String text = template.replace("{key}", "" + key).replace("{value}", "" + value);
    DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
    try {
      if (text.startsWith("{")) {
        JsonFormat.parser().merge(text, request);
      } else {
        TextFormat.merge(text, request);
      }
    } catch (IOException e) {
      List<String> fields =
          method.getInputType().getFields().stream().map(field -> field.getName()).toList();
      throw ClusterException.usage(
          "the request of --call is wrong: " + Packet.excerpt(String.valueOf(e.getMessage())),
          "write it as JSON, with the fields " + String.join(", ", fields));
    }
    return request.buildPartial().toByteArray();
  }
}
