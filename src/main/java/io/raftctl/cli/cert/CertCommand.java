package io.raftctl.cli.cert;

import com.grack.nanojson.JsonArray;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Table;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.Endpoints;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertificateAuthority;
import io.raftctl.security.CertifiedName;
import io.raftctl.security.ClientRole;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `cert`: makes a secret file, or an authority and certificates of nodes and clients.
public final class CertCommand extends Subcommand {
  private static final int DAYS = 365;
  private static final int DAYS_MAX = 3650;

  private final PositionalParamSpec action =
      syntax.choice("ACTION", List.of("secret", "ca", "init", "issue", "ls", "renew"), "");
  private final PositionalParamSpec names =
      syntax.parameter("1..*", "0..*", "NAME", "Node ids, or names of clients.");
  private final OptionSpec folder =
      syntax.option("--dir", "DIR", "Directory of the files (default: certs).");
  private final OptionSpec secretFile =
      syntax.option("--secret-file", "FILE", "For ca: the secret file (default: that in --dir).");
  private final OptionSpec hosts =
      syntax.option("--host", "HOST,...", "The nodes' host names and IP addresses.");
  private final OptionSpec clients =
      syntax.flag("--client", "Issue client certificates instead of node certificates.");
  private final OptionSpec roles =
      syntax.option(
          "--role",
          "ROLE,...",
          ClientRole.texts(),
          "read, write, operate, break or metrics (default: write).");
  private final OptionSpec days = syntax.integer("--days", "N", "Validity in days (default: 365).");

  @Override
  protected String help() {
    return """
    Create a cluster's secret file, or certificates, for mTLS.

    secret creates cluster.secret, the one file that nodes and administrators need.
    ca prints the CA's certificate in it, for other clients.

    init creates only the CA, ca.crt and ca.key. issue creates NAME.crt and NAME.key.
    ls shows all certificates and when they expire. renew replaces certificates and
    keys; running nodes use the new ones within a second.

    Examples:
      raftctl cert secret
      raftctl cert issue 1 2 3 --host db1,db2,db3
      raftctl cert issue --client ann --role write,operate
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    Path place = report.console().directory().resolve(Options.valueOr(folder, "certs"));
    int valid = Options.valueOr(days, DAYS);
    if (valid < 1 || valid > DAYS_MAX) {
      return report.misused("--days must be from 1 to " + DAYS_MAX + ", not " + valid, "");
    }
    List<String> wanted = Options.all(names);
    String verb = action.getValue();
    if (!wanted.isEmpty() && !verb.equals("issue") && !verb.equals("renew")) {
      return report.misused("'cert " + verb + "' takes no names", "");
    }
    if (days.getValue() != null && (verb.equals("init") || verb.equals("secret"))) {
      return report.misused(
          "a CA is always valid for " + DAYS_MAX + " days", "use --days with 'cert issue'");
    }
    if (!verb.equals("issue")) {
      String hint =
          verb.equals("renew")
              ? "a certificate keeps its hosts and roles; to change them, delete NAME.crt, and use"
                  + " 'cert issue'"
              : "use it with 'cert issue'";
      Options.refuse(action, hint, hosts, clients, roles);
    }
    if (!verb.equals("ca")) {
      Options.refuse(action, "use it with 'cert ca'", secretFile);
    }
    if (verb.equals("ls") || verb.equals("ca")) {
      Options.refuse(action, "use it with 'cert issue' or 'cert renew'", days);
    }
    try {
      return switch (verb) {
        case "secret" -> secret(place, report);
        case "ca" -> printAuthorities(place, report);
        case "init" -> init(place, report);
        case "issue" -> issue(place, wanted, Duration.ofDays(valid), report);
        case "renew" -> renew(place, wanted, Duration.ofDays(valid), report);
        default -> list(place, report);
      };
    } catch (NoSuchFileException e) {
      return report.failed("there is no directory " + place, "make it with 'raftctl cert init'");
    }
  }

  /// Uses the CA of the directory if it has one, so that its certificates stay valid.
  private static ExitCode secret(Path place, Report report) throws IOException {
    if (Files.exists(place.resolve(CertificateAuthority.SECRET))) {
      return report.misused(
          place + " has a secret file already", "use it, or choose another --dir for a new one");
    }
    if (Files.isRegularFile(place)) {
      return report.failed(place + " is a file", "choose another --dir");
    }
    Path file;
    try {
      file = CertificateAuthority.createSecret(place);
    } catch (FileAlreadyExistsException e) {
      file = CertificateAuthority.open(place).writeSecret();
    }
    Path here = report.console().directory();
    report.print(
        "wrote %s; give it to each node and administrator, with --secret-file"
            .formatted(file.startsWith(here) ? here.relativize(file) : file),
        JsonData.of("file", file.toString()));
    return ExitCode.DONE;
  }

  private ExitCode printAuthorities(Path place, Report report) throws IOException {
    Console console = report.console();
    String named = Options.file(secretFile, folder.getValue() == null ? console.env() : Map.of());
    Path file =
        named.isEmpty()
            ? place.resolve(CertificateAuthority.SECRET)
            : console.directory().resolve(named);
    String pem = CertificateAuthority.trustedIn(file);
    report.print(pem.strip(), JsonData.of("pem", pem));
    return ExitCode.DONE;
  }

  private static ExitCode init(Path place, Report report) throws IOException {
    try {
      CertificateAuthority.create(place);
    } catch (FileAlreadyExistsException e) {
      return Files.isDirectory(place)
          ? report.misused(place + " has a CA already", "use it, or choose another --dir")
          : report.failed(place + " is a file", "choose another --dir");
    }
    return list(place, report);
  }

  private ExitCode issue(Path place, List<String> wanted, Duration valid, Report report)
      throws IOException {
    boolean ofClients = Options.isSet(clients);
    List<String> reached =
        hosts.getValue() == null ? List.of() : Endpoints.elements(hosts.getValue());
    if (wanted.isEmpty()) {
      return report.misused(
          "no name is given", "give the ids of nodes, or --client and the names of clients");
    }
    if (!ofClients && reached.isEmpty()) {
      return report.misused(
          "--host is missing",
          "add --host with the host names or IP addresses of the nodes, without ports");
    }
    if (ofClients && !reached.isEmpty()) {
      return report.misused("--host is for nodes", "leave it out with --client");
    }
    if (!ofClients && roles.getValue() != null) {
      return report.misused("--role is for clients", "add --client");
    }
    String given = Options.valueOr(roles, ClientRole.WRITE.text());
    Set<ClientRole> granted = Options.read(() -> ClientRole.listed(given));
    Path known = place.resolve(CertificateAuthority.NAME + ".crt");
    if (!Files.exists(known) && !Files.exists(place.resolve(CertificateAuthority.SECRET))) {
      return report.failed(
          "there is no file " + known,
          "give the folder of cluster.secret as --dir, or make a new CA with 'raftctl cert init'");
    }
    CertificateAuthority authority = CertificateAuthority.open(place);
    for (String name : wanted) {
      if (!NodeId.isLegal(name) || name.equals(CertificateAuthority.NAME)) {
        return report.misused(
            "'" + name + "' cannot be the name of a certificate",
            "choose another one, of letters and digits");
      }
      if (Files.exists(place.resolve(name + ".crt"))) {
        return report.misused(
            place.resolve(name + ".crt") + " exists", "replace it with 'raftctl cert renew'");
      }
    }
    List<String> issued = new ArrayList<>();
    try {
      for (String name : wanted) {
        CertifiedName certified =
            ofClients
                ? CertifiedName.ofClient(name, granted)
                : Options.read(() -> CertifiedName.ofNode(name, reached));
        authority.issue(name, certified, valid);
        issued.add(name);
      }
    } catch (IOException e) {
      // The user repeats the command, which would be refused because of these files.
      for (String name : issued) {
        Files.deleteIfExists(place.resolve(name + ".crt"));
        Files.deleteIfExists(place.resolve(name + ".key"));
      }
      throw e;
    }
    return list(place, report);
  }

  private static ExitCode renew(Path place, List<String> wanted, Duration valid, Report report)
      throws IOException {
    List<CertificateAuthority.Issued> all = CertificateAuthority.list(place);
    CertificateAuthority authority = CertificateAuthority.open(place);
    for (String name : wanted) {
      if (all.stream().noneMatch(it -> it.name().equals(name) && !it.isAuthority())) {
        return report.misused(
            "there is no certificate '" + name + "' to renew", "see 'raftctl cert ls'");
      }
    }
    for (CertificateAuthority.Issued known : all) {
      if (!known.isAuthority() && (wanted.isEmpty() || wanted.contains(known.name()))) {
        authority.issue(known.name(), known.names(), valid);
      }
    }
    return list(place, report);
  }

  private static ExitCode list(Path place, Report report) throws IOException {
    Table table = new Table("NAME", "HOLDER", "HOSTS", "ENDS");
    JsonArray certificates = new JsonArray();
    for (CertificateAuthority.Issued issued : CertificateAuthority.list(place)) {
      CertifiedName holder = issued.names();
      table.row(
          issued.name(),
          issued.isAuthority() ? "authority" : holder,
          String.join(",", holder.hosts()),
          issued.ends());
      certificates.add(
          JsonData.of("name", issued.name())
              .and("nodes", holder.nodes())
              .and("clients", holder.clients())
              .and("hosts", holder.hosts())
              .and("roles", holder.roles().stream().map(ClientRole::text).toList())
              .and("ends", issued.ends().toString()));
    }
    report.print(table, JsonData.of("certificates", certificates));
    return ExitCode.DONE;
  }
}
