package org.quorate.cluster.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ReadLimit;

/**
 * The cluster CA's files below /etc/pve. During a renewal {@code pve-root-ca.pem} holds the old and
 * the new CA; {@code priv/pve-root-ca.key} alone determines which one signs, so one rename switches
 * it. Certificates that an administrator added to that file for browsers are not trusted for nodes.
 */
final class CertificateAuthorityFiles {
  private final Path etcPve;

  CertificateAuthorityFiles(Path etcPve) {
    this.etcPve = etcPve;
  }

  Path certificate() {
    return etcPve.resolve("pve-root-ca.pem");
  }

  private Path key() {
    return etcPve.resolve("priv/pve-root-ca.key");
  }

  /** The key of the next CA, which all nodes must trust before it signs. */
  private Path nextKey() {
    return etcPve.resolve("priv/quorate-next-ca.key");
  }

  /** The certificate of the former CA, which is trusted until no node needs it. */
  private Path former() {
    return etcPve.resolve("priv/quorate-former-ca.pem");
  }

  /** The key and certificate of the CA that paired clusters have pinned, if that was replaced. */
  Path pairing() {
    return etcPve.resolve("priv/quorate-pairing-ca.key");
  }

  Optional<CertificateAuthority> pairingAuthority() throws IOException {
    if (!Files.exists(pairing())) {
      return Optional.empty();
    }
    String[] texts = ReadLimit.DEFAULT.readString(pairing()).split("\n\n", 2);
    return Optional.of(
        new CertificateAuthority(
            Pem.certificate(texts[texts.length - 1], pairing().toString()),
            Pem.privateKey(texts[0], pairing().toString())));
  }

  /** Keeps the CA that paired clusters know, or drops it. The nodes reload with the next CA. */
  void keepForPairings(boolean keep) throws IOException {
    if (!keep) {
      Files.deleteIfExists(pairing());
    } else if (!Files.exists(pairing())) {
      CertificateAuthority present = authority();
      SharedFile.secret(
          pairing(),
          Pem.write(present.key()).strip() + "\n\n" + Pem.write(present.certificate()),
          new ArrayList<>());
    }
  }

  boolean exist() {
    return Files.exists(certificate()) && Files.exists(key());
  }

  private List<X509Certificate> all() throws IOException {
    return Pem.certificates(ReadLimit.DEFAULT.readString(certificate()), certificate().toString());
  }

  /** The CA certificate that signs new certificates. */
  X509Certificate signing() throws IOException {
    return signing(all());
  }

  private X509Certificate signing(List<X509Certificate> all) throws IOException {
    return all.size() == 1 ? all.getFirst() : owner(all, key()).orElse(all.getFirst());
  }

  /** The signing CA with its key. */
  CertificateAuthority authority() throws IOException {
    return new CertificateAuthority(signing(), read(key()));
  }

  /** The CAs that are trusted for node certificates. */
  List<X509Certificate> trusted() throws IOException {
    List<X509Certificate> all = all();
    return Stream.of(Optional.of(signing(all)), next(all), old(all))
        .flatMap(Optional::stream)
        .distinct()
        .toList();
  }

  CertificateAuthorityRenewal.Authorities state() throws IOException {
    List<X509Certificate> all = all();
    X509Certificate signing = signing(all);
    return new CertificateAuthorityRenewal.Authorities(
        Fingerprint.of(signing),
        next(all).map(Fingerprint::of),
        old(all).filter(one -> !one.equals(signing)).map(Fingerprint::of));
  }

  private Optional<X509Certificate> next(List<X509Certificate> all) throws IOException {
    return Files.exists(nextKey()) ? owner(all, nextKey()) : Optional.empty();
  }

  private Optional<X509Certificate> old(List<X509Certificate> all) throws IOException {
    if (!Files.exists(former())) {
      return Optional.empty();
    }
    X509Certificate old =
        Pem.certificate(ReadLimit.DEFAULT.readString(former()), former().toString());
    return all.stream().filter(old::equals).findFirst();
  }

  private static Optional<X509Certificate> owner(List<X509Certificate> certificates, Path key)
      throws IOException {
    PrivateKey secret = read(key);
    return certificates.stream()
        .filter(certificate -> KeyPairs.fit(secret, certificate.getPublicKey()))
        .findFirst();
  }

  private static PrivateKey read(Path key) throws IOException {
    return Pem.privateKey(ReadLimit.DEFAULT.readString(key), key.toString());
  }

  /** Creates the cluster's first CA. */
  void create(CertificateAuthority made, List<Path> written) throws IOException {
    SharedFile.secret(key(), Pem.write(made.key()), written);
    SharedFile.open(certificate(), Pem.write(made.certificate()), written);
  }

  /**
   * Adds the next CA to the trusted ones; the nodes reload when the last of these files changes.
   */
  void announce(CertificateAuthority made) throws IOException {
    List<X509Certificate> all = new ArrayList<>(all());
    SharedFile.secret(former(), Pem.write(signing(all)), new ArrayList<>());
    SharedFile.secret(nextKey(), Pem.write(made.key()), new ArrayList<>());
    all.add(made.certificate());
    write(all);
  }

  /** Makes the next CA the signing one. */
  void switchOver() throws IOException {
    Files.move(
        nextKey(), key(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** Removes the former CA from the trusted ones. */
  void retire() throws IOException {
    List<X509Certificate> all = new ArrayList<>(all());
    X509Certificate old =
        old(all)
            .orElseThrow(() ->
                new InvalidInput(
                    Message.of("certificate.no-renewal", "no CA renewal is in progress")));
    all.remove(old);
    write(all);
    Files.deleteIfExists(former());
  }

  private void write(List<X509Certificate> all) throws IOException {
    StringBuilder text = new StringBuilder();
    all.forEach(one -> text.append(Pem.write(one)));
    SharedFile.open(certificate(), text.toString(), new ArrayList<>());
  }
}
