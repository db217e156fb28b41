package io.raftctl.security;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// The certificate and key of this process, and the authorities that it trusts.
///
/// The files may change at any time. New connections use their new content, at most a second later.
/// If the new content is unusable, for example because only one of two files has been replaced, the
/// old content stays in use. A certificate from a [SecretFile] is renewed in the same way.
public final class TlsIdentity {
  /// The version of TLS for outgoing connections. Ports may accept a lower one ([TlsVersion]).
  public static final String PROTOCOL = "TLSv1.3";

  /// A connection that resumes a session shows no certificate again. So sessions are short, and a
  /// certificate that is no longer trusted is soon refused.
  public static final int SESSION_SECONDS = 60;

  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  /// The content of the files.
  ///
  /// @param version distinguishes it from earlier content
  /// @param chain the certificate of this process first; empty without one
  /// @param issued null unless this process has issued its certificate
  record Content(
      int version,
      List<X509Certificate> chain,
      @Nullable PrivateKey key,
      List<X509Certificate> authorities,
      List<FileState> states,
      SecretFile.@Nullable Issued issued) {
    private static Content of(
        int version,
        SecretFile.Issued own,
        List<X509Certificate> authorities,
        List<FileState> states) {
      return new Content(version, List.of(own.certificate()), own.key(), authorities, states, own);
    }
  }

  /// Changes when a file is written, replaced or made readable. The time alone would miss a new
  /// file that has the time of the old one.
  private record FileState(
      FileTime modified, long size, @Nullable Object inode, boolean isReadable) {
    static FileState of(Path file) throws IOException {
      if (!Files.exists(file)) {
        return new FileState(FileTime.fromMillis(0), 0, null, false);
      }
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new FileState(
          attributes.lastModifiedTime(),
          attributes.size(),
          attributes.fileKey(),
          Files.isReadable(file));
    }
  }

  private record Observer(Runnable loaded, Consumer<String> failed) {}

  private final TlsFiles files;
  private final @Nullable SecretFile secret;
  private final Consumer<String> log;
  private final X509ExtendedKeyManager keys = new OwnKeys(this);
  private final TrustedAuthorities trust = new TrustedAuthorities(this);
  private final SSLContext context;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final List<Observer> observers = new CopyOnWriteArrayList<>();
  private volatile Function<X509Certificate, @Nullable String> objection = _ -> null;
  private volatile Content content;
  private volatile Content previous;
  private List<FileState> refused = List.of(); // Guarded by this.

  private TlsIdentity(TlsFiles files, @Nullable SecretFile secret, Consumer<String> log)
      throws IOException {
    this.files = files;
    this.secret = secret;
    this.log = log;
    this.content = read(1, Instant.now());
    this.previous = content;
    this.context = newContext();
  }

  /// Reads the files, and reads them again whenever they change.
  ///
  /// @param log receives a line when changed files are in use, or cannot be used
  /// @throws IOException if a file is unusable, with the reason in one line
  public static TlsIdentity load(TlsFiles files, Consumer<String> log) throws IOException {
    TlsIdentity identity = new TlsIdentity(files, null, log);
    identity.follow();
    return identity;
  }

  /// The same for a process that issues its own certificate.
  public static TlsIdentity load(SecretFile secret, Consumer<String> log) throws IOException {
    Path file = secret.path();
    TlsIdentity identity = new TlsIdentity(new TlsFiles(file, file, file), secret, log);
    identity.follow();
    return identity;
  }

  private Content read(int version, Instant now) throws IOException {
    List<FileState> states = states();
    if (secret != null) {
      return Content.of(version, secret.issue(now), PemFile.certificates(secret.path()), states);
    }
    List<X509Certificate> chain =
        files.certificate() == null ? List.of() : PemFile.certificates(files.certificate());
    PrivateKey key = files.key() == null ? null : PemFile.key(files.key());
    if (key != null && !chain.isEmpty() && !belong(key, chain.getFirst().getPublicKey())) {
      throw new IOException(
          "the key in %s does not belong to the certificate in %s"
              .formatted(files.key(), files.certificate()));
    }
    return new Content(
        version, chain, key, List.copyOf(PemFile.certificates(files.authorities())), states, null);
  }

  private List<FileState> states() throws IOException {
    List<FileState> states = new ArrayList<>();
    for (Path file :
        Stream.of(files.certificate(), files.key(), files.authorities())
            .filter(Objects::nonNull)
            .toList()) {
      states.add(FileState.of(file));
    }
    return states;
  }

  /// Whether the two keys are a pair.
  static boolean belong(PrivateKey key, PublicKey certified) {
    if (key instanceof RSAKey one && certified instanceof RSAKey other) {
      return one.getModulus().equals(other.getModulus());
    }
    try {
      byte[] text = {1, 2, 3};
      Signature signature =
          Signature.getInstance(
              key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm());
      signature.initSign(key);
      signature.update(text);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /// The content that is in use.
  Content current() {
    return content;
  }

  /// Looks at the files once a second, on a thread of its own: a slow file system delays no
  /// connection. The thread ends when nobody uses the identity anymore, so it must not inherit the
  /// [ClientCredentials] that refer to it.
  private void follow() {
    WeakReference<TlsIdentity> followed = new WeakReference<>(this);
    Thread.ofPlatform()
        .daemon()
        .name("certificates")
        .start(() -> {
          while (followed.get() != null) {
            LockSupport.parkNanos(CHECK_NANOS);
            TlsIdentity identity = followed.get();
            if (identity != null) {
              identity.refresh(Instant.now());
            }
          }
        });
  }

  /// Renews an own certificate if that is due, and reads the files again if they have changed.
  synchronized void refresh(Instant now) {
    List<FileState> states = List.of();
    try {
      SecretFile.Issued renewed =
          secret == null || content.issued == null ? null : secret.renew(content.issued, now);
      if (renewed != null) {
        use(Content.of(content.version + 1, renewed, content.authorities, content.states));
      }
      states = states();
      if (states.equals(refused.isEmpty() ? content.states : refused)) {
        return;
      }
      Content next = read(content.version + 1, now);
      String wrong = next.chain.isEmpty() ? null : objection.apply(next.chain.getFirst());
      if (wrong != null) {
        throw new IOException("%s is not for this node: %s".formatted(files.certificate(), wrong));
      }
      refused = List.of();
      observers.forEach(it -> it.loaded.run());
      use(next);
      log.accept("uses the changed certificates");
      if (!next.authorities.equals(previous.authorities)) {
        listeners.forEach(Runnable::run);
      }
    } catch (IOException e) {
      refused = states;
      log.accept("keeps using the old certificates: " + e.getMessage());
      observers.forEach(it -> it.failed.accept(String.valueOf(e.getMessage())));
    }
  }

  private void use(Content next) {
    previous = content;
    content = next;
    forgetSessions();
  }

  /// Whether this process issues its own certificate from a [SecretFile].
  public boolean hasSecret() {
    return secret != null;
  }

  /// @param objection says why a new certificate must not replace the current one, or gives null
  public void refuseReplacements(Function<X509Certificate, @Nullable String> objection) {
    this.objection = objection;
  }

  /// Reports each later attempt to load changed files.
  ///
  /// @param failed gets the reason
  public void onReload(Runnable loaded, Consumer<String> failed) {
    observers.add(new Observer(loaded, failed));
  }

  /// Calls the listener each time that the trusted authorities have changed, for as long as this
  /// identity exists.
  public void onNewAuthorities(Runnable listener) {
    listeners.add(listener);
  }

  /// Why the authority of the certificate that the other side of a connection has shown is not
  /// trusted now. Null if it is trusted, or if there is no certificate. A connection stays open
  /// when a certificate expires, so this is no problem.
  public @Nullable String problem(SSLSession session) {
    try {
      return problem(
          Stream.of(session.getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toArray(X509Certificate[]::new));
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /// @param shown the certificate of the other side first
  @Nullable String problem(X509Certificate[] shown) {
    try {
      trust.requireAuthorityOfConnection(shown);
      return null;
    } catch (CertificateException e) {
      return e.getMessage();
    }
  }

  /// Makes new connections show the new certificate. They would otherwise resume a session in which
  /// the old one was shown.
  private void forgetSessions() {
    SSLSessionContext sessions = context.getClientSessionContext();
    for (byte[] id : Collections.list(sessions.getIds())) {
      SSLSession session = sessions.getSession(id);
      if (session != null) {
        session.invalidate();
      }
    }
  }

  /// Changes with the content of the files.
  public int version() {
    return content.version;
  }

  /// The current content, or the one before it, to which a handshake in progress may refer.
  Content ofVersion(int version) {
    Content now = content;
    return now.version == version ? now : previous;
  }

  /// The certificate of this process; null for a client without one.
  public @Nullable X509Certificate certificate() {
    List<X509Certificate> chain = current().chain;
    return chain.isEmpty() ? null : chain.getFirst();
  }

  /// The certificates on which others' trust in this process depends: its own, the intermediate
  /// ones in its file, and the authority that has issued them, if this process trusts it.
  public List<X509Certificate> chainWithAuthority() {
    Content now = current();
    if (now.chain.isEmpty()) {
      return List.of();
    }
    X500Principal issuer = now.chain.getLast().getIssuerX500Principal();
    Optional<X509Certificate> authority =
        now.authorities.stream()
            .filter(it -> it.getSubjectX500Principal().equals(issuer))
            .max(Comparator.comparing(X509Certificate::getNotAfter));
    return Stream.concat(now.chain.stream(), authority.stream()).distinct().toList();
  }

  public TlsFiles files() {
    return files;
  }

  /// Shows the certificate to others.
  public X509ExtendedKeyManager keys() {
    return keys;
  }

  /// Checks the certificates of others.
  public X509ExtendedTrustManager trust() {
    return trust;
  }

  /// A context for the connections of the JDK.
  public SSLContext context() {
    return context;
  }

  /// A context without the sessions of earlier ones.
  public SSLContext newContext() {
    try {
      SSLContext made = SSLContext.getInstance(PROTOCOL);
      made.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
      made.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
      return made;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("each Java has " + PROTOCOL, e);
    }
  }
}
