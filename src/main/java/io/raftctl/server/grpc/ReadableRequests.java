package io.raftctl.server.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;

/// The ports protect all services from unreadable requests, so callers can bind their services.
public final class ReadableRequests {
  private ReadableRequests() {}

  public static ServerServiceDefinition of(BindableService service) {
    return service.bindService();
  }
}
