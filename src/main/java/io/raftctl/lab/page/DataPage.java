package io.raftctl.lab.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.lab.Resources;
import io.raftctl.security.Tokens;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Builds self-contained HTML pages: data, and a script that draws them.
///
/// All pages have the header, the style and the functions of `frame.html`, `common.css` and
/// `common.js`. Their content security policy allows no requests, except those of a live page to
/// its own server. Texts in the data are never read as HTML or as a script.
public final class DataPage {
  private DataPage() {}

  /// A page as HTML.
  ///
  /// @param parts the files of this page, besides the common ones: `.html` for the body, `.css`,
  ///   `.js` and `.json`. A `.json` file becomes a constant of the script, such as `TEXTS` for
  ///   `a/texts.json`
  /// @param json the data, an object with the field `title`
  /// @param live whether the page may send requests to the server that it came from
  static String of(List<String> parts, String json, boolean live) {
    String style = resource("common.css") + joined(parts, ".css");
    String script = resource("common.js") + constants(parts) + joined(parts, ".js");
    String body =
        resource("frame.html")
            .replace("@BODY@", joined(parts, ".html"))
            .replace("@SCRIPT@", script)
            .replace("@JSON@", inScript(json));
    return document(policy(style, script, live), style, body);
  }

  /// A page without a script, in the common style.
  ///
  /// @param body HTML. Its forms may send to the server that the page came from
  static String plain(String body) {
    String style = resource("common.css");
    String policy =
        "default-src 'none'; base-uri 'none'; form-action 'self'; img-src data:; style-src '%s'"
            .formatted(hash(style));
    return document(policy, style, "<body>\n" + body + "\n</body>\n");
  }

  private static String document(String policy, String style, String body) {
    return resource("document.html")
        .replace("@POLICY@", policy)
        .replace("@STYLE@", style)
        .replace("@BODY@", body);
  }

  /// A text as the content of an element.
  static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;");
  }

  private static String joined(List<String> parts, String ending) {
    return parts.stream()
        .filter(part -> part.endsWith(ending))
        .map(DataPage::resource)
        .collect(Collectors.joining("\n"));
  }

  private static String constants(List<String> parts) {
    return parts.stream()
        .filter(part -> part.endsWith(".json"))
        .map(part -> {
          String name = part.substring(part.lastIndexOf('/') + 1, part.lastIndexOf('.'));
          return "\nconst %s = %s;\n".formatted(name.toUpperCase(Locale.ROOT), resource(part));
        })
        .collect(Collectors.joining());
  }

  /// Allows only this style and this script, and to a live page also requests to its server. The
  /// page has an empty image as its icon, because browsers would otherwise request one.
  private static String policy(String style, String script, boolean live) {
    return "default-src 'none'; base-uri 'none'; form-action 'none'; img-src data:; "
        + (live ? "connect-src 'self'; " : "")
        + "style-src '%s'; script-src '%s'".formatted(hash(style), hash(script));
  }

  /// The hash of a style or a script, as a policy names it.
  private static String hash(String text) {
    byte[] digest = Tokens.sha256().digest(text.getBytes(UTF_8));
    return "sha256-" + Base64.getEncoder().encodeToString(digest);
  }

  /// JSON for a script element. Without "<" it cannot end that element.
  private static String inScript(String json) {
    return json.replace("<", "\\u003c");
  }

  /// The text of a file beside this class.
  public static String resource(String name) {
    return Resources.text(DataPage.class, name);
  }
}
