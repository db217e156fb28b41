package io.raftctl.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The tokens of a cluster, and their bytes in snapshots.
class AccessTableTest {
  private static AccessToken token(String hashDigits, String name) {
    return new AccessToken(
        hashDigits + "0".repeat(64 - hashDigits.length()),
        name,
        List.of("write", "read"),
        "app/",
        0);
  }

  @Test
  void createdTokenIsFoundByItsHashOnly() {
    AccessToken token = token("0123456789", "ann");
    AccessTable table = AccessTable.EMPTY.apply(7, new AccessChange.CreateToken(token)).table();
    assertThat(table.ofHash(token.hash())).isEqualTo(token);
    assertThat(table.ofHash(token("01234567ff", "").hash())).as("the same id").isNull();
    assertThat(table.changedAt()).isEqualTo(7);
    assertThat(table.apply(9, new AccessChange.RevokeToken("01234567")).table().all()).isEmpty();
  }

  @Test
  void secondTokenWithTheSameIdIsRefused() {
    AccessChange first = new AccessChange.CreateToken(token("0123456789", "ann"));
    AccessTable table = AccessTable.EMPTY.apply(1, first).table();
    assertThat(table.apply(2, first).reply().ok()).as("a repetition").isTrue();
    AccessTable.Changed second =
        table.apply(3, new AccessChange.CreateToken(token("01234567ff", "eve")));
    assertThat(second.reply().text()).isEqualTo("another token has the id 01234567");
    assertThat(second.table()).isEqualTo(table);
  }

  @Test
  void numberOfTokensIsLimited() {
    AccessTable table = AccessTable.EMPTY;
    for (int i = 0; i < AccessTable.TOKENS_MAX; i++) {
      table =
          table.apply(i + 1, new AccessChange.CreateToken(token("%08x".formatted(i), ""))).table();
    }
    assertThat(table.all()).hasSize(AccessTable.TOKENS_MAX);
    assertThat(
            table.apply(99_999, new AccessChange.CreateToken(token("ffffffff", ""))).reply().text())
        .isEqualTo("there are 10000 tokens, which is the limit");
  }

  @Test
  void impossibleTokensAreRefused() {
    String hash = "0".repeat(64);
    for (Runnable wrong :
        List.<Runnable>of(
            () -> new AccessToken("secret", "", List.of("read"), "", 0),
            () -> new AccessToken(hash, "", List.of(), "", 0),
            () -> new AccessToken(hash, "x".repeat(65), List.of("read"), "", 0),
            () -> new AccessToken(hash, "", List.of("read"), "x".repeat(1025), 0))) {
      assertThatThrownBy(wrong::run).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void bytesOfATableStayTheSame() throws IOException {
    AccessTable table =
        AccessTable.EMPTY
            .apply(
                5,
                new AccessChange.CreateToken(
                    new AccessToken("ab".repeat(32), "é", List.of("read"), "p", 0)))
            .table();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    AccessFormat.write(table, new DataOutputStream(bytes));
    assertThat(HexFormat.of().formatHex(bytes.toByteArray()))
        .isEqualTo(
            "00000001" // version
                + "0000000000000005" // the last change
                + "00000001" // one token
                + "0040"
                + "6162".repeat(32)
                + "0002c3a9" // its name
                + "000170" // its prefix
                + "01" // one role
                + "000472656164");
    assertThat(AccessFormat.read(in(bytes.toByteArray()))).isEqualTo(table);
    byte[] later = bytes.toByteArray();
    later[3] = 3;
    assertThatThrownBy(() -> AccessFormat.read(in(later)))
        .hasMessageContaining("tokens of version 3");
  }

  private static DataInputStream in(byte[] bytes) {
    return new DataInputStream(new ByteArrayInputStream(bytes));
  }
}
