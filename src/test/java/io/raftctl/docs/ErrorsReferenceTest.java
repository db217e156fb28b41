package io.raftctl.docs;

import static io.raftctl.docs.ReferencePage.row;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.WarningCode;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ErrorsReferenceTest {
  @Test
  void pageListsAllCodesAndRefusals() throws IOException {
    List<String> codes =
        Stream.of(ErrorCode.values())
            .map(it ->
                row("`" + it.text() + "`", it.httpStatus(), it.grpcStatus(), it.exitCode().code()))
            .toList();
    List<String> refusals =
        Stream.of(EtcdError.values())
            .map(it ->
                row(
                    it.text(),
                    it.status(),
                    "`" + it.problem().code().text() + "`",
                    "`" + it.word() + "`"))
            .toList();

    List<String> negatives =
        Stream.of(NegativeCode.values())
            .map(it -> row("`" + it.word() + "`", it.meaning(), ExitCode.NEGATIVE.code()))
            .toList();
    List<String> warnings =
        Stream.of(WarningCode.values())
            .map(it -> row("`" + it.word() + "`", it.meaning()))
            .toList();

    new ReferencePage("errors.md")
        .table("code | answer", negatives)
        .table("code | warning", warnings)
        .table("code | HTTP", codes)
        .table("text", refusals)
        .check();
  }
}
