package io.raftctl.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftctl.proto.etcd.AlarmMember;
import io.raftctl.proto.etcd.KeyValue;
import io.raftctl.proto.etcd.LeaderKey;
import io.raftctl.proto.etcd.LeaseStatus;
import io.raftctl.proto.etcd.LockRequest;
import io.raftctl.proto.etcd.Member;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.WatchRequest;
import io.raftctl.testing.Etcd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/// Compares the messages and services in `proto/etcd` with those in the program `etcd`, which has
/// compressed descriptions of them.
class EtcdContractsTest {
  private static final byte[] GZIP = {0x1f, (byte) 0x8b, 8, 0, 0};
  private static final Set<String> PACKAGES =
      Set.of("etcdserverpb", "mvccpb", "v3lockpb", "v3electionpb");

  /// The number of the first field that release 3.5 or 3.6 has added, by message.
  private static final Map<String, Integer> LATER_FIELDS =
      Map.of(
          "MemberListRequest", 1, "StatusResponse", 11, "HashKVResponse", 4, "SnapshotResponse", 4);

  private static final List<FileDescriptor> OURS =
      List.of(
          ResponseHeader.getDescriptor().getFile(),
          KeyValue.getDescriptor().getFile(),
          RangeRequest.getDescriptor().getFile(),
          WatchRequest.getDescriptor().getFile(),
          LeaseStatus.getDescriptor().getFile(),
          Member.getDescriptor().getFile(),
          AlarmMember.getDescriptor().getFile(),
          LockRequest.getDescriptor().getFile(),
          LeaderKey.getDescriptor().getFile());

  @Test
  void contractsAreThoseOfEtcd() throws Exception {
    Map<String, Set<String>> theirs = new TreeMap<>();
    byte[] program = Files.readAllBytes(Etcd.program("etcd").toRealPath());
    for (int at = 0; at < program.length - GZIP.length; at++) {
      if (startsWithGzip(program, at)) {
        describeFile(program, at, theirs);
      }
    }
    Map<String, Set<String>> ours = new TreeMap<>();
    OURS.forEach(file -> describe(file.toProto(), ours));

    assertThat(ours).hasSizeGreaterThan(60);
    // The program may be of release 3.4.
    for (Map<String, Set<String>> all : List.of(ours, theirs)) {
      all.remove("etcdserverpb.DowngradeInfo");
      all.remove("etcdserverpb.RangeStreamResponse");
      all.get("service KV").removeIf(method -> method.startsWith("RangeStream("));
      LATER_FIELDS.forEach((message, first) ->
          all.get("etcdserverpb." + message)
              .removeIf(field -> Integer.parseInt(field.split(" ", 2)[0]) >= first));
    }
    assertThat(theirs).containsAllEntriesOf(ours);
    Set<String> services = new TreeSet<>(theirs.keySet());
    services.removeIf(name -> !name.startsWith("service "));
    services.removeAll(ours.keySet());
    assertThat(services)
        .as("services that raftctl does not serve in full")
        .containsExactly("service Auth");
  }

  private static boolean startsWithGzip(byte[] program, int at) {
    for (int i = 0; i < GZIP.length; i++) {
      if (program[at + i] != GZIP[i]) {
        return false;
      }
    }
    return true;
  }

  private static void describeFile(byte[] program, int at, Map<String, Set<String>> into) {
    try (GZIPInputStream compressed =
        new GZIPInputStream(new ByteArrayInputStream(program, at, program.length - at))) {
      FileDescriptorProto file = FileDescriptorProto.parseFrom(firstMember(compressed));
      if (PACKAGES.contains(file.getPackage())) {
        describe(file, into);
      }
    } catch (InvalidProtocolBufferException e) {
      // Other compressed data.
    } catch (IOException e) {
      // Not compressed data at all.
    }
  }

  /// Other bytes follow the compressed data, so the stream may end with an exception.
  private static byte[] firstMember(GZIPInputStream compressed) throws IOException {
    byte[] content = new byte[1 << 20];
    int length = 0;
    try {
      for (int more = 0; more >= 0 && length < content.length; length += Math.max(0, more)) {
        more = compressed.read(content, length, content.length - length);
      }
    } catch (IOException end) {
      if (length == 0) {
        throw end;
      }
    }
    return java.util.Arrays.copyOf(content, length);
  }

  private static void describe(FileDescriptorProto file, Map<String, Set<String>> into) {
    file.getMessageTypeList().forEach(it -> describe(file.getPackage(), it, into));
    file.getEnumTypeList().forEach(it -> describe(file.getPackage(), it, into));
    for (ServiceDescriptorProto service : file.getServiceList()) {
      Set<String> methods = new TreeSet<>();
      for (MethodDescriptorProto method : service.getMethodList()) {
        methods.add(
            "%s(%s%s) %s%s"
                .formatted(
                    method.getName(),
                    method.getClientStreaming() ? "stream " : "",
                    method.getInputType(),
                    method.getServerStreaming() ? "stream " : "",
                    method.getOutputType()));
      }
      into.put("service " + service.getName(), methods);
    }
  }

  private static void describe(String scope, DescriptorProto message, Map<String, Set<String>> to) {
    String name = scope + "." + message.getName();
    Set<String> fields = new TreeSet<>();
    for (FieldDescriptorProto field : message.getFieldList()) {
      fields.add(
          "%d %s %s %s%s %s"
              .formatted(
                  field.getNumber(),
                  field.getName(),
                  field.getLabel(),
                  field.getType(),
                  field.getTypeName(),
                  field.hasOneofIndex()
                      ? message.getOneofDecl(field.getOneofIndex()).getName()
                      : ""));
    }
    to.put(name, fields);
    message.getNestedTypeList().forEach(it -> describe(name, it, to));
    message.getEnumTypeList().forEach(it -> describe(name, it, to));
  }

  private static void describe(
      String scope, EnumDescriptorProto type, Map<String, Set<String>> to) {
    Set<String> values = new TreeSet<>();
    type.getValueList().forEach(it -> values.add(it.getNumber() + " " + it.getName()));
    to.put(scope + "." + type.getName(), values);
  }
}
