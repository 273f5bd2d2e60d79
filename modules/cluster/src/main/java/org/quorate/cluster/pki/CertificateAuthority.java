package org.quorate.cluster.pki;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;

/**
 * A cluster's certificate authority (CA), which signs its nodes' certificates. It does no file I/O.
 */
public record CertificateAuthority(X509Certificate certificate, PrivateKey key) {
  private static final Duration AUTHORITY_LIFE = Duration.ofDays(3650);

  /** Browsers refuse server certificates that live longer than 825 days. */
  private static final Duration NODE_LIFE = Duration.ofDays(730);

  /** A peer's clock may be behind ours. */
  static final Duration BACKDATED = Duration.ofDays(1);

  private static final String ORGANIZATION = "PVE Cluster Manager CA";

  private static final String SIGNATURE = "SHA256withRSA";

  /** Creates the CA of a new cluster. */
  public static CertificateAuthority create(
      String id, KeyPair keys, BigInteger serial, Instant now) {
    X500Name name =
        new X500NameBuilder(BCStyle.INSTANCE)
            .addRDN(BCStyle.CN, "Quorate Virtual Environment")
            .addRDN(BCStyle.OU, id)
            .addRDN(BCStyle.O, ORGANIZATION)
            .build();
    try {
      JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
      JcaX509v3CertificateBuilder builder =
          builder(name, serial, now, AUTHORITY_LIFE, name, keys.getPublic());
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          extensions.createSubjectKeyIdentifier(keys.getPublic()));
      return new CertificateAuthority(sign(builder, keys.getPrivate()), keys.getPrivate());
    } catch (GeneralSecurityException | CertIOException e) {
      throw failed(e);
    }
  }

  /**
   * Issues a node's certificate, valid for server and client authentication.
   *
   * @param addresses the node's own, as text; the name, localhost and loopback are always included
   */
  public X509Certificate issue(
      NodeName node, PublicKey key, List<String> addresses, BigInteger serial, Instant now) {
    X500Name issuer = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    X500Name subject =
        new X500NameBuilder(BCStyle.INSTANCE)
            .addRDN(BCStyle.O, "PVE Cluster Node")
            .addRDN(BCStyle.CN, node.value())
            .build();
    try {
      JcaX509v3CertificateBuilder builder = builder(issuer, serial, now, NODE_LIFE, subject, key);
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(
          Extension.keyUsage,
          true,
          new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate));
      builder.addExtension(Extension.subjectAlternativeName, false, names(node, addresses));
      return sign(builder, key(this));
    } catch (GeneralSecurityException | CertIOException e) {
      throw failed(e);
    }
  }

  /**
   * The ID for the CA that replaces this one: the first CA's ID, and the number of renewals. A
   * removed node can thus tell its cluster from another one.
   */
  static String nextId(X509Certificate authority) {
    Lineage present = Lineage.of(authority.getSubjectX500Principal());
    return (present.first().isEmpty() ? UUID.randomUUID().toString() : present.first())
        + "."
        + (present.renewals() + 1);
  }

  /** Whether the second file of CA certificates is the first one, or comes from its renewals. */
  public static boolean continues(String earlier, String later) {
    try {
      return earlier.equals(later)
          || Pem.certificates(earlier, "the earlier CA").stream()
              .anyMatch(old ->
                  Pem.certificates(later, "the later CA").stream()
                      .anyMatch(now -> now.equals(old) || isFromSuccessor(now, old)));
    } catch (InvalidInput damaged) {
      return false;
    }
  }

  /** Whether a certificate claims to be from a CA that has replaced this one. */
  static boolean isFromSuccessor(X509Certificate certificate, X509Certificate authority) {
    Lineage own = Lineage.of(authority.getSubjectX500Principal());
    Lineage other = Lineage.of(certificate.getIssuerX500Principal());
    return own.first().equals(other.first()) && other.renewals() > own.renewals();
  }

  /**
   * @param first empty for a CA that no cluster generated
   */
  private record Lineage(String first, int renewals) {
    private static final Pattern ID =
        Pattern.compile("OU=([0-9a-f-]{36})(?:\\.([0-9]{1,6}))?(?:,|$)");

    static Lineage of(X500Principal name) {
      Matcher id = ID.matcher(name.getName());
      return id.find()
          ? new Lineage(id.group(1), id.group(2) == null ? 0 : Integer.parseInt(id.group(2)))
          : new Lineage("", 0);
    }
  }

  /** Whether a cluster generated this CA; otherwise an administrator supplied it. */
  static boolean isMade(X509Certificate authority) {
    return authority.getSubjectX500Principal().getName().contains("O=" + ORGANIZATION);
  }

  private static PrivateKey key(CertificateAuthority authority) {
    return authority.key;
  }

  private static GeneralNames names(NodeName node, List<String> addresses) {
    Set<ASN1Encodable> names = new LinkedHashSet<>();
    names.add(new GeneralName(GeneralName.dNSName, node.value()));
    names.add(new GeneralName(GeneralName.dNSName, "localhost"));
    names.add(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
    names.add(new GeneralName(GeneralName.iPAddress, "::1"));
    for (String address : addresses) {
      names.add(new GeneralName(GeneralName.iPAddress, address));
    }
    return GeneralNames.getInstance(
        new org.bouncycastle.asn1.DERSequence(names.toArray(ASN1Encodable[]::new)));
  }

  private static JcaX509v3CertificateBuilder builder(
      X500Name issuer,
      BigInteger serial,
      Instant now,
      Duration life,
      X500Name subject,
      PublicKey key) {
    return new JcaX509v3CertificateBuilder(
        issuer, serial, Date.from(now.minus(BACKDATED)), Date.from(now.plus(life)), subject, key);
  }

  private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key)
      throws GeneralSecurityException {
    try {
      X509CertificateHolder holder =
          builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key));
      return new JcaX509CertificateConverter().getCertificate(holder);
    } catch (OperatorCreationException e) {
      throw failed(e);
    }
  }

  private static IllegalStateException failed(Exception e) {
    return new IllegalStateException("cannot create the certificate: " + ErrorText.describe(e), e);
  }

  /** Without the private key. */
  @Override
  public String toString() {
    return "CA " + certificate.getSubjectX500Principal();
  }
}
