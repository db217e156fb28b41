package io.raftctl.cli.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.Leases;
import io.raftctl.client.store.Leases.TimedLease;
import io.raftctl.client.store.StoreClient;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.CommandText;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `lease`: creates, renews, ends and lists leases.
public final class LeaseCommand extends Subcommand {

  private final PositionalParamSpec action =
      syntax.choice("ACTION", List.of("grant", "keepalive", "revoke", "ls"), "");
  private final PositionalParamSpec words =
      syntax.parameter(
          "1..*", "0..*", "TIME|ID", "For grant the time to live, otherwise ids of leases.");
  private final OptionSpec once =
      syntax.flag("--once", "With keepalive: renew the lease once, then exit.");
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

  @Override
  protected String help() {
    return """
    Create, renew, end or list leases.

    The keys of a lease are deleted when it ends. grant prints the id for 'put --lease'.
    keepalive renews a lease until it is stopped. ls with ids also prints the remaining
    time and the time to live, both in seconds, and the keys.

    Exit code 1: the lease has ended.

    Examples:
      raftctl lease grant 30s
      id=$(raftctl lease grant 1m) && raftctl put job/1 busy --lease $id
      raftctl lease keepalive $(raftctl lease grant 1m) --once
      raftctl lease revoke $(raftctl lease grant 1m)
      raftctl lease ls
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    List<String> given = Options.all(words);
    String wanted = action.getValue();
    if (!wanted.equals("ls") && given.size() != 1) {
      String one = wanted.equals("grant") ? "time, such as 30s" : "id of a lease";
      throw ClusterException.usage("'lease %s' needs one %s".formatted(wanted, one), "");
    }
    if (!wanted.equals("keepalive")) {
      Options.refuse(action, "use it with 'lease keepalive'", once);
    }
    if (wanted.equals("grant")) {
      Duration time = Options.read(() -> Durations.parseTtl(given.getFirst()));
      return grant(time, new StoreClient(client.client(report.console())), report);
    }
    List<Long> ids = new ArrayList<>();
    for (String word : given) {
      ids.add(Options.read(() -> StoreOptions.parseLease(word)));
    }
    StoreClient store = new StoreClient(client.client(report.console()));
    Leases leases = new Leases(store);
    return switch (wanted) {
      case "keepalive" -> renew(ids.getFirst(), leases, report);
      case "revoke" -> revoke(ids.getFirst(), store, report);
      default -> ids.isEmpty() ? list(leases, report) : describe(ids, leases, report);
    };
  }

  private static ExitCode grant(Duration time, StoreClient store, Report report) {
    Request.LeaseGrant request = Leases.request(time);
    String id = KeyJson.lease(request.id());
    return KeyText.written(store.write(request), id, Map.of("lease", id), report);
  }

  private static ExitCode revoke(long id, StoreClient store, Report report) {
    return KeyText.written(
        store.write(new Request.LeaseRevoke(id)), "OK", Map.of("lease", KeyJson.lease(id)), report);
  }

  /// Renews the lease every third of its time, until this thread is interrupted. If the cluster
  /// does not answer the first request, the command fails. Later requests are repeated as long as
  /// the lease may exist.
  private ExitCode renew(long id, Leases leases, Report report) throws InterruptedException {
    long end = System.nanoTime();
    while (true) {
      long asked = System.nanoTime();
      long seconds;
      try {
        seconds = leases.renew(id);
      } catch (ClusterException e) {
        if (e.is(ErrorCode.UNAVAILABLE)
            && end - System.nanoTime() > 0
            && !Thread.currentThread().isInterrupted()) {
          continue;
        }
        throw e;
      }
      if (seconds == 0) {
        return ended(id, report);
      }
      report.print(
          String.valueOf(seconds),
          JsonData.of("lease", KeyJson.lease(id)).and("ttlSeconds", seconds));
      if (Options.isSet(once) || report.console().isClosed()) {
        return ExitCode.DONE;
      }
      Duration ttl = Duration.ofSeconds(seconds);
      end = asked + ttl.toNanos();
      Thread.sleep(ttl.dividedBy(3).minusNanos(System.nanoTime() - asked));
    }
  }

  private static ExitCode ended(long id, Report report) {
    return report.negative(
        NegativeCode.NOT_FOUND,
        "there is no lease " + KeyJson.lease(id),
        "it may have ended; 'raftctl lease ls' lists all");
  }

  private static ExitCode list(Leases leases, Report report) {
    for (long id : leases.all()) {
      report.print(KeyJson.lease(id), JsonData.of("lease", KeyJson.lease(id)));
    }
    return ExitCode.DONE;
  }

  private static ExitCode describe(List<Long> ids, Leases leases, Report report) {
    ExitCode code = ExitCode.DONE;
    for (long id : ids) {
      TimedLease lease = leases.find(id, true);
      if (lease == null) {
        code = ended(id, report);
      } else if (report.json()) {
        JsonObject json =
            JsonData.of("lease", KeyJson.lease(id))
                .and("secondsLeft", lease.left())
                .and("ttlSeconds", lease.ttl());
        KeyText.addKeys(lease.keys().stream(), json);
        report.line(json);
      } else {
        String keys =
            lease.keys().stream()
                .map(CommandText::quote)
                .map(" "::concat)
                .collect(Collectors.joining());
        report.line(KeyJson.lease(id) + " " + lease.left() + " " + lease.ttl() + keys);
      }
    }
    return code;
  }
}
