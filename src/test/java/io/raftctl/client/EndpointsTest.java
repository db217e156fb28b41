package io.raftctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.testing.NeedsRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointsTest {
  private static final String CLUSTER =
      """
      {"name":"demo","cluster":"c","nodes":[
        {"id":"1","address":"127.0.0.1:18081","http":"127.0.0.1:19091","pid":1},
        {"id":"2","address":"127.0.0.1:18082","http":"127.0.0.1:19092","pid":2}]}\
      """;

  @TempDir Path directory;

  @Test
  void optionPrecedesEnvironmentAndFile() throws IOException {
    Files.writeString(directory.resolve("cluster.json"), CLUSTER);
    Map<String, String> env = Map.of("RAFTCTL_ENDPOINTS", "b:2,c:3");

    assertThat(Endpoints.find(List.of("a:1"), env, directory).all())
        .containsExactly(new Address("a", 1));
    assertThat(Endpoints.find(List.of(), env, directory).all())
        .containsExactly(new Address("b", 2), new Address("c", 3));
    assertThat(Endpoints.find(List.of(), Map.of(), directory).all())
        .containsExactly(new Address("127.0.0.1", 18_081), new Address("127.0.0.1", 18_082));
  }

  @Test
  void localClusterIsFoundFromItsSubdirectories() throws IOException {
    Files.writeString(directory.resolve("cluster.json"), CLUSTER);
    Path below = Files.createDirectories(directory.resolve("nodes/1"));

    Endpoints found = Endpoints.find(List.of(), Map.of(), below);

    assertThat(found.all()).hasSize(2);
    assertThat(found.source()).endsWith("cluster.json");
  }

  @Test
  @NeedsRoot
  void clusterFileOfAnotherUserIsRefused() throws IOException {
    Path file = Files.writeString(directory.resolve("cluster.json"), CLUSTER);
    Files.setAttribute(file, "unix:uid", 54_321);
    Path below = Files.createDirectories(directory.resolve("work"));

    assertThatThrownBy(() -> Endpoints.find(List.of(), Map.of(), below))
        .hasMessageContaining("cluster.json belongs to the user 54321");
    assertThat(Endpoints.find(List.of("a:1"), Map.of(), below).all()).hasSize(1);
  }

  @Test
  void slowLocalClusterIsKnownToBeSlow() throws IOException {
    Path file = Files.writeString(directory.resolve("cluster.json"), CLUSTER);
    assertThat(Endpoints.find(List.of(), Map.of(), directory).slow()).isOne();

    Files.writeString(file, CLUSTER.replace("\"cluster\"", "\"slow\":20,\"cluster\""));
    assertThat(Endpoints.find(List.of(), Map.of(), directory).slow()).isEqualTo(20);
  }

  @Test
  void defaultIsUsedWithoutSettings() throws IOException {
    assertThat(Endpoints.find(List.of(), Map.of(), directory).all())
        .containsExactly(Endpoints.DEFAULT);
  }

  /// `local-cluster --detach` makes this directory below the current one.
  @Test
  void errorNamesTheLocalClusterInThisDirectory() throws IOException {
    Path cluster = Files.createDirectories(directory.resolve("raftctl-data/demo"));
    assertThat(hintWithoutNode()).contains("raftctl local-cluster ls");

    Files.writeString(cluster.resolve("cluster.json"), CLUSTER);
    assertThat(hintWithoutNode())
        .endsWith("export RAFTCTL_ENDPOINTS=127.0.0.1:18081,127.0.0.1:18082");

    String stopped = CLUSTER.replaceAll("\"pid\":[0-9]+", "\"pid\":null");
    Files.writeString(cluster.resolve("cluster.json"), stopped);
    assertThat(hintWithoutNode()).contains("raftctl local-cluster ls");
  }

  @Test
  void refusalGivesTheHintAlthoughAnotherNodeIsDown() throws IOException {
    Problem refusal = new Problem(ErrorCode.DENIED, "TLS only", "give --secret-file");

    Problem problem =
        Endpoints.find(List.of("a:1,b:1"), Map.of(), directory)
            .unanswered(List.of(refusal, Problem.unavailable("b:1 refuses connections", "")));

    assertThat(problem.code()).isEqualTo(ErrorCode.DENIED);
    assertThat(problem.hint()).isEqualTo("give --secret-file");
  }

  private String hintWithoutNode() throws IOException {
    return Endpoints.find(List.of(), Map.of(), directory).unanswered(List.of()).hint();
  }

  private static String unanswered(int endpoints, String... errors) {
    String list =
        IntStream.rangeClosed(1, endpoints)
            .mapToObj(i -> "a:" + i)
            .collect(Collectors.joining(","));
    List<Problem> reasons = Stream.of(errors).map(error -> Problem.unavailable(error, "")).toList();
    return Endpoints.parse(list, "-e").unanswered(reasons).message();
  }

  @Test
  void silentNodesAreCountedAndASingleOneIsNamed() {
    assertThat(unanswered(1)).isEqualTo("a:1 did not answer in time");
    assertThat(unanswered(3)).isEqualTo("no node answered in time");
    assertThat(unanswered(3, "a:1 is closed"))
        .isEqualTo("a:1 is closed, 2 of 3 nodes did not answer in time");
  }

  @Test
  void manyErrorsAreShortenedToTheLastOne() {
    assertThat(unanswered(7, "a:1 is odd", "a:2 is odd", "a:3 is odd", "a:4 is odd", "a:5 is odd"))
        .isEqualTo("none of the 7 addresses gave a valid answer; the last error: a:5 is odd");
  }

  /// For example, `-e "$A,$B"` gives such a list if neither variable is set.
  @ParameterizedTest
  @ValueSource(strings = {",", " , "})
  void emptyListIsRefused(String list) {
    assertThatThrownBy(() -> Endpoints.find(List.of(list), Map.of(), directory))
        .hasMessageStartingWith("-e names no endpoint");
    assertThatThrownBy(
            () -> Endpoints.find(List.of(), Map.of("RAFTCTL_ENDPOINTS", list), directory))
        .hasMessageStartingWith("RAFTCTL_ENDPOINTS names no endpoint");
  }

  @Test
  void blankOptionIsRefusedAndBlankVariableIgnored() throws IOException {
    for (String blank : List.of("", " ")) {
      assertThatThrownBy(() -> Endpoints.find(List.of(blank), Map.of(), directory))
          .hasMessageStartingWith("-e names no endpoint");
      assertThat(Endpoints.find(List.of(), Map.of("RAFTCTL_ENDPOINTS", blank), directory).all())
          .containsExactly(Endpoints.DEFAULT);
    }
  }

  @Test
  void listMayEndWithAComma() throws IOException {
    for (String list : List.of("a:1,b:2", "a:1,b:2,", " a:1 , b:2 , ")) {
      Endpoints option = Endpoints.find(List.of(list), Map.of(), directory);
      Endpoints variable = Endpoints.find(List.of(), Map.of("RAFTCTL_ENDPOINTS", list), directory);

      assertThat(option.all()).containsExactly(new Address("a", 1), new Address("b", 2));
      assertThat(variable.all()).isEqualTo(option.all());
    }
    assertThat(Endpoints.find(List.of("a:1,", "b:2,"), Map.of(), directory).all()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:1,,", "a:1,,b:2", ",a:1", ",,"})
  void emptyElementIsRefusedWithItsSource(String list) {
    assertThatThrownBy(() -> Endpoints.find(List.of(list), Map.of(), directory))
        .hasMessageStartingWith("-e: '' is not HOST:PORT");
    assertThatThrownBy(
            () -> Endpoints.find(List.of(), Map.of("RAFTCTL_ENDPOINTS", list), directory))
        .hasMessageStartingWith("RAFTCTL_ENDPOINTS: '' is not HOST:PORT");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "not json", "{}", "{\"nodes\":[]}", "{\"nodes\":[1]}", "[]"})
  void otherFileWithTheNameIsIgnored(String content) throws IOException {
    Files.writeString(directory.resolve("cluster.json"), content);

    assertThat(Endpoints.find(List.of(), Map.of(), directory).source()).isEqualTo("default");
  }

  @Test
  void invalidAddressInTheFileNamesTheFile() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.json"), "{\"nodes\":[{\"id\":\"1\",\"address\":\"x\"}]}");

    assertThatThrownBy(() -> Endpoints.find(List.of(), Map.of(), directory))
        .isInstanceOf(IOException.class)
        .hasMessageStartingWith(file.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:1", "a-b.example:65535", "127.0.0.1:8080", "[::1]:8080", "host_1:2"})
  void endpointIsPrintedAsItWasRead(String text) {
    assertThat(Address.parseEndpoint(text)).hasToString(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a",
        "a:",
        ":1",
        "a:0",
        "a:65536",
        "a:-1",
        "a:x",
        "::1:80",
        "a:1/x",
        "u@a:1",
        "a b:1",
        "http://a:1",
        "a:1?x",
        "a:1#x",
        "[::1]"
      })
  void wrongEndpointIsRefused(String text) {
    assertThatThrownBy(() -> Address.parseEndpoint(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("HOST:PORT");
  }

  @Test
  void limitsOfThePortAreNamed() {
    assertThatThrownBy(() -> Address.parseEndpoint("a:65536"))
        .hasMessage("'a:65536' is not HOST:PORT with a port from 1 to 65535");
  }
}
