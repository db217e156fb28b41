package io.raftctl.security;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/// Shortens the first TLS connection of a short command.
public final class QuickTls {
  private static final AtomicBoolean IS_PREPARED = new AtomicBoolean();

  private QuickTls() {}

  /// Call it before the certificates are read. The JDK's classes for the handshake are initialized
  /// on another thread meanwhile.
  public static void prepare() {
    if (!IS_PREPARED.getAndSet(true)) {
      Thread.ofPlatform().daemon().name("prepare TLS").start(QuickTls::beginHandshake);
      QuickP256.install();
    }
  }

  /// Writes the first message of a client into a buffer.
  private static void beginHandshake() {
    try {
      SSLContext context = SSLContext.getInstance(TlsIdentity.PROTOCOL);
      context.init(new KeyManager[0], new TrustManager[0], null);
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setNamedGroups(new String[] {"x25519"}); // P-256 may not be installed yet.
      engine.setSSLParameters(parameters);
      var _ =
          engine.wrap(
              ByteBuffer.allocate(0),
              ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
    } catch (GeneralSecurityException | SSLException e) {
      // The real connection reports it.
    }
  }
}
