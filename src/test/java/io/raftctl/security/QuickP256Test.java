package io.raftctl.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.InvalidAlgorithmParameterException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compares the provider with that of the JDK.
class QuickP256Test {
  private static final String ECDSA = "SHA256withECDSA";
  private static final Provider OWN = new QuickP256();
  private static final Provider JDK = Security.getProvider("SunEC");

  private static KeyPair keys(Provider provider, AlgorithmParameterSpec curve) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", provider);
    generator.initialize(curve);
    return generator.generateKeyPair();
  }

  private static boolean verifies(Provider provider, KeyPair keys, byte text, byte[] signed)
      throws Exception {
    Signature check = Signature.getInstance(ECDSA, provider);
    check.initVerify(keys.getPublic());
    check.update(text);
    return check.verify(signed);
  }

  @Test
  void eachProviderAcceptsOnlyTheRightSignaturesOfTheOther() throws Exception {
    KeyPair other = keys(JDK, new ECGenParameterSpec("secp256r1"));
    KeyPair own = keys(OWN, ((ECKey) other.getPublic()).getParams());
    for (List<Provider> sides : List.of(List.of(OWN, JDK), List.of(JDK, OWN))) {
      Signature signer = Signature.getInstance(ECDSA, sides.getFirst());
      signer.initSign(own.getPrivate());
      signer.update((byte) 1);
      byte[] signed = signer.sign();

      assertThat(verifies(sides.getLast(), own, (byte) 1, signed)).isTrue();
      assertThat(verifies(sides.getLast(), own, (byte) 2, signed)).isFalse();
      assertThat(verifies(sides.getLast(), other, (byte) 1, signed)).isFalse();
    }
    byte[] zeros = {0x30, 6, 2, 1, 0, 2, 1, 0};
    assertThat(verifies(OWN, own, (byte) 1, zeros)).isFalse();
  }

  @Test
  void otherCurvesAreLeftToTheJdk() throws Exception {
    KeyPair larger = keys(JDK, new ECGenParameterSpec("secp384r1"));

    assertThat(OWN.getService("Signature", ECDSA).supportsParameter(larger.getPublic())).isFalse();
    assertThatThrownBy(() -> keys(OWN, ((ECKey) larger.getPublic()).getParams()))
        .isInstanceOf(InvalidAlgorithmParameterException.class);
  }
}
