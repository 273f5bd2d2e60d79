package org.quorate.cluster.pki;

import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.jspecify.annotations.Nullable;

/** A certificate as the API reports it, in OpenSSL's notation. */
public record CertificateRow(
    String filename,
    String fingerprint,
    String subject,
    String issuer,
    long notbefore,
    long notafter,
    List<String> san,
    String publicKeyType,
    @Nullable Integer publicKeyBits,
    String pem) {

  static CertificateRow of(String filename, X509Certificate certificate) {
    PublicKey key = certificate.getPublicKey();
    String type = key.getAlgorithm();
    Integer bits = null;
    if (key instanceof RSAPublicKey rsa) {
      type = "rsaEncryption";
      bits = rsa.getModulus().bitLength();
    } else if (key instanceof ECPublicKey ec) {
      type = "id-ecPublicKey";
      bits = ec.getParams().getCurve().getField().getFieldSize();
    }
    return new CertificateRow(
        filename,
        Fingerprint.of(certificate).value(),
        name(certificate.getSubjectX500Principal()),
        name(certificate.getIssuerX500Principal()),
        certificate.getNotBefore().toInstant().getEpochSecond(),
        certificate.getNotAfter().toInstant().getEpochSecond(),
        names(certificate),
        type,
        bits,
        Pem.write(certificate));
  }

  private static List<String> names(X509Certificate certificate) {
    try {
      return CertificateNames.of(certificate).stream().sorted().toList();
    } catch (CertificateParsingException unreadable) {
      return List.of();
    }
  }

  /** {@code /O=Example/CN=node1}. */
  private static String name(X500Principal principal) {
    StringBuilder out = new StringBuilder();
    for (RDN part : X500Name.getInstance(principal.getEncoded()).getRDNs()) {
      for (AttributeTypeAndValue one : part.getTypesAndValues()) {
        String type = BCStyle.INSTANCE.oidToDisplayName(one.getType());
        out.append('/')
            .append(type == null ? one.getType().getId() : type)
            .append('=')
            .append(IETFUtils.valueToString(one.getValue()));
      }
    }
    return out.toString();
  }
}
