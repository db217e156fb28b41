package io.raftctl.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/// The release and the commit of this jar.
public final class Build {
  private static final Properties PROPERTIES = read();

  private Build() {}

  /// Such as 0.2.0.
  public static String version() {
    return PROPERTIES.getProperty("version", "unknown");
  }

  public static String commit() {
    return PROPERTIES.getProperty("commit", "unknown");
  }

  private static Properties read() {
    try (InputStream file = Build.class.getResourceAsStream("/io/raftctl/build.properties")) {
      Properties properties = new Properties();
      properties.load(Objects.requireNonNull(file));
      return properties;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
