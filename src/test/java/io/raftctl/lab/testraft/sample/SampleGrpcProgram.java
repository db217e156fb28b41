package io.raftctl.lab.testraft.sample;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// [SampleRaft] over gRPC, with the schema `sample.proto`. Its arguments are the descriptor set,
/// the node's name and the names of bugs. The file `nodes.conf` has a name and a port in each line.
public final class SampleGrpcProgram {
  private static final long TIMEOUT_MICROS = 500_000;
  private static final Path STATE = Path.of("state.json");
  private static final Map<String, String> METHODS =
      Map.of("request_vote", "RequestVote", "append_entries", "AppendEntries", "write", "Write");

  private final Descriptors.ServiceDescriptor service;
  private final String self;
  private final Map<String, Channel> peers = new TreeMap<>();
  private final BlockingQueue<String> input = new LinkedBlockingQueue<>();
  private final Map<Integer, Consumer<JsonObject>> openCalls = new ConcurrentHashMap<>();
  private final AtomicInteger lastCall = new AtomicInteger(new SplittableRandom().nextInt(1 << 30));

  private SampleGrpcProgram(Descriptors.ServiceDescriptor service, String self) {
    this.service = service;
    this.self = self;
  }

  /// The command that runs it, without its arguments.
  public static List<String> command() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String tests = SampleProgram.classPathEntry(SampleGrpcProgram.class);
    String path = System.getProperty("raftctl.jar") + ":" + tests;
    return List.of(
        java,
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        path,
        SampleGrpcProgram.class.getName());
  }

  public static void main(String[] arguments) throws Exception {
    var file = FileDescriptorSet.parseFrom(Files.readAllBytes(Path.of(arguments[0]))).getFile(0);
    var schema = Descriptors.FileDescriptor.buildFrom(file, new Descriptors.FileDescriptor[0]);
    SampleGrpcProgram program =
        new SampleGrpcProgram(schema.getServices().getFirst(), arguments[1]);
    for (String line : Files.readAllLines(Path.of("nodes.conf"))) {
      program.connect(
          line.split(" ")[0],
          new InetSocketAddress("127.0.0.1", Integer.parseInt(line.split(" ")[1])));
    }
    program.run(Stream.of(arguments).skip(2).map(Bug::valueOf).collect(Collectors.toSet()));
  }

  private void connect(String node, InetSocketAddress address) throws IOException {
    if (!node.equals(self)) {
      peers.put(
          node, NettyChannelBuilder.forAddress(address).usePlaintext().directExecutor().build());
      return;
    }
    var definition = ServerServiceDefinition.builder(service.getFullName());
    for (String type : METHODS.keySet()) {
      definition.addMethod(
          method(type),
          ServerCalls.asyncUnaryCall((request, reply) -> onCall(type, request, reply)));
    }
    NettyServerBuilder.forAddress(address)
        .directExecutor()
        .addService(definition.build())
        .build()
        .start();
  }

  private void run(Set<Bug> bugs) throws IOException, InterruptedException {
    JsonObject stored =
        Files.exists(STATE) ? Json.object(Files.readString(STATE)) : new JsonObject();
    List<String> output = new ArrayList<>();
    SampleRaft raft =
        new SampleRaft(bugs, TIMEOUT_MICROS, new SplittableRandom(), stored, output::add);
    JsonData init =
        JsonData.of("type", "init")
            .and("node_id", self)
            .and("node_ids", peers.keySet())
            .and("msg_id", 0);
    raft.receive(line("c0", init), System.nanoTime() / 1_000);
    while (true) {
      String line = input.poll(5, TimeUnit.MILLISECONDS);
      if (line != null) {
        raft.receive(line, System.nanoTime() / 1_000);
      }
      raft.tick(System.nanoTime() / 1_000);
      if (!output.isEmpty() && !raft.stored().equals(stored)) {
        stored = raft.stored();
        Files.move(
            Files.writeString(Path.of("new"), JsonWriter.string(stored)),
            STATE,
            StandardCopyOption.ATOMIC_MOVE);
      }
      output.forEach(text -> send(Json.object(text)));
      output.clear();
    }
  }

  private void onCall(String type, DynamicMessage request, StreamObserver<DynamicMessage> reply) {
    int id = lastCall.incrementAndGet();
    openCalls.put(
        id,
        body -> {
          reply.onNext(message(described(type).getOutputType(), body));
          reply.onCompleted();
        });
    JsonObject body = json(request, type);
    body.put("msg_id", id);
    input.add(line(body.getString("sender", "c1"), body));
  }

  private void send(JsonObject message) {
    JsonObject body = message.getObject("body");
    if (body.has("in_reply_to")) {
      Optional.ofNullable(openCalls.remove(body.getInt("in_reply_to")))
          .ifPresent(call -> call.accept(body));
      return;
    }
    String type = body.getString("type");
    String peer = message.getString("dest");
    body.put("sender", self);
    ClientCalls.asyncUnaryCall(
        peers.get(peer).newCall(method(type), CallOptions.DEFAULT),
        message(described(type).getInputType(), body),
        new StreamObserver<>() {
          @Override
          public void onNext(DynamicMessage reply) {
            input.add(line(peer, json(reply, type + "_res")));
          }

          @Override
          public void onError(Throwable lost) {}

          @Override
          public void onCompleted() {}
        });
  }

  private static String line(String from, JsonObject body) {
    return JsonWriter.string(JsonData.of("src", from).and("body", body));
  }

  private Descriptors.MethodDescriptor described(String type) {
    return service.findMethodByName(METHODS.get(type));
  }

  private MethodDescriptor<DynamicMessage, DynamicMessage> method(String type) {
    var described = described(type);
    return MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(described.getInputType())),
            ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(described.getOutputType())))
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(service.getFullName() + "/" + described.getName())
        .build();
  }

  private static JsonObject json(DynamicMessage message, String type) {
    try {
      JsonObject json =
          Json.object(JsonFormat.printer().preservingProtoFieldNames().print(message));
      json.put("type", type);
      return json;
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static DynamicMessage message(Descriptors.Descriptor type, JsonObject json) {
    try {
      DynamicMessage.Builder builder = DynamicMessage.newBuilder(type);
      JsonFormat.parser().ignoringUnknownFields().merge(JsonWriter.string(json), builder);
      return builder.build();
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }
}
