package io.raftctl.security;

import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGeneratorSpi;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Security;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.util.function.Supplier;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.CipherParameters;
import org.bouncycastle.crypto.generators.ECKeyPairGenerator;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECKeyGenerationParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;
import org.bouncycastle.math.ec.ECCurve;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.custom.sec.SecP256R1Curve;
import org.jspecify.annotations.Nullable;

/// Lets Bouncy Castle do the arithmetic of the curve P-256 for a short command. The JDK first
/// computes a table of points, which takes longer than a whole command without TLS.
///
/// The JDK still does the protocol, the checks of certificates, and all other curves.
final class QuickP256 extends Provider {
  private static final ECParameterSpec SPEC = spec();
  private static final ECCurve CURVE = new SecP256R1Curve();
  private static final ECDomainParameters DOMAIN =
      new ECDomainParameters(CURVE, point(SPEC.getGenerator()), SPEC.getOrder(), BigInteger.ONE);

  QuickP256() {
    super("raftctl-P-256", "1", "ECDSA and key pairs on P-256, by Bouncy Castle");
    offer("Signature", "SHA256withECDSA", Ecdsa::new);
    offer("KeyPairGenerator", "EC", KeyPairs::new);
  }

  /// Makes this process prefer it to the JDK's provider. Repeating it is safe.
  static void install() {
    Security.insertProviderAt(new QuickP256(), 1);
  }

  private void offer(String type, String algorithm, Supplier<Object> made) {
    putService(
        new Service(this, type, algorithm, QuickP256.class.getName(), null, null) {
          @Override
          public Object newInstance(@Nullable Object parameter) {
            return made.get();
          }

          @Override
          public boolean supportsParameter(Object key) {
            return key instanceof ECKey known && isP256(known.getParams());
          }
        });
  }

  private static ECParameterSpec spec() {
    try {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
      parameters.init(new ECGenParameterSpec("secp256r1"));
      return parameters.getParameterSpec(ECParameterSpec.class);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("each Java has P-256", e);
    }
  }

  private static boolean isP256(ECParameterSpec other) {
    return other.getCurve().equals(SPEC.getCurve())
        && other.getGenerator().equals(SPEC.getGenerator())
        && other.getOrder().equals(SPEC.getOrder());
  }

  private static ECPoint point(java.security.spec.ECPoint point) {
    return CURVE.createPoint(point.getAffineX(), point.getAffineY());
  }

  private static final class Ecdsa extends SignatureSpi {
    private final MessageDigest digest = Tokens.sha256();
    private final ECDSASigner signer = new ECDSASigner();

    @Override
    protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
      if (!(key instanceof ECPublicKey known && isP256(known.getParams()))) {
        throw new InvalidKeyException("not a public key on P-256");
      }
      init(false, () -> new ECPublicKeyParameters(point(known.getW()), DOMAIN));
    }

    @Override
    protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
      if (!(key instanceof ECPrivateKey known && isP256(known.getParams()))) {
        throw new InvalidKeyException("not a private key on P-256");
      }
      init(true, () -> new ECPrivateKeyParameters(known.getS(), DOMAIN));
    }

    private void init(boolean signs, Supplier<CipherParameters> key) throws InvalidKeyException {
      digest.reset();
      try {
        signer.init(signs, key.get());
      } catch (IllegalArgumentException outsideOfCurve) {
        throw new InvalidKeyException(outsideOfCurve);
      }
    }

    @Override
    protected void engineUpdate(byte next) {
      digest.update(next);
    }

    @Override
    protected void engineUpdate(byte[] bytes, int from, int length) {
      digest.update(bytes, from, length);
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
      BigInteger[] numbers = signer.generateSignature(digest.digest());
      try {
        return StandardDSAEncoding.INSTANCE.encode(SPEC.getOrder(), numbers[0], numbers[1]);
      } catch (IOException e) {
        throw new SignatureException(e);
      }
    }

    @Override
    protected boolean engineVerify(byte[] signature) throws SignatureException {
      byte[] hash = digest.digest();
      try {
        BigInteger[] numbers = StandardDSAEncoding.INSTANCE.decode(SPEC.getOrder(), signature);
        return signer.verifySignature(hash, numbers[0], numbers[1]);
      } catch (IOException | RuntimeException e) {
        throw new SignatureException("the signature has an invalid encoding", e);
      }
    }

    @Override
    protected void engineSetParameter(@Nullable AlgorithmParameterSpec parameters)
        throws InvalidAlgorithmParameterException {
      if (parameters != null) {
        throw new InvalidAlgorithmParameterException("the key has all parameters");
      }
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // The JDK requires the method.
    protected void engineSetParameter(String name, Object value) {
      throw new InvalidParameterException(name);
    }

    @Override
    @Deprecated
    protected Object engineGetParameter(String name) {
      throw new InvalidParameterException(name);
    }
  }

  /// The JDK asks its own provider for the curves that this one refuses.
  private static final class KeyPairs extends KeyPairGeneratorSpi {
    private SecureRandom random = new SecureRandom();

    @Override
    public void initialize(int bits, SecureRandom source) {
      throw new InvalidParameterException("the curve must be named");
    }

    @Override
    public void initialize(AlgorithmParameterSpec curve, @Nullable SecureRandom source)
        throws InvalidAlgorithmParameterException {
      if (!(curve instanceof ECParameterSpec given && isP256(given))) {
        throw new InvalidAlgorithmParameterException("not P-256");
      }
      random = source == null ? random : source;
    }

    @Override
    public KeyPair generateKeyPair() {
      ECKeyPairGenerator generator = new ECKeyPairGenerator();
      generator.init(new ECKeyGenerationParameters(DOMAIN, random));
      AsymmetricCipherKeyPair pair = generator.generateKeyPair();
      ECPoint point = ((ECPublicKeyParameters) pair.getPublic()).getQ();
      var open =
          new java.security.spec.ECPoint(
              point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
      BigInteger secret = ((ECPrivateKeyParameters) pair.getPrivate()).getD();
      try {
        KeyFactory keys = KeyFactory.getInstance("EC");
        return new KeyPair(
            keys.generatePublic(new ECPublicKeySpec(open, SPEC)),
            keys.generatePrivate(new ECPrivateKeySpec(secret, SPEC)));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("each Java has P-256", e);
      }
    }
  }
}
