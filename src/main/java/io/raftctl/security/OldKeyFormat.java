package io.raftctl.security;

import java.io.IOException;
import java.nio.file.Path;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/// Keys in the formats that older tools write. The JDK reads only PKCS #8.
final class OldKeyFormat {
  private OldKeyFormat() {}

  /// @param type `EC PRIVATE KEY` or `RSA PRIVATE KEY`
  static byte[] toPkcs8(String type, byte[] key, Path file) throws IOException {
    try {
      ASN1Sequence content = ASN1Sequence.getInstance(key);
      if (type.startsWith("EC")) {
        ECPrivateKey ec = ECPrivateKey.getInstance(content);
        AlgorithmIdentifier curve =
            new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, ec.getParametersObject());
        return new PrivateKeyInfo(curve, ec).getEncoded();
      }
      AlgorithmIdentifier rsa =
          new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
      return new PrivateKeyInfo(rsa, RSAPrivateKey.getInstance(content)).getEncoded();
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " has a corrupt private key: " + e.getMessage(), e);
    }
  }
}
