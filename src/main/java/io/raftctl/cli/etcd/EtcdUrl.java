package io.raftctl.cli.etcd;

import io.raftctl.api.Address;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A URL of etcd's flags, such as `http://10.0.0.1:2380`.
record EtcdUrl(boolean isTls, Address address) {
  private static final Pattern SHAPE = Pattern.compile("(http|https)://([^/]*)/?");

  /// @throws IllegalArgumentException if the text has another form
  static EtcdUrl parse(String text) {
    if (text.startsWith("unix")) {
      throw new IllegalArgumentException(
          "'" + text + "' is a Unix socket, which is not supported; use http:// or https://");
    }
    Matcher shape = SHAPE.matcher(text);
    if (!shape.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a URL, such as http://10.0.0.1:2380");
    }
    return new EtcdUrl(shape.group(1).equals("https"), Address.parseNew(shape.group(2)));
  }

  boolean isAmong(List<EtcdUrl> urls) {
    return urls.stream().anyMatch(url -> url.address.isSameAs(address));
  }

  @Override
  public String toString() {
    return (isTls ? "https://" : "http://") + address;
  }
}
