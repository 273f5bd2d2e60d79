package org.quorate.cluster.pki;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;

/** Keys and certificates as PEM text, in the forms OpenSSL writes (PKCS#1 and PKCS#8 keys). */
public final class Pem {
  private Pem() {}

  /**
   * Writes a certificate or a key; RSA private keys as {@code RSA PRIVATE KEY}, others as PKCS#8.
   */
  public static String write(Object object) {
    StringWriter out = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(out)) {
      // The traditional form of an EC key would lack its curve.
      writer.writeObject(
          object instanceof PrivateKey key && !(key instanceof RSAKey)
              ? new JcaPKCS8Generator(key, null)
              : object);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toString();
  }

  /**
   * The first private key in the text.
   *
   * @param where the file, or a {@link Message} that names the source
   * @throws InvalidInput when there is none
   */
  public static PrivateKey privateKey(String text, Object where) {
    for (Object object : objects(text, where)) {
      try {
        if (object instanceof PEMKeyPair pair) {
          return new JcaPEMKeyConverter().getKeyPair(pair).getPrivate();
        }
        if (object instanceof PrivateKeyInfo info) {
          return new JcaPEMKeyConverter().getPrivateKey(info);
        }
      } catch (IOException malformed) {
        throw unreadable(where, malformed);
      }
    }
    throw new InvalidInput(
        Message.of("certificate.no-private-key", "{where} contains no private key", where));
  }

  /** The first public key in the text. */
  public static PublicKey publicKey(String text, Object where) {
    for (Object object : objects(text, where)) {
      try {
        if (object instanceof SubjectPublicKeyInfo info) {
          return new JcaPEMKeyConverter().getPublicKey(info);
        }
      } catch (IOException malformed) {
        throw unreadable(where, malformed);
      }
    }
    throw new InvalidInput(
        Message.of("certificate.no-public-key", "{where} contains no public key", where));
  }

  /** The first certificate in the text. */
  public static X509Certificate certificate(String text, Object where) {
    return certificates(text, where).getFirst();
  }

  /**
   * All certificates in the text.
   *
   * @throws InvalidInput when there is none
   */
  public static List<X509Certificate> certificates(String text, Object where) {
    List<X509Certificate> out = new ArrayList<>();
    for (Object object : objects(text, where)) {
      try {
        if (object instanceof X509CertificateHolder holder) {
          out.add(new JcaX509CertificateConverter().getCertificate(holder));
        }
      } catch (CertificateException malformed) {
        throw unreadable(where, malformed);
      }
    }
    if (out.isEmpty()) {
      throw new InvalidInput(
          Message.of("certificate.none", "{where} contains no certificate", where));
    }
    return out;
  }

  private static List<Object> objects(String text, Object where) {
    List<Object> out = new ArrayList<>();
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
        out.add(next);
      }
    } catch (IOException | RuntimeException malformed) {
      // The parser rejects damaged content with many kinds of runtime exceptions.
      throw unreadable(where, malformed);
    }
    return out;
  }

  private static InvalidInput unreadable(Object where, Exception cause) {
    InvalidInput refusal =
        new InvalidInput(
            Message.of(
                "certificate.corrupt",
                "{where} is corrupt: {cause}",
                where,
                ErrorText.message(cause)));
    refusal.initCause(cause);
    return refusal;
  }
}
