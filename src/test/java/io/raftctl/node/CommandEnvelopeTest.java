package io.raftctl.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.RequestId;
import io.raftctl.statemachine.access.AccessChange;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.statemachine.session.RequestHeader;
import io.raftctl.statemachine.session.SessionCommand;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The bytes of a command in the log: written once, read for ever.
class CommandEnvelopeTest {
  private static final RequestId ID = new RequestId(0xc0ffee, 7);
  private static final byte[] COMMAND = {1, 2, 3};
  private static final AccessChange REVOKE = new AccessChange.RevokeToken("abcdefgh");

  @Test
  void bytesOfEachKindStayTheSame() {
    assertThat(hex(new SessionCommand.Plain(ID, COMMAND)))
        .isEqualTo("01" + "0000000000c0ffee" + "0000000000000007" + "010203");
    assertThat(hex(new SessionCommand.Once(new RequestHeader(ID, 9, 5, 6), COMMAND)))
        .isEqualTo(
            "0201"
                + "0000000000c0ffee"
                + "0000000000000007"
                + "0000000000000009"
                + "0000000000000005"
                + "0000000000000006"
                + "010203");
    assertThat(hex(new SessionCommand.Cancel(ID, 9)))
        .isEqualTo("0202" + "0000000000c0ffee" + "0000000000000007" + "0000000000000009");
    assertThat(hex(new SessionCommand.ChangeAccess(new RequestHeader(ID, 9, 5, 6), REVOKE)))
        .isEqualTo(
            "0203"
                + "0000000000c0ffee"
                + "0000000000000007"
                + "0000000000000009"
                + "0000000000000005"
                + "0000000000000006"
                + "02"
                + "00086162636465666768");
  }

  private static String hex(SessionCommand command) {
    return HexFormat.of().formatHex(CommandEnvelope.encode(command));
  }

  @Test
  void encodedCommandsAreDecoded() {
    assertThat(
            CommandEnvelope.decode(CommandEnvelope.encode(new SessionCommand.Plain(ID, COMMAND))))
        .isInstanceOfSatisfying(
            SessionCommand.Plain.class, plain -> assertThat(plain.command()).isEqualTo(COMMAND));
    RequestHeader header = new RequestHeader(ID, 9, 5, 6);
    assertThat(
            CommandEnvelope.decode(
                CommandEnvelope.encode(new SessionCommand.Once(header, COMMAND))))
        .isInstanceOfSatisfying(
            SessionCommand.Once.class,
            once -> {
              assertThat(once.header()).isEqualTo(header);
              assertThat(once.command()).isEqualTo(COMMAND);
            });
    AccessToken token = new AccessToken("ab".repeat(32), "ann", List.of("read", "write"), "p", 0);
    for (AccessChange change : List.of(REVOKE, new AccessChange.CreateToken(token))) {
      SessionCommand tokens = new SessionCommand.ChangeAccess(header, change);
      assertThat(CommandEnvelope.decode(CommandEnvelope.encode(tokens))).isEqualTo(tokens);
    }
    SessionCommand cancel = new SessionCommand.Cancel(ID, 9);
    assertThat(CommandEnvelope.decode(CommandEnvelope.encode(cancel))).isEqualTo(cancel);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "09",
        "030000000000c0ffee000000000000000700",
        "01000000",
        "0204000000000000000000000000000000000000000000000000000000000000000000000000000000000000",
        "02010000000000c0ffee00000000000000070000000000000009",
        "02020000000000c0ffee0000000000000007000000000000000900",
      })
  void otherBytesAreRefusedWithAReason(String hex) {
    assertThatThrownBy(() -> CommandEnvelope.decode(HexFormat.of().parseHex(hex)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("a format that this release does not know");
  }
}
