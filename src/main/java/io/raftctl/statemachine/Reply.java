package io.raftctl.statemachine;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state machine's answer to a command: positive or negative, with a text or a typed result.
/// The text may be empty and may contain any character.
///
/// The answer to a read may be as long as the state is large. Such a reply refers to an immutable
/// [StateMachine.State], and creates its text piece by piece, on any thread and as often as needed.
public final class Reply {
  private final boolean ok;
  private final Content content;

  sealed interface Content {}

  private record Text(String text) implements Content {}

  private record LateText(Iterable<String> pieces) implements Content {}

  private record Unloaded(Supplier<Reply> reply) implements Content {}

  /// An immutable result that is no text.
  public non-sealed interface Typed extends Content {
    /// The result in the form in which sessions store it, and in which `/v1/submit` and the stream
    /// send it.
    String stored();

    /// The estimated memory of the keys and values in the result.
    long bytes();
  }

  private Reply(boolean ok, Content content) {
    this.ok = ok;
    this.content = content;
  }

  /// @param ok false for a negative answer: not found, comparison failed, not understood
  public Reply(boolean ok, String text) {
    this(ok, new Text(text));
  }

  public static Reply ok(String text) {
    return new Reply(true, text);
  }

  public static Reply no(String text) {
    return new Reply(false, text);
  }

  public static Reply typed(boolean ok, Typed result) {
    return new Reply(ok, result);
  }

  /// A positive answer whose text is created on demand.
  ///
  /// @param pieces the text in pieces of bounded length; equal each time and on every thread
  public static Reply madeLater(Iterable<String> pieces) {
    return new Reply(true, new LateText(pieces));
  }

  /// A positive answer to a read that needs a [LargeValue].
  public static Reply unloaded(Supplier<Reply> reply) {
    return new Reply(true, new Unloaded(reply));
  }

  /// Whether [#loaded] reads from the disk.
  public boolean isUnloaded() {
    return content instanceof Unloaded;
  }

  /// The same answer, after its value has been read.
  public Reply loaded() {
    return content instanceof Unloaded(Supplier<Reply> reply) ? reply.get() : this;
  }

  /// Whether the answer is positive.
  public boolean ok() {
    return ok;
  }

  /// The typed result; null if the reply is text, or comes from a session.
  public @Nullable Typed typed() {
    return content instanceof Typed result ? result : null;
  }

  /// Whether the text is created on demand. That may take long, so a thread with other duties must
  /// not do it.
  public boolean isMadeLater() {
    return content instanceof LateText;
  }

  /// Whether the reply has more characters, or bytes of keys and values, than a limit. It creates
  /// no text.
  public boolean isLongerThan(int limit) {
    return switch (content) {
      case Text(String text) -> text.length() > limit;
      case Typed result -> result.bytes() > limit;
      case LateText _, Unloaded _ -> true;
    };
  }

  /// The whole text. For a typed result, this is [Typed#stored], which is not meant for people.
  public String text() {
    return switch (content) {
      case Text(String text) -> text;
      case Typed result -> result.stored();
      case LateText(Iterable<String> pieces) -> String.join("", pieces);
      case Unloaded _ -> loaded().text();
    };
  }

  /// The text in pieces. No piece ends within a character.
  public Iterable<String> pieces() {
    return content instanceof LateText(Iterable<String> pieces) ? pieces : () -> Pieces.of(text());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Reply reply && ok == reply.ok && text().equals(reply.text());
  }

  @Override
  public int hashCode() {
    return Objects.hash(ok, text());
  }

  @Override
  public String toString() {
    return (ok ? "ok: " : "no: ") + (content instanceof Typed result ? result : text());
  }
}
