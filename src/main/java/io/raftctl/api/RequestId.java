package io.raftctl.api;

import java.util.HexFormat;

/// The id of a request, which is stored in its log entry. A client that does not know the outcome
/// can look it up by this id.
///
/// Written as 16 hexadecimal digits, a dash and a number, such as `00c0ffee00c0ffee-7`.
///
/// @param session drawn at random by the client, or by the node if the request has no id
/// @param sequence the number of the request in its session, from 1
public record RequestId(long session, long sequence) implements Comparable<RequestId> {
  /// The id of a request that is in no log, such as a read.
  public static final RequestId NONE = new RequestId(0, 0);

  /// @throws IllegalArgumentException if the text is no request id
  public static RequestId parse(String text) {
    int dash = text.indexOf('-');
    try {
      if (dash == 16 && text.indexOf('+') < 0) {
        long sequence = Long.parseLong(text.substring(dash + 1));
        if (sequence > 0) {
          return new RequestId(Long.parseUnsignedLong(text.substring(0, dash), 16), sequence);
        }
      }
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      // Falls through to the common error message.
    }
    throw new IllegalArgumentException(
        "'" + text + "' is not a request id, such as 00c0ffee00c0ffee-7");
  }

  /// By session, then by sequence.
  @Override
  public int compareTo(RequestId other) {
    return session != other.session
        ? Long.compare(session, other.session)
        : Long.compare(sequence, other.sequence);
  }

  @Override
  public String toString() {
    return HexFormat.of().toHexDigits(session) + '-' + sequence;
  }
}
