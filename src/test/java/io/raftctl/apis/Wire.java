package io.raftctl.apis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.gson.JsonStreamParser;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoUtils;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftctl.proto.etcd.ClusterGrpc;
import io.raftctl.proto.etcd.ElectionGrpc;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.LeaseGrpc;
import io.raftctl.proto.etcd.LockGrpc;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.WatchGrpc;
import io.raftctl.proto.legacy.RpcGrpc;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.testing.RawCall;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Sends requests over TLS with the clients of the JDK and of gRPC, and no client of raftctl.
final class Wire implements AutoCloseable {
  /// The methods of gRPC that a node serves, by their full names.
  static final Map<String, MethodDescriptor<?, ?>> METHODS =
      Stream.of(
              AdminGrpc.getServiceDescriptor(),
              ClientGrpc.getServiceDescriptor(),
              ClusterGrpc.getServiceDescriptor(),
              ElectionGrpc.getServiceDescriptor(),
              HealthGrpc.getServiceDescriptor(),
              KVGrpc.getServiceDescriptor(),
              LeaseGrpc.getServiceDescriptor(),
              LockGrpc.getServiceDescriptor(),
              MaintenanceGrpc.getServiceDescriptor(),
              PeerGrpc.getServiceDescriptor(),
              RelayGrpc.getServiceDescriptor(),
              RpcGrpc.getServiceDescriptor(),
              WatchGrpc.getServiceDescriptor())
          .flatMap(service -> service.getMethods().stream())
          .collect(Collectors.toMap(MethodDescriptor::getFullMethodName, method -> method));

  static final String NO_ANSWER = "no answer: ";

  private static final List<String> HEADERS =
      List.of("Content-Type", "ETag", "Location", "Retry-After");
  private static final int ANSWER_SECONDS_MAX = 15;

  private final HttpClient http;
  private final ChannelCredentials credentials;
  private final Map<String, ManagedChannel> channels = new TreeMap<>();
  private final ExecutorService readers = Executors.newCachedThreadPool();

  /// @param name the name of the client's certificate in the folder; empty for none
  Wire(Path certificates, String name) throws IOException {
    File authority = certificates.resolve("ca.crt").toFile();
    SslContextBuilder tls =
        SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(authority);
    TlsChannelCredentials.Builder grpc = TlsChannelCredentials.newBuilder().trustManager(authority);
    if (!name.isEmpty()) {
      File certificate = certificates.resolve(name + ".crt").toFile();
      File key = certificates.resolve(name + ".key").toFile();
      tls.keyManager(certificate, key);
      grpc.keyManager(certificate, key);
    }
    http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .sslContext(((JdkSslContext) tls.build()).context())
            .build();
    credentials = grpc.build();
  }

  /// A broken connection and a missing answer are replies too, so that the other rows still run.
  ///
  /// @param afterFirstPart runs when the first line or message has arrived
  Reply send(String address, Identity client, Request request, Runnable afterFirstPart) {
    Map<String, String> headers = request.headers();
    if (client.sendsToken()) {
      headers.put("Authorization", "Bearer " + client.token());
    }
    Callable<Reply> exchange =
        request.isGrpc()
            ? () -> overGrpc(address, request, headers, afterFirstPart)
            : () -> overHttp(address, request, headers, afterFirstPart);
    Future<Reply> reply = readers.submit(exchange);
    try {
      return reply.get(ANSWER_SECONDS_MAX, SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      reply.cancel(true);
      return new Reply(NO_ANSWER + e, Map.of(), List.of());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted during " + request.target(), e);
    }
  }

  private Reply overHttp(
      String address, Request request, Map<String, String> headers, Runnable afterFirstPart)
      throws IOException, InterruptedException {
    HttpRequest.Builder sent =
        HttpRequest.newBuilder(URI.create("https://" + address + request.target()))
            .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
    headers.forEach(sent::header);
    var response = http.send(sent.build(), HttpResponse.BodyHandlers.ofInputStream());
    List<String> lines = new ArrayList<>();
    int linesMax = response.statusCode() == 200 ? request.partsMax() : Integer.MAX_VALUE;
    try (BufferedReader body = new BufferedReader(new InputStreamReader(response.body(), UTF_8))) {
      String line = body.readLine();
      afterFirstPart.run();
      for (int counted = 0; line != null; line = body.readLine()) {
        if (line.isEmpty() || line.startsWith(":")) { // A comment of Server-Sent Events.
          continue;
        }
        lines.add(line);
        if (!line.startsWith("id: ") && ++counted == linesMax) {
          break;
        }
      }
    }
    Map<String, String> shown = new TreeMap<>();
    for (String name : HEADERS) {
      response.headers().firstValue(name).ifPresent(value -> shown.put(name, value));
    }
    return new Reply(String.valueOf(response.statusCode()), shown, lines);
  }

  private Reply overGrpc(
      String address, Request request, Map<String, String> headers, Runnable afterFirstPart)
      throws IOException, InterruptedException, ExecutionException {
    MethodDescriptor<?, ?> known = METHODS.get(request.target());
    Message question =
        known == null ? Empty.getDefaultInstance() : of(known.getRequestMarshaller());
    Message answer = known == null ? Empty.getDefaultInstance() : of(known.getResponseMarshaller());
    ClientCall<byte[], Message> call =
        channel(address)
            .newCall(
                MethodDescriptor.newBuilder(new RawCall.Bytes(), ProtoUtils.marshaller(answer))
                    .setFullMethodName(request.target())
                    .setType(MethodType.BIDI_STREAMING)
                    .build(),
                CallOptions.DEFAULT);
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    List<String> messages = new ArrayList<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message message) {
            messages.add(json(message));
            if (messages.size() == 1) {
              afterFirstPart.run();
            }
            if (messages.size() == request.partsMax()) {
              reply.complete(new Reply("open", Map.of(), List.copyOf(messages)));
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            String text = status.getDescription();
            String code = status.getCode() + (text == null ? "" : " \"" + text + "\"");
            reply.complete(new Reply(code, ofRaftctl(trailers), messages));
          }
        },
        metadata(headers));
    try {
      call.request(Integer.MAX_VALUE);
      encode(request.body(), question).forEach(call::sendMessage);
      call.halfClose();
      return reply.get();
    } finally {
      call.cancel("the client has read enough", null);
    }
  }

  private synchronized ManagedChannel channel(String address) {
    return channels.computeIfAbsent(
        address, _ -> Grpc.newChannelBuilder(address, credentials).build());
  }

  private static Message of(Marshaller<?> marshaller) {
    return (Message) ((PrototypeMarshaller<?>) marshaller).getMessagePrototype();
  }

  private static List<byte[]> encode(String body, Message prototype) throws IOException {
    if (body.startsWith("0x")) {
      return List.of(HexFormat.of().parseHex(body.substring(2)));
    }
    List<byte[]> messages = new ArrayList<>();
    for (JsonStreamParser objects = new JsonStreamParser(body); objects.hasNext(); ) {
      Message.Builder message = prototype.newBuilderForType();
      JsonFormat.parser().merge(objects.next().toString(), message);
      messages.add(message.build().toByteArray());
    }
    return List.copyOf(messages);
  }

  private static String json(Message message) {
    try {
      return JsonFormat.printer().preservingProtoFieldNames().print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Metadata metadata(Map<String, String> headers) {
    Metadata metadata = new Metadata();
    headers.forEach((name, value) -> {
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        metadata.put(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER), value.getBytes(UTF_8));
      } else {
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
      }
    });
    return metadata;
  }

  private static Map<String, String> ofRaftctl(Metadata trailers) {
    Map<String, String> shown = new TreeMap<>();
    for (String name : trailers.keys()) {
      if (name.startsWith("raftctl-") && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        shown.put(name, trailers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
      }
    }
    return shown;
  }

  @Override
  public synchronized void close() {
    http.shutdownNow();
    channels.values().forEach(ManagedChannel::shutdownNow);
    readers.shutdownNow();
  }
}
