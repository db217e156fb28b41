package io.raftctl.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTest {
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:8080", "node-1.example:1", "[::1]:65535", "localhost:0"})
  void parsedAddressPrintsTheSameText(String text) {
    assertThat(Address.parse(text)).hasToString(text);
  }

  @ParameterizedTest
  @CsvSource({
    "Node-1.Example:80, node-1.example:80, true",
    "node.example.:80, node.example:80, true",
    "localhost:80, 127.0.0.1:80, true",
    "LOCALHOST:80, 127.0.0.1:80, true",
    "[::1]:80, [0:0:0:0:0:0:0:1]:80, true",
    "[FE80::A]:80, [fe80::a]:80, true",
    "node-1:80, node-1:81, false",
    "node-1:80, node-2:80, false",
    "127.0.0.1:80, 127.0.0.2:80, false"
  })
  void differentTextsMayBeEqualAddresses(String one, String other, boolean same) {
    assertThat(Address.parse(one).isSameAs(Address.parse(other))).isEqualTo(same);
  }

  @Test
  void bracketsAreNoPartOfTheHost() {
    assertThat(Address.parse("[::1]:80")).isEqualTo(new Address("::1", 80));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ":",
        "host",
        "host:",
        ":80",
        "::1:80",
        "host:-1",
        "host:65536",
        "host:8o",
        "a b:80",
        "host:99999999999",
        "http://host:80"
      })
  void invalidAddressIsRefused(String text) {
    assertThatThrownBy(() -> Address.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.300", "1::2::3"})
  void mistypedIpAddressIsRefusedUnlessALogHasIt(String host) {
    Address address = new Address(host, 80);
    assertThat(Address.parse(address.toString())).isEqualTo(address);
    String problem = "'" + host + "' is not an IP address, such as 127.0.0.1";
    assertThatThrownBy(() -> Address.parseNew(address.toString())).hasMessage(problem);
    assertThatThrownBy(() -> Address.parseEndpoint(address.toString())).hasMessage(problem);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node.1:80", "10.1:80", "[::1]:80", "[fe80::1%other0]:80"})
  void hostThatMayExistIsAccepted(String text) {
    assertThat(Address.parseNew(text)).hasToString(text);
  }
}
