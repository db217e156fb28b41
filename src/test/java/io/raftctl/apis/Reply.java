package io.raftctl.apis;

import java.util.List;
import java.util.Map;

/// An answer as it has arrived.
///
/// @param status the status of HTTP, or the code and the description of gRPC
/// @param headers the headers or trailers that clients depend on
/// @param parts the lines of a body except empty ones and comments, or the messages of gRPC as JSON
record Reply(String status, Map<String, String> headers, List<String> parts) {
  boolean isSuccess() {
    return status.matches("20.|OK");
  }
}
