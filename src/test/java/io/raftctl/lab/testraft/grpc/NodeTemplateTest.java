package io.raftctl.lab.testraft.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.testraft.grpc.Placeholders.Member;
import io.raftctl.system.process.UserProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeTemplateTest {
  private static final List<Member> MEMBERS =
      List.of(new Member(0, 10, 11), new Member(1, 20, 21), new Member(2, 30, 31));

  @TempDir private Path folder;

  private static Placeholders ofSecondNode() {
    return new Placeholders(MEMBERS.get(1), MEMBERS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          {id} {index} {listen} {host}:{client-port}; 2 1 127.0.0.1:20 127.0.0.1:21
          --peers={peers}; --peers=127.0.0.1:10,127.0.0.1:30
          {peers:{id}}; 1,3
          {nodes:n{id}={port}|+}; n1=10+n2=20+n3=30
          {"to": [{peers:{"port": {port}}}]}; {"to": [{"port": 10},{"port": 30}]}
          ${port} {id: 7}; ${port} {id: 7}
          """)
  void placeholdersAreFilledIn(String template, String expected) {
    assertThat(ofSecondNode().fill(template)).isEqualTo(expected);
  }

  @Test
  void listWithoutAnEndIsRefused() {
    assertThatThrownBy(() -> ofSecondNode().fill("{peers:{id}"))
        .hasMessageContaining("no closing brace");
  }

  @Test
  void nodeRunsInItsOwnFolderAndStillFindsTheUsersFiles() throws IOException {
    Files.writeString(folder.resolve("server.py"), "");
    Files.writeString(folder.resolve("python3"), "");
    Files.writeString(folder.resolve("a.conf"), "the user's own");
    NodeTemplate template =
        new NodeTemplate(
            List.of("python3", "server.py", "./a.conf", ".", "{peers:-p {port}| }"),
            Map.of("PORT", "{port}", "OTHER", "{x}"),
            Map.of("a.conf", "{nodes:{index} {port}|\\n}\n"),
            folder);
    Path own = folder.resolve("n2");

    UserProgram program = template.prepare(ofSecondNode(), own);

    assertThat(program.words())
        .containsExactly("python3", folder + "/server.py", "a.conf", ".", "-p", "10", "-p", "30");
    assertThat(program.variables()).containsEntry("PORT", "20").doesNotContainKey("OTHER");
    assertThat(program.directory()).isEqualTo(own);
    assertThat(own.resolve("a.conf")).hasContent("0 10\n1 20\n2 30");
  }
}
