package io.raftctl.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.ErrorCode;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import io.raftctl.server.EchoNode;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.access.AccessToken;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Certificates and tokens decide which requests a client may send.
class AccessControlTest {
  private static final CertifiedName ANN = CertifiedName.ofClient("ann", Set.of(ClientRole.WRITE));

  private final String token = Tokens.create();
  private final List<String> log = new ArrayList<>();
  private EchoNode node;
  private AccessControl access;

  @BeforeEach
  void start() {
    node = new EchoNode(new NodeId("1"));
    node.leader = new NodeId("1");
    AccessToken known =
        new AccessToken(Tokens.hash(token), "backup", List.of("operate", "later"), "", 0);
    node.access = AccessTable.EMPTY.apply(1, new AccessChange.CreateToken(known)).table();
    access = TestAccess.of(node, true);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Permissions check(
      @Nullable CertifiedName certificate, @Nullable String sent, ClientRole needed) {
    return access.check(new Credentials(certificate, sent, true), needed);
  }

  private void logAct(Credentials client, Permissions granted, String request, String details) {
    RequestReports.Running report =
        new RequestReports(log::add, _ -> OptionalLong.empty()).begin(request, "", client);
    var _ = report.admitted(new Caller(ClientApi.RAFTCTL, granted));
    report.logAct(request, details);
  }

  @Test
  void certificateGivesItsRoles() throws Exception {
    assertThat(check(ANN, null, ClientRole.WRITE).holder()).isEqualTo("client ann");
    assertThat(check(ANN, null, ClientRole.READ).prefix()).isEmpty();
    assertThatThrownBy(() -> check(ANN, null, ClientRole.BREAK))
        .hasMessage("this needs the role 'break', which client ann does not have");
    assertThatThrownBy(() -> check(null, null, ClientRole.READ))
        .hasMessageContaining("a certificate or a token");
    assertThat(log).isEmpty();
  }

  @Test
  void tokenCountsInPlaceOfTheCertificate() throws Exception {
    String holder = "token " + Tokens.hash(token).substring(0, 8) + " (backup)";
    Permissions granted = check(null, token, ClientRole.OPERATE);
    assertThat(granted.holder()).isEqualTo(holder);
    logAct(new Credentials(null, token, true), granted, "the request", "");
    logAct(new Credentials(null, token, true), granted, "the request", "x".repeat(1001));
    assertThat(log)
        .containsExactly(
            holder + " requests the request",
            holder + " requests the request " + "x".repeat(1000) + "...");
    assertThatThrownBy(() -> check(ANN, token, ClientRole.WRITE))
        .hasMessageContaining("which " + holder);
  }

  @Test
  void unknownTokenIsDeniedOnceTheNodeHasCaughtUp() throws Exception {
    assertThatThrownBy(() -> check(ANN, Tokens.create(), ClientRole.READ))
        .hasMessage("the token is unknown or revoked");
    node.caughtUp = false;
    assertThatThrownBy(() -> check(ANN, Tokens.create(), ClientRole.READ))
        .isInstanceOfSatisfying(
            RequestException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    assertThat(check(null, token, ClientRole.READ).holder()).startsWith("token ");
  }

  /// Another cluster may have had the same address before, and browsers still send its cookie.
  @Test
  void unknownCookieIsIgnoredWhereNoTokenIsNeeded() throws Exception {
    String foreign = Tokens.create();
    AccessControl open = TestAccess.of(node, false);
    Credentials nobody = new Credentials(null, foreign, true, true, null, null);
    assertThat(open.check(nobody, ClientRole.BREAK)).isEqualTo(Permissions.ALL);
    logAct(nobody, Permissions.ALL, "the request", "");
    assertThat(log).isEmpty();
    assertThat(
            access
                .check(new Credentials(ANN, foreign, true, true, null, null), ClientRole.WRITE)
                .holder())
        .isEqualTo("client ann");
    assertThatThrownBy(() -> access.check(nobody, ClientRole.READ))
        .hasMessage("the token is unknown or revoked");
    Credentials known = new Credentials(ANN, token, true, true, null, null);
    assertThat(open.check(known, ClientRole.READ).holder()).startsWith("token ");
  }

  @Test
  void tokenInPlainTextIsRefused() {
    Credentials exposed = new Credentials(null, token, false);
    AccessControl open = TestAccess.of(node, false);
    assertThatThrownBy(() -> open.check(exposed, ClientRole.READ))
        .hasMessageContaining("sent in plain text");
  }

  @Test
  void plainClusterAnswersEverybodyAndLimitsTokens() throws Exception {
    AccessControl open = TestAccess.of(node, false);
    Credentials nobody = new Credentials(null, null, false);
    assertThat(open.check(nobody, ClientRole.BREAK)).isEqualTo(Permissions.ALL);
    Credentials client = new Credentials(null, token, true);
    assertThatThrownBy(() -> open.check(client, ClientRole.BREAK))
        .hasMessageContaining("the role 'break'");
    logAct(nobody, Permissions.ALL, "the request", "");
    assertThat(log).isEmpty();
    logAct(client, open.check(client, ClientRole.OPERATE), "the request", "");
    assertThat(log).singleElement().asString().endsWith("(backup) requests the request");
  }

  @Test
  void requestsOfNodesAreNotLogged() throws Exception {
    CertifiedName node2 = CertifiedName.ofNode("2", List.of("db2"));
    logAct(
        new Credentials(node2, null, true),
        check(node2, null, ClientRole.OPERATE),
        "the request",
        "");
    assertThat(log).isEmpty();
  }
}
