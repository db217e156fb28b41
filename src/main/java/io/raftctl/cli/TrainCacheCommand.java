package io.raftctl.cli;

import static java.util.Objects.requireNonNullElse;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterCertificates;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.security.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `train-cache`: runs typical commands once, so that the JVM can record the classes that they
/// need, and for nodes also which code is used most.
///
/// There are three caches: one for short commands, one for short commands with TLS, and one for
/// nodes and other long runs. The launcher runs this command if it finds a cache missing. It needs
/// only a temporary directory, prints nothing, and uses no existing cluster. To train for nodes, it
/// starts nodes in its own process. To train for short commands, it starts a node in another
/// process, so that their cache holds no classes of a node.
///
/// With `--cache`, it only starts the JVM that does this and records it ([AotCache]).
final class TrainCacheCommand extends Subcommand {
  private static final String FOR_NODES = "node";
  private static final String FOR_TLS = "command-tls";

  private final PositionalParamSpec kind =
      syntax.parameter("0", "0..1", "KIND", "command, command-tls or node (default: command).");
  private final OptionSpec cache =
      syntax.file("--cache", "FILE", "Run them in a new JVM, and write its AOT cache to FILE.");

  @Override
  protected String help() {
    return "Run typical commands once, to record the classes that they load.";
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    String chosen = requireNonNullElse(kind.getValue(), "command");
    boolean isQuick = "quick".equals(report.console().env().get("RAFTCTL_AOT"));
    String file = cache.getValue();
    if (file == null) {
      return train(chosen, isQuick, report);
    }
    // A short command would end before an optimizing compilation saves time.
    boolean withProfiles = chosen.equals(FOR_NODES) && !isQuick;
    return AotCache.at(Path.of(file)).create(chosen, withProfiles)
        ? ExitCode.DONE
        : report.failed("the training has failed, so there is no cache " + file, "");
  }

  private static ExitCode train(String kind, boolean isQuick, Report report)
      throws IOException, InterruptedException {
    Path data = Files.createTempDirectory("raftctl-train-");
    try {
      if (kind.equals(FOR_NODES)) {
        NodeTraining.run(data, isQuick);
      } else {
        trainForCommands(data, kind.equals(FOR_TLS));
      }
      return ExitCode.DONE;
    } catch (ClusterException e) {
      return report.failed(String.valueOf(e.getMessage()), "");
    } finally {
      ClusterDirectory.deleteTree(data);
    }
  }

  private static void trainForCommands(Path data, boolean tls) {
    ClusterPlan plan =
        ClusterPlan.temporary("train", new ClusterDirectory(data.resolve("cluster")), 1)
            .searchingFrom(Ports.anyBase()); // The usual ports are left to the user's clusters.
    ClusterRegistry registry = new ClusterRegistry(data.resolve("registry"));
    try (LocalCluster cluster =
        LocalCluster.start(
            plan, registry, JavaNodeProgram.small(), ClusterCertificates.preparation(tls))) {
      if (tls) {
        trainForSecretFile(cluster.endpoints().getFirst(), data);
      }
      TypicalCommands.run(
          TypicalCommands.quiet(cluster.endpoints().getFirst(), data)
              .withCertificates(cluster.credentials().identity()));
    }
  }

  private static void trainForSecretFile(String endpoint, Path data) {
    Path folder = data.resolve("cluster").resolve("tls");
    Raftctl raftctl = new Raftctl(TypicalCommands.quiet(endpoint, data));
    raftctl.run(List.of("cert", "secret", "--dir=" + folder));
    raftctl.run(List.of("status", "--secret-file=" + folder.resolve(CertificateAuthority.SECRET)));
  }
}
