package io.raftctl.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.EtcdError;
import io.raftctl.service.Caller;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RequestReportsTest {
  private final List<String> log = new ArrayList<>();
  private final RequestReports reports = new RequestReports(log::add, _ -> OptionalLong.empty());
  private final Credentials client =
      new Credentials(null, "secret", false, true, null, InetAddress.ofLiteral("10.0.0.7"));

  @Test
  void onlyDenialsAreLoggedAndAFloodIsCut() {
    reports
        .begin("KV/Range", "unary", client)
        .end("OutOfRange", new RequestException(EtcdError.COMPACTED));
    for (int i = 0; i < 100; i++) {
      RequestReports.Running request = reports.begin("KV/Put", "unary", client);
      var _ = request.admitted(Caller.NODE);
      request.end(
          "PermissionDenied", new RequestException(EtcdError.PERMISSION_DENIED.problem("" + i)));
    }

    assertThat(log)
        .hasSize(10)
        .startsWith("denied KV/Put for a node at 10.0.0.7: permission denied: 0");
  }

  @Test
  void requestCountsOnceWithItsFirstEnd() {
    RequestReports.Running request = reports.begin("KV/Put", "unary", client);
    request.end("OK", null);
    request.end("Canceled", null);

    RequestReports.Kind kind = reports.kinds().iterator().next();
    assertThat(kind.ended()).containsOnlyKeys("OK");
    assertThat(kind.times().count()).isEqualTo(1);
  }
}
