package io.raftctl.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.EtcdError;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientRole;
import io.raftctl.server.TestNodes;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private static final Permissions READER =
      Permissions.ofAllKeys("ann", Set.of(ClientRole.READ), null);
  private static final Permissions OF_APP =
      Permissions.ofAllKeys("app", Set.of(ClientRole.READ, ClientRole.WRITE), null).within("app/");

  private static final Request.Range READ = Request.Range.of(KeyRange.key(Bytes.of("app/a")));
  private static final Request.Put WRITE = Request.Put.of(Bytes.of("app/a"), Bytes.of("v"));

  private static Request.Txn txn(Request.Operation success, Request.Operation failure) {
    return new Request.Txn(List.of(), List.of(success), List.of(failure));
  }

  private static void check(Permissions client, Request request) {
    new Admission(TestNodes.starting(new NodeId("1")), Map.of(), null, 128, 1 << 20)
        .admit(new Caller(ClientApi.ETCD, client), request);
  }

  private static void assertAllowed(Permissions client, Request request) {
    assertThatCode(() -> check(client, request)).doesNotThrowAnyException();
  }

  private static void assertDenied(Permissions client, Request request) {
    assertThatThrownBy(() -> check(client, request))
        .isInstanceOfSatisfying(
            RequestException.class,
            problem -> assertThat(problem.refusal()).isEqualTo(EtcdError.PERMISSION_DENIED));
  }

  @Test
  void readerMaySendTransactionsThatOnlyRead() {
    assertAllowed(READER, READ);
    assertAllowed(READER, txn(READ, READ));
    assertDenied(READER, txn(READ, WRITE));
    assertDenied(READER, txn(READ, txn(READ, WRITE)));
  }

  @Test
  void clientWithAPrefixMayUseOnlyItsKeys() {
    Request.Put other = Request.Put.of(Bytes.of("apq"), Bytes.of("v"));
    assertAllowed(OF_APP, WRITE);
    assertAllowed(OF_APP, Request.Range.of(KeyRange.prefix(Bytes.of("app/"))));
    assertAllowed(OF_APP, txn(WRITE, READ));
    assertDenied(OF_APP, other);
    assertDenied(OF_APP, txn(WRITE, other));
    assertDenied(OF_APP, txn(WRITE, txn(WRITE, other)));
    assertDenied(OF_APP, new Request.DeleteRange(KeyRange.from(Bytes.of("app/")), false));
  }

  @Test
  void comparisonNeedsTheRightToReadItsKeys() {
    Request.Compare secret =
        new Request.Compare(
            KeyRange.key(Bytes.of("secret")),
            Request.Target.VALUE,
            Request.Relation.EQUAL,
            0,
            Bytes.of("guess"));
    assertDenied(OF_APP, new Request.Txn(List.of(secret), List.of(WRITE), List.of()));
  }

  /// The history has the keys of all clients.
  @Test
  void clientWithAPrefixMayNotCompact() {
    assertDenied(OF_APP, new Request.Compact(3));
  }
}
