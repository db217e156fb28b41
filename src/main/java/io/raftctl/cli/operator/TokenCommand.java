package io.raftctl.cli.operator;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.Table;
import io.raftctl.api.TokenList;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.AdminClient;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Tokens;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `token`: makes, shows and revokes access tokens.
public final class TokenCommand extends Subcommand {
  private final PositionalParamSpec action =
      syntax.choice("ACTION", List.of("create", "ls", "revoke"), "");
  private final PositionalParamSpec ids =
      syntax.parameter("1..*", "0..*", "ID", "Ids of the tokens to revoke.");
  private final OptionSpec roles =
      syntax.option(
          "--role",
          "ROLE,...",
          ClientRole.texts(),
          "Roles: read, write, operate, break or metrics.");
  private final OptionSpec prefix =
      syntax.option("--prefix", "PREFIX", "Give access only to keys that begin with PREFIX.");
  private final OptionSpec name =
      syntax.option("--name", "NAME", "Purpose or owner, for lists and logs.");
  private final OptionSpec expires =
      syntax.duration(
          "--expires",
          "Let the token expire after this time, such as 24h.",
          text -> Durations.parse(text, "1s", "87600h", "30m or 24h"));
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Create, list or revoke access tokens.

    A token gives a client its permissions, as a certificate does. create prints the new
    token, which is shown only this once. Clients send it with --token-file FILE.

    Examples:
      raftctl token create --role write --name backup >token
      raftctl put a 1 --token-file token
      raftctl token revoke 3f2a91bc
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    String wanted = action.getValue();
    List<String> words = Options.all(ids);
    if (wanted.equals("revoke") == words.isEmpty()) {
      return report.misused(
          wanted.equals("revoke")
              ? "'token revoke' needs the id of a token"
              : "'token " + wanted + "' takes no arguments",
          "'raftctl token ls' lists the tokens");
    }
    if (!wanted.equals("create")) {
      Options.refuse(action, "use it with 'token create'", roles, prefix, name, expires);
    }
    return switch (wanted) {
      case "create" -> create(report);
      case "revoke" -> revoke(words, report);
      default -> print(client.admin(report.console()).tokens(), report);
    };
  }

  private ExitCode create(Report report) throws IOException {
    if (roles.getValue() == null) {
      return report.misused("--role is missing", "use read, write, operate, break or metrics");
    }
    if ("".equals(prefix.getValue())) {
      return report.misused("--prefix is empty", "leave it out to give access to all keys");
    }
    Set<ClientRole> granted = Options.read(() -> ClientRole.listed(roles.getValue()));
    String token = Tokens.create();
    String hash = Tokens.hash(token);
    AdminClient cluster = client.admin(report.console());
    TokenList now =
        cluster.createToken(
            hash,
            new TokenList.Token(
                "",
                Options.valueOr(name, ""),
                granted.stream().map(ClientRole::text).toList(),
                Options.valueOr(prefix, ""),
                0),
            expires.getValue());
    TokenList.Token created =
        now.tokens().stream()
            .filter(it -> hash.startsWith(it.id()))
            .findFirst()
            .orElseThrow(() ->
                ClusterException.unavailable(
                    "the token was revoked at once", "create another one"));
    JsonObject json = created.json();
    json.put("token", token);
    report.print(token, json);
    if (report.console().isClosed()) { // This also flushes the output.
      return revokeUnprinted(cluster, created.id(), report);
    }
    warn(now, "do not know the token yet", report);
    return ExitCode.DONE;
  }

  /// Revokes a new token that could not be printed. Nobody can use it, and it would stay valid.
  private static ExitCode revokeUnprinted(AdminClient cluster, String id, Report report) {
    String unprinted = "the new token " + id + " could not be written to standard output";
    try {
      warn(cluster.revokeToken(id), "may still accept the token", report);
      return report.failed(unprinted + ", so it was revoked", "create another one");
    } catch (ClusterException e) {
      return report.failed(
          unprinted + ", and may still be valid: " + e.problem().message(),
          "revoke it with 'raftctl token revoke " + id + "'");
    }
  }

  private ExitCode revoke(List<String> words, Report report) throws IOException {
    AdminClient cluster = client.admin(report.console());
    TokenList now = cluster.tokens();
    for (String word : words) {
      if (now.tokens().stream().noneMatch(token -> token.id().equals(word))) {
        return report.misused(
            "there is no token '" + word + "'", "'raftctl token ls' lists the tokens");
      }
    }
    for (String word : words) {
      now = cluster.revokeToken(word);
    }
    warn(now, "may still accept the token", report);
    return print(now, report);
  }

  private static void warn(TokenList now, String effect, Report report) {
    if (!now.late().isEmpty()) {
      report.warn(
          WarningCode.LATE_NODES,
          "these nodes do not answer or lag behind, and %s: %s"
              .formatted(effect, String.join(", ", now.late())));
    }
  }

  private static ExitCode print(TokenList list, Report report) {
    Table table = new Table("ID", "NAME", "ROLES", "PREFIX", "EXPIRES");
    for (TokenList.Token token : list.tokens()) {
      table.row(
          token.id(),
          dash(token.name()),
          String.join(",", token.roles()),
          dash(token.prefix()),
          token.endMillis() == 0
              ? "-"
              : Instant.ofEpochSecond(token.endMillis() / 1000).toString());
    }
    report.print(
        table, JsonData.of("tokens", list.tokens().stream().map(TokenList.Token::json).toList()));
    return ExitCode.DONE;
  }

  private static String dash(String text) {
    return text.isEmpty() ? "-" : Problem.oneLine(text);
  }
}
