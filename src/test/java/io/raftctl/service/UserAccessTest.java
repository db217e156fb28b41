package io.raftctl.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import io.raftctl.server.EchoNode;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.service.admin.UserService;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.access.KeyGrant;
import io.raftctl.statemachine.access.TestUsers;
import io.raftctl.statemachine.access.UserChange;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The identities of clients while Auth is on.
class UserAccessTest {
  private final EchoNode node = new EchoNode(new NodeId("1"));
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private final Identities identities =
      new Identities(node, Logins.Lifetime.DEFAULT, () -> now.toEpochMilli());
  private final AccessControl plain = port(false, false);

  @BeforeEach
  void enable() {
    node.access = TestUsers.table();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private AccessControl port(boolean needsCredentials, boolean takesPasswords) {
    return new AccessControl(
        identities,
        new AccessControl.Port(
            needsCredentials, takesPasswords, true, false, name -> !name.nodes().isEmpty()));
  }

  private String token(String user) {
    return identities.logins().issue(node.access.users(), user, "hash of " + user);
  }

  private static Credentials with(@Nullable String token) {
    return new Credentials(null, token, true);
  }

  private static Credentials certificate(String name, ClientRole... roles) {
    return new Credentials(
        new CertifiedName(List.of(), List.of(name), List.of(), Set.of(roles), name), null, true);
  }

  private static Credentials passedOn(@Nullable String token, String user) {
    return new Credentials(null, token, false, true, user, null);
  }

  private void change(AccessChange change) {
    node.access = TestUsers.with(node.access, change);
  }

  private boolean maySubmit(Credentials client, String command) {
    try {
      new Admission(node, Map.of(), new KeyValueStore(), 128, 1 << 20)
          .admit(
              plain.admit(client, ClientRole.WRITE, ClientApi.RAFTCTL),
              Bytes.of(command).toArray());
      return true;
    } catch (RequestException refusal) {
      assertThat(refusal.isDenial()).isTrue();
      return false;
    }
  }

  @Test
  void userWhoseCertificateLacksARoleIsToldToUseAnotherCertificate() {
    Credentials reader = certificate("ann", ClientRole.READ);

    assertThatThrownBy(() -> port(true, false).check(reader, ClientRole.WRITE))
        .isInstanceOfSatisfying(
            RequestException.class,
            it -> assertThat(it.hint()).isEqualTo("use a certificate with --role write"));
  }

  @Test
  void textCommandsNeedThePermissionsForWhatTheyShow() {
    Credentials ann = with(token("ann"));

    assertThat(List.of("put app/a 1", "incr app/n", "keys app/", "put box 1", "del box"))
        .allMatch(it -> maySubmit(ann, it));
    assertThat(List.of("get box", "incr box", "cas box 1 2", "keys", "put other 1"))
        .noneMatch(it -> maySubmit(ann, it));
    assertThat(maySubmit(with(null), "put app/a 1")).isFalse();
  }

  @Test
  void certificateIsItsUserWithinItsOwnRoles() {
    assertThat(maySubmit(certificate("ann"), "put app/a 1")).isTrue();
    assertThat(maySubmit(certificate("ann"), "put other 1")).isFalse();
    assertThat(maySubmit(certificate("root", ClientRole.READ), "put app/a 1")).isFalse();
    assertThatThrownBy(() -> plain.check(certificate("bob"), ClientRole.READ))
        .hasMessage("Auth is on, and there is no user 'bob'");
  }

  @Test
  void clientWithoutCredentialsIsToldOfPasswordsOnlyWhereTheyWork() {
    assertThatThrownBy(() -> port(true, true).check(with(null), ClientRole.READ))
        .isInstanceOfSatisfying(
            RequestException.class,
            it -> assertThat(it.problem().hint()).contains("--password-file", "--secret-file"));
    assertThatThrownBy(() -> port(true, false).check(with(null), ClientRole.READ))
        .isInstanceOfSatisfying(
            RequestException.class,
            it -> assertThat(it.problem().hint()).doesNotContain("--password-file"));
  }

  @Test
  void passwordReplacesACertificateOnlyWhereThePortAllowsIt() {
    assertThat(port(true, true).check(with(token("ann")), ClientRole.READ).holder())
        .isEqualTo("user ann");
    assertThatThrownBy(() -> port(true, false).check(with(token("ann")), ClientRole.READ))
        .hasMessageContaining("a certificate or a token");
    assertThatThrownBy(() -> port(true, false).admitWithoutUser(with(null), ClientApi.ETCD))
        .hasMessageContaining("a certificate or a token");
  }

  @Test
  void onlyANodeCanNameTheUserOfARequest() {
    assertThat(
            plain.check(passedOn(node.access.users().nodeToken(), "ann"), ClientRole.READ).holder())
        .isEqualTo("user ann");
    assertThat(maySubmit(passedOn(node.access.users().nodeToken(), ""), "put app/a 1")).isFalse();
    assertThat(maySubmit(passedOn(token("ann"), "root"), "put other 1")).isFalse();
    assertThat(maySubmit(passedOn(null, "root"), "put other 1")).isFalse();
  }

  @Test
  void loginLastsWhileItIsUsedAndAStreamOutlastsIt() {
    Credentials ann = with(token("ann"));
    Caller stream = plain.admit(ann, ClientRole.READ, ClientApi.ETCD);
    for (int i = 0; i < 3; i++) {
      now = now.plusSeconds(299);
      assertThat(maySubmit(ann, "put app/a 1")).isTrue();
    }
    now = now.plusSeconds(301);

    stream.checkAgain();
    assertThatThrownBy(() -> plain.check(ann, ClientRole.READ)).hasMessage("invalid auth token");
  }

  @Test
  void newKeyEndsALoginThatTheNodeHasAccepted() {
    Credentials ann = with(token("ann"));
    assertThat(maySubmit(ann, "put app/a 1")).isTrue();
    change(new UserChange(UserChange.Kind.AUTH_DISABLE, ""));
    change(new UserChange(UserChange.Kind.AUTH_ENABLE, "").withSecret("another key"));

    assertThatThrownBy(() -> plain.check(ann, ClientRole.READ)).hasMessage("invalid auth token");
  }

  @Test
  void newPasswordEndsALoginButNotItsStreams() {
    String ann = token("ann");
    Credentials changed = with(ann.replace(".616e6e.", ".726f6f74."));
    assertThatThrownBy(() -> plain.check(changed, ClientRole.READ))
        .hasMessage("invalid auth token");
    Caller stream = plain.admit(with(ann), ClientRole.READ, ClientApi.ETCD);
    change(new UserChange(UserChange.Kind.USER_PASSWD, "ann").withSecret("another hash"));

    assertThatThrownBy(() -> plain.check(with(ann), ClientRole.READ))
        .hasMessage("invalid auth token");
    stream.checkAgain();
    change(new UserChange(UserChange.Kind.USER_DELETE, "ann"));
    assertThatThrownBy(stream::checkAgain).hasMessage("Auth is on, and there is no user 'ann'");
  }

  @Test
  void requestFailsOnlyIfThePermissionsOfItsOwnUserChange() {
    Caller ann = plain.admit(with(token("ann")), ClientRole.READ, ClientApi.ETCD);
    Caller root = plain.admit(with(token("root")), ClientRole.READ, ClientApi.ETCD);
    change(TestUsers.grant(KeyGrant.Kind.WRITE, "app/", "app0"));

    root.checkAgain();
    assertThatThrownBy(ann::checkAgain).hasMessage("revision of auth store is old");
  }

  @Test
  void tokenForMetricsReadsNothingElseAndExpires() {
    String token = Tokens.create();
    change(
        new AccessChange.CreateToken(
            new AccessToken(
                Tokens.hash(token), "", List.of("metrics"), "", now.toEpochMilli() + 1000)));
    Caller scraper = plain.admit(with(token), ClientRole.METRICS, ClientApi.RAFTCTL);

    assertThatThrownBy(() -> plain.check(with(token), ClientRole.READ))
        .hasMessageContaining("needs the role 'read'");
    Credentials inPlainText = new Credentials(null, token, false);
    assertThat(plain.check(inPlainText, ClientRole.METRICS)).isEqualTo(scraper.permissions());
    now = now.plusSeconds(1);
    assertThatThrownBy(scraper::checkAgain).hasMessage("the token has expired");
  }

  @Test
  void certificateIsNoUserUnlessThePortAllowsIt() {
    var port = new AccessControl(identities, AccessControl.Port.forClients(true, false, false));

    assertThatThrownBy(() -> port.check(certificate("root"), ClientRole.READ))
        .hasMessage("Auth is on, and the request has no user");
  }

  @Test
  void loginWithAFixedLifetimeEndsAlthoughItIsUsed() {
    Logins logins =
        new Logins(new Logins.Lifetime(Duration.ofSeconds(3), false), () -> now.toEpochMilli());
    String token = logins.issue(node.access.users(), "ann", "hash of ann");

    now = now.plusSeconds(2);
    assertThat(logins.userOf(node.access.users(), token, true)).isEqualTo("ann");
    now = now.plusSeconds(2);
    assertThat(logins.userOf(node.access.users(), token, true)).isNull();
  }

  @Test
  void renewalNeedsACorrectlySignedLoginThatMayHaveExpired() {
    Caller forged = port(true, true).admitStream(with("login.x"), ClientRole.WRITE, ClientApi.ETCD);
    assertThatThrownBy(forged::current).hasMessageContaining("invalid auth token");

    Credentials ann = with(token("ann"));
    now = now.plusSeconds(301);
    Caller expired = port(true, true).admitStream(ann, ClientRole.WRITE, ClientApi.ETCD);
    assertThat(expired.current().permissions().user()).isEqualTo("ann");
  }

  @Test
  void changeOfOneRoleKeepsTheKeysOfTheOthers() {
    RoleKeys roles = new RoleKeys();
    RoleKeys.Keys before = roles.of("app", node.access.users());
    assertThat(before.grants()).isNotEmpty();

    change(new UserChange(UserChange.Kind.ROLE_ADD, "other"));
    assertThat(roles.of("app", node.access.users())).isSameAs(before);
    change(TestUsers.grant(KeyGrant.Kind.READ, "x", "y"));
    assertThat(roles.of("app", node.access.users()).readable()).isNotEqualTo(before.readable());
  }

  /// After a restart, a node has forgotten when a login was last used.
  @Test
  void clientOfEtcdIsToldToLogInAgainByANodeThatHasNotCaughtUp() {
    Credentials ann = with(token("ann"));
    now = now.plusSeconds(301);
    node.caughtUp = false;

    assertThatThrownBy(() -> plain.check(ann, ClientRole.WRITE))
        .hasMessageContaining("has not caught up")
        .extracting(it -> GrpcProblems.encode(it, ClientApi.ETCD).getMessage())
        .isEqualTo("UNAUTHENTICATED: etcdserver: invalid auth token");
  }

  @Test
  void accessTokenKeepsItsPrefixAndNeedsNoCertificate() {
    String token = Tokens.create();
    change(
        new AccessChange.CreateToken(
            new AccessToken(Tokens.hash(token), "", List.of("write"), "own/", 0)));

    assertThat(maySubmit(with(token), "put own/a 1")).isTrue();
    assertThat(maySubmit(with(token), "put app/a 1")).isFalse();
    assertThat(port(true, false).check(with(token), ClientRole.WRITE).prefix()).isEqualTo("own/");
  }

  @Test
  void onlyAClientWithAllRolesManagesUsersWhileAuthIsOff() {
    change(new UserChange(UserChange.Kind.AUTH_DISABLE, ""));
    AccessControl port = port(true, true);
    Credentials most = certificate("bob", ClientRole.WRITE, ClientRole.OPERATE);
    Credentials all = certificate("bob", ClientRole.values());

    UserService.requireRoot(port.admit(all, ClientRole.READ, ClientApi.ETCD));
    assertThatThrownBy(
            () -> UserService.requireRoot(port.admit(most, ClientRole.READ, ClientApi.ETCD)))
        .hasMessageContaining("needs the role 'break'");
  }

  @Test
  void certificateOfANodeMayChangeMembersWithoutAUser() {
    CertifiedName name = new CertifiedName(List.of("4"), List.of(), List.of(), Set.of(), "4");

    assertThat(port(true, true).check(new Credentials(name, null, true), ClientRole.OPERATE))
        .isEqualTo(Permissions.NODE);
  }

  @Test
  void certificateOfAMembersHostDoesNotOverrideAUser() {
    var port =
        new AccessControl(
            identities,
            new AccessControl.Port(true, true, true, false, name -> name.isNode("1", "db1")));
    BiFunction<String, @Nullable String, String> holder =
        (commonName, token) -> {
          var host = new CertifiedName(List.of(), List.of(), List.of("db1"), Set.of(), commonName);
          return port.check(new Credentials(host, token, true), ClientRole.READ).holder();
        };

    assertThat(holder.apply("db1", token("ann"))).isEqualTo("user ann");
    assertThat(holder.apply("ann", null)).isEqualTo("user ann");
    assertThat(holder.apply("ann", node.access.users().nodeToken())).isEqualTo("a node");
    assertThat(holder.apply("db1", "login.ofAnEarlierKey")).isEqualTo("a node");
    assertThatThrownBy(() -> holder.apply("ann", "login.forged")).hasMessage("invalid auth token");
    String expired = token("ann");
    now = now.plusSeconds(301);
    assertThatThrownBy(() -> holder.apply("db1", expired)).hasMessage("invalid auth token");
  }
}
