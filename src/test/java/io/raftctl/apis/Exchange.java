package io.raftctl.apis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs one cell of the table. It replaces the variables in the requests, and writes the answer as
/// one line that is the same in each run.
final class Exchange {
  /// The fields whose numbers depend on earlier requests, on time or on the release.
  private static final Pattern CHANGING =
      Pattern.compile(
          "index|term|asOf|as_of|.*(Index|_index|Term|_term)|"
              + "leaderSilentMillis|formats"
              + "|hash|dbSize.*");

  private static final Pattern REVISION = Pattern.compile("rev|(.*_)?revision|.*Revision");
  private static final String REVISION_IN_TEXT =
      "(?<=revision |revisions before |key is \\\\\")\\d+";
  private static final Set<String> BYTES = Set.of("key", "keys", "value", "name");

  /// The header of these answers has the revision of the request. Others have that of the node,
  /// which may lag.
  private static final Pattern HAS_OWN_REVISION =
      Pattern.compile("etcdserverpb.KV/.*|/v3(beta)?/kv/[a-z]+|raftctl.v1.Relay/Puts");

  private static final int TEXT_CHARS_MAX = 300;

  private final TableCluster cluster;
  private final Identity client;

  /// The variables that are also recognized in answers, in the order of their replacement.
  private final Map<String, String> variables = new LinkedHashMap<>();

  /// The last revision and the last index in the answers to `given`; 0 if there was none.
  private long revision;

  private long index;

  /// @param number has eight digits, and is used by no other cell
  Exchange(TableCluster cluster, Identity client, int number) {
    this.cluster = cluster;
    this.client = client;
    for (int node = 1; node <= 3; node++) {
      byte[] hash = Hashing.sha256().hashString("member " + node, UTF_8).asBytes();
      variables.put("$member" + node, Long.toUnsignedString(ByteBuffer.wrap(hash).getLong()));
      variables.put("$address" + node, cluster.address(node));
    }
    variables.put("$caller", client.holder());
    variables.put("$id", "%016x".formatted(number));
    variables.put("$hex", Integer.toHexString(number));
    variables.put("$n", String.valueOf(number));
  }

  String run(Table.Topic topic, String line, int node) {
    for (String step : topic.steps("given")) {
      Request request = request(step);
      Reply reply = asNode(request);
      if (!reply.isSuccess()) {
        return "'given' has failed: " + text(request, reply);
      }
      revision = number("revision", reply, revision);
      index = number("index", reply, index);
    }
    Request request = request(line);
    Runnable meanwhile =
        () -> request.arguments("meanwhile").forEach(step -> asNode(Request.parse(step)));
    String answer =
        text(request, cluster.send(node, client, request, meanwhile))
            .replace("header:$member" + node, "header:$asked");
    for (String step : topic.steps("then")) {
      Request check = request(step);
      Reply reply = asNode(check);
      answer += " then " + effect(check, reply);
    }
    topic.steps("finally").forEach(step -> asNode(request(step)));
    return answer;
  }

  /// Of an answer to `then`, only the data count, so that a new message changes no such row.
  private String effect(Request check, Reply reply) {
    if (!reply.isSuccess()) {
      return reply.status();
    }
    String body = String.join("\n", reply.parts());
    if (!body.startsWith("{")) {
      return quoted(body);
    }
    JsonObject data = JsonParser.parseString(body).getAsJsonObject();
    data.remove("header");
    return named(value(check, "", data.has("reply") ? data.get("reply") : data));
  }

  private Reply asNode(Request request) {
    return cluster.send(TableCluster.LEADER, Identity.NODE, request, () -> {});
  }

  private static long number(String field, Reply reply, long otherwise) {
    Matcher found =
        Pattern.compile("\"" + field + "\": ?\"?(\\d+)").matcher(String.join("", reply.parts()));
    return found.find() ? Long.parseLong(found.group(1)) : otherwise;
  }

  private Request request(String line) {
    String text =
        replace(line, "\\$rev([+-]\\d+)?", it -> String.valueOf(revision + offset(it.group(1))))
            .replace("$index", String.valueOf(index));
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      text = text.replace(variable.getKey(), variable.getValue());
    }
    text = replace(text, "\\$bytes\\((\\d+)\\)", it -> "x".repeat(Integer.parseInt(it.group(1))));
    text = replace(text, "\\$packed\\(([^)]*)\\)", it -> packed(it.group(1)));
    text =
        replace(
            text,
            "<([^>]*)>",
            it -> Base64.getEncoder().encodeToString(it.group(1).getBytes(UTF_8)));
    text =
        replace(
            text,
            "\\$times\\((\\d+),([^)]*)\\)",
            it ->
                String.join(",", Collections.nCopies(Integer.parseInt(it.group(1)), it.group(2))));
    return Request.parse(text);
  }

  /// A request in the format of the log, in base64.
  private static String packed(String fields) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    for (String field : fields.split(" ")) {
      if (field.matches("\\d+")) {
        out.writeByte(Integer.parseInt(field));
      } else if (field.matches("\\d+I")) {
        out.writeInt(Integer.parseInt(field.replace("I", "")));
      } else if (field.matches("\\d+L")) {
        out.writeLong(Long.parseLong(field.replace("L", "")));
      } else {
        out.writeInt(field.length());
        out.write(field.getBytes(UTF_8));
      }
    }
    return Base64.getEncoder().encodeToString(out.toByteArray());
  }

  /// A result in the format of the log, in hexadecimal digits. Its revision follows two bytes.
  private String unpacked(String reply) {
    String digits = HexFormat.of().formatHex(reply.getBytes(ISO_8859_1));
    if (digits.length() >= 20) {
      String own = digits.substring(4, 20);
      digits = digits.replace(own, " " + revisions("" + Long.parseLong(own, 16)) + " ");
    }
    return "packed(" + shortened(digits.strip()) + ")";
  }

  private static long offset(String signed) {
    return signed == null ? 0 : Long.parseLong(signed);
  }

  private static String replace(String text, String regex, Function<MatchResult, String> by) {
    return Pattern.compile(regex)
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(by.apply(found)));
  }

  private String text(Request request, Reply reply) {
    List<String> words = new ArrayList<>(List.of(reply.status()));
    reply
        .headers()
        .forEach((name, value) -> {
          if (!value.startsWith("application/json")) {
            words.add("(" + name + ": " + (name.equals("ETag") ? revisions(value) : value) + ")");
          }
        });
    boolean isPage = reply.headers().getOrDefault("Content-Type", "").startsWith("text/html");
    if (!isPage && !(reply.isSuccess() && request.options().contains("no body"))) {
      reply.parts().forEach(part -> words.add(part(request, part)));
    }
    return named(String.join(" ", words));
  }

  /// The same text with variables in place of their values.
  private String named(String answer) {
    String text = replace(answer, REVISION_IN_TEXT, found -> revisions(found.group()));
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      text = text.replace(variable.getValue(), variable.getKey());
    }
    return text.replaceAll("docs/([a-z]+/)?", "")
        .replaceAll("\\b[0-9a-f]{16}-1\\b", "#-1")
        .replace("\n", "\\n");
  }

  private String part(Request request, String part) {
    if (part.startsWith("data: ")) {
      return "data: " + part(request, part.substring("data: ".length()));
    }
    if (part.startsWith("id: ")) {
      return revisions(part);
    }
    return part.startsWith("{") ? value(request, "", JsonParser.parseString(part)) : quoted(part);
  }

  private String value(Request request, String field, JsonElement value) {
    if (field.matches("roundTripMicros|round_trip_micros|hashes")) {
      return "#";
    }
    return switch (value) {
      case JsonObject header when field.equals("header") -> header(request, header);
      case JsonObject object ->
          object.keySet().stream()
              .filter(name -> !request.arguments("omit").contains(name))
              .sorted()
              .map(name -> name + ":" + value(request, name, object.get(name)))
              .collect(Collectors.joining(" ", "{", "}"));
      case JsonArray array -> array(request, field, array);
      case JsonPrimitive single -> single(request, field, single);
      default -> "null";
    };
  }

  private String array(Request request, String field, JsonArray array) {
    List<String> items = array.asList().stream().map(it -> value(request, field, it)).toList();
    return items.size() > 10 ? "[" + items.size() + " items]" : "[" + String.join(" ", items) + "]";
  }

  private String single(Request request, String field, JsonPrimitive value) {
    String text = value.getAsString();
    String quote = value.isString() ? "\"" : "";
    if (CHANGING.matcher(field).matches() || request.arguments("hide").contains(field)) {
      return quote + "#" + quote;
    }
    if (REVISION.matcher(field).matches()) {
      return quote + revisions(text) + quote;
    }
    if (field.equals("reply") && text.startsWith("\1")) {
      return unpacked(text);
    }
    if (request.isOfEtcd() && BYTES.contains(field) && !request.target().matches(".*[Mm]ember.*")) {
      return "<" + shortened(new String(Base64.getDecoder().decode(text), UTF_8)) + ">";
    }
    return value.isString() ? quoted(text) : text;
  }

  /// The header of etcd, as the member that it names and its revision.
  private String header(Request request, JsonObject header) {
    if (!header.keySet().equals(Set.of("cluster_id", "member_id", "revision", "raft_term"))) {
      return header.keySet().stream().sorted().collect(Collectors.joining(" ", "{", "}"));
    }
    String member = header.get("member_id").getAsString();
    return HAS_OWN_REVISION.matcher(request.target()).matches()
        ? member + "@" + revisions(header.get("revision").getAsString())
        : member;
  }

  /// Writes the numbers in a text as distances from `$rev`.
  private String revisions(String text) {
    return replace(
        text,
        "\\d+",
        found -> {
          long distance = Long.parseLong(found.group()) - revision;
          return revision == 0 ? "#" : distance == 0 ? "$rev" : "$rev%+d".formatted(distance);
        });
  }

  private static String quoted(String text) {
    return new JsonPrimitive(shortened(text)).toString();
  }

  private static String shortened(String text) {
    return text.length() > TEXT_CHARS_MAX ? "(" + text.length() + " characters)" : text;
  }
}
