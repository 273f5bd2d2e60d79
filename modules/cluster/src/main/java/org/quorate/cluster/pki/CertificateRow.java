package org.quorate.cluster.pki;

import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;

/** A certificate as the API reports it, in OpenSSL's notation. */
final class CertificateRow {
  private CertificateRow() {}

  static Map<String, Object> of(String filename, X509Certificate certificate) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("filename", filename);
    row.put("fingerprint", Fingerprint.of(certificate).value());
    row.put("subject", name(certificate.getSubjectX500Principal()));
    row.put("issuer", name(certificate.getIssuerX500Principal()));
    row.put("notbefore", certificate.getNotBefore().toInstant().getEpochSecond());
    row.put("notafter", certificate.getNotAfter().toInstant().getEpochSecond());
    row.put("san", names(certificate));
    PublicKey key = certificate.getPublicKey();
    switch (key) {
      case RSAPublicKey rsa -> {
        row.put("public-key-type", "rsaEncryption");
        row.put("public-key-bits", rsa.getModulus().bitLength());
      }
      case ECPublicKey ec -> {
        row.put("public-key-type", "id-ecPublicKey");
        row.put("public-key-bits", ec.getParams().getCurve().getField().getFieldSize());
      }
      default -> row.put("public-key-type", key.getAlgorithm());
    }
    row.put("pem", Pem.write(certificate));
    return row;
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
