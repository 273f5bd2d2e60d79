package org.quorate.cluster.acme;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.cluster.acme.config.ConfigId;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.cluster.pki.Pem;
import org.quorate.model.InvalidInput;

/**
 * A certificate that Quorate has ordered. The first line of its file says so (RFC 7468 allows such
 * text), so the mark is written, restored and replaced together with the certificate.
 */
public record ManagedCertificate(String account, X509Certificate certificate) {
  private static final String MARK = "# Renewed by Quorate: ACME account %s, fingerprint %s\n";
  private static final Pattern MARKED =
      Pattern.compile(MARK.formatted("(" + ConfigId.PATTERN + ")", "(\\S+)"));

  static String text(String account, List<X509Certificate> chain) {
    return MARK.formatted(account, Fingerprint.of(chain.getFirst()).value())
        + chain.stream().map(Pem::write).collect(Collectors.joining());
  }

  /** Empty for any other file, also if another certificate was pasted below the mark. */
  static Optional<ManagedCertificate> parse(String text) {
    Matcher mark = MARKED.matcher(text);
    try {
      return mark.lookingAt()
          ? Optional.of(
                  new ManagedCertificate(mark.group(1), Pem.certificate(text, "pveproxy-ssl.pem")))
              .filter(found -> found.fingerprint().equals(mark.group(2)))
          : Optional.empty();
    } catch (InvalidInput damaged) {
      return Optional.empty();
    }
  }

  public String fingerprint() {
    return Fingerprint.of(certificate).value();
  }

  public RenewalSchedule schedule() {
    return new RenewalSchedule(
        certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }
}
