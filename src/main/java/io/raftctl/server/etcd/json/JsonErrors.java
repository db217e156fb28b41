package io.raftctl.server.etcd.json;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftctl.api.JsonData;
import io.raftctl.server.http.RouteResponse;
import java.util.Objects;

/// Errors of the services in the form of etcd's gateway.
final class JsonErrors {
  private JsonErrors() {}

  static RouteResponse response(Status status) {
    JsonObject json =
        JsonData.of("error", text(status))
            .and("message", text(status))
            .and("code", status.getCode().value());
    return RouteResponse.json(httpStatus(status.getCode()), JsonWriter.string(json));
  }

  /// The last line of a stream that has failed.
  static String line(Status status) {
    int http = httpStatus(status.getCode());
    JsonObject error =
        JsonData.of("grpc_code", status.getCode().value())
            .and("http_code", http)
            .and("message", text(status))
            .and("http_status", HttpResponseStatus.valueOf(http).reasonPhrase());
    return JsonWriter.string(JsonData.of("error", error)) + "\n";
  }

  private static String text(Status status) {
    return Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
  }

  static int httpStatus(Status.Code code) {
    return switch (code) {
      case OK -> 200;
      case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case CANCELLED -> 408;
      case ALREADY_EXISTS, ABORTED -> 409;
      case FAILED_PRECONDITION -> 412;
      case RESOURCE_EXHAUSTED -> 429;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }
}
