package io.raftctl.lab.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.lab.linearizability.History;
import io.raftctl.lab.linearizability.Verdict;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every page keeps text as text, and has a strict policy.
class DataPageTest {
  static final String MARKUP = "put x </script><b onclick='a'>\u2028\"<!--<script>";

  private static String page(String kind) {
    return switch (kind) {
      case "cluster" -> new ClusterPage().html(MARKUP);
      case "results" -> new ClusterPage().html(JsonObject.builder().value("title", MARKUP).done());
      default -> {
        History history = new History(List.of(), List.of(), History.TimeUnit.NANOS);
        Verdict.Illegal illegal = new Verdict.Illegal("k", List.of(), 0, List.of());
        yield CounterexamplePage.of(MARKUP, history, illegal, "");
      }
    };
  }

  /// The data in a page, as its script reads them.
  static JsonObject data(String page) throws JsonParserException {
    assertThat(page).containsOnlyOnce("id=\"data\"").doesNotContain("<b onclick", "<!--<");
    return JsonParser.object()
        .from(between(page, "<script type=\"application/json\" id=\"data\">", "</script>"));
  }

  private static String between(String page, String begin, String end) {
    int from = page.indexOf(begin) + begin.length();
    assertThat(from).isGreaterThanOrEqualTo(begin.length());
    return page.substring(from, page.indexOf(end, from));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "counterexample", "results"})
  void textStaysText(String kind) throws JsonParserException {
    assertThat(data(page(kind)).getString("title")).isEqualTo(MARKUP);
  }

  /// A browser runs the script only if the policy has its hash.
  @ParameterizedTest
  @ValueSource(strings = {"cluster", "counterexample", "results"})
  void policyAllowsOnlyTheStyleAndTheScriptOfThePage(String kind) throws NoSuchAlgorithmException {
    String html = page(kind);

    assertThat(between(html, "Content-Security-Policy\" content=\"", "\""))
        .isEqualTo(
            "default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; "
                + "style-src '%s'; script-src '%s'"
                    .formatted(
                        hash(between(html, "<style>", "</style>")),
                        hash(between(html, "<script>", "</script>"))));
  }

  private static String hash(String text) throws NoSuchAlgorithmException {
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
    return "sha256-" + Base64.getEncoder().encodeToString(digest);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cluster", "counterexample", "results"})
  void pageIsSelfContained(String kind) {
    String html = page(kind);

    Matcher address = Pattern.compile("https?://[^'\"\\s]*").matcher(html);
    assertThat(address.results().map(it -> it.group()).distinct())
        .containsExactly("http://www.w3.org/2000/svg"); // The name of SVG, not an address.
    String emptyIcon = "<link rel=\"icon\" href=\"data:,\">"; // It prevents a request for one.
    assertThat(html).contains(emptyIcon);
    assertThat(html.replace(emptyIcon, ""))
        .startsWith("<!doctype html>")
        .doesNotContainPattern("\\b(src|href|style|on[a-z]+)=\"")
        .doesNotContainPattern("@[A-Z]+@");
  }
}
