package io.raftctl.lab.testraft.grpc;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftctl.api.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The methods of the user's services.
final class Schema {
  private static final int FILE_BYTES_MAX = 16 << 20;
  private static final String SET_ADVICE =
      "give --grpc a .proto file, or a descriptor set that includes its imports";

  /// By their names on the wire, such as `raft.Raft/RequestVote`.
  private final Map<String, MethodDescriptor> methods = new TreeMap<>();

  private Schema() {}

  /// @param files `.proto` files and descriptor sets
  /// @param run the folder for the output of `protoc`
  static Schema read(List<String> files, Path directory, Path run)
      throws IOException, InterruptedException {
    Schema schema = new Schema();
    for (String name : files) {
      Path file = directory.resolve(name).toAbsolutePath().normalize();
      if (!Files.isRegularFile(file)) {
        throw ClusterException.usage("there is no file " + name, "check the name after --grpc");
      }
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw ClusterException.usage(name + " is larger than 16 MiB", SET_ADVICE);
      }
      Path set = file;
      if (name.endsWith(".proto")) {
        set = run.resolve("schema.binpb").toAbsolutePath();
        Protoc.compile(file, directory.toAbsolutePath(), set);
      }
      schema.add(name, Files.readAllBytes(set));
    }
    if (schema.methods.isEmpty()) {
      throw ClusterException.usage(
          String.join(", ", files) + " has no service", "give --grpc the file with your RPCs");
    }
    return schema;
  }

  /// A set lists each file after its imports.
  private void add(String name, byte[] set) {
    Map<String, FileDescriptor> built = new HashMap<>();
    try {
      for (FileDescriptorProto file : FileDescriptorSet.parseFrom(set).getFileList()) {
        FileDescriptor[] imports =
            file.getDependencyList().stream()
                .map(built::get)
                .filter(Objects::nonNull)
                .toArray(FileDescriptor[]::new);
        FileDescriptor descriptor = FileDescriptor.buildFrom(file, imports);
        built.put(file.getName(), descriptor);
        for (ServiceDescriptor service : descriptor.getServices()) {
          service.getMethods().forEach(method -> methods.put(wireName(method), method));
        }
      }
    } catch (InvalidProtocolBufferException | DescriptorValidationException e) {
      throw ClusterException.usage(name + " is not a complete descriptor set", SET_ADVICE);
    }
  }

  static String wireName(MethodDescriptor method) {
    return method.getService().getFullName() + "/" + method.getName();
  }

  @Nullable MethodDescriptor method(String wireName) {
    return methods.get(wireName);
  }

  /// The method that a user means by `Put`, `Store.Put` or `raft.Store/Put`.
  MethodDescriptor named(String name) {
    String end = "." + name.replace('/', '.');
    List<MethodDescriptor> fitting =
        methods.values().stream()
            .filter(method -> ("." + method.getFullName()).endsWith(end))
            .toList();
    if (fitting.size() == 1) {
      return fitting.getFirst();
    }
    List<String> choices =
        (fitting.isEmpty() ? methods.values() : fitting)
            .stream()
                .map(method -> method.getService().getName() + "." + method.getName())
                .toList();
    throw ClusterException.usage(
        "the schema has %s '%s'"
            .formatted(fitting.isEmpty() ? "no method" : "several methods", name),
        "begin --call with one of " + String.join(", ", choices));
  }
}
