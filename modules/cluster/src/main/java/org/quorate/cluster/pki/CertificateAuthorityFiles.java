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
import org.quorate.model.io.ReadLimit;

/**
 * The cluster's authority below /etc/pve. While it is renewed, {@code pve-root-ca.pem} holds the
 * old and the new one; which of them signs is told by {@code priv/pve-root-ca.key} alone, so that
 * one rename changes it. What an administrator added to that file for browsers vouches for no node.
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

  /** The key of the one that everybody is to trust before it signs. */
  private Path nextKey() {
    return etcPve.resolve("priv/quorate-next-ca.key");
  }

  /** The certificate of the one that is renewed: it is trusted until no node needs it. */
  private Path former() {
    return etcPve.resolve("priv/quorate-former-ca.pem");
  }

  boolean exist() {
    return Files.exists(certificate()) && Files.exists(key());
  }

  private List<X509Certificate> all() throws IOException {
    return Pem.certificates(ReadLimit.DEFAULT.readString(certificate()), certificate().toString());
  }

  /** Who signs new ones. */
  X509Certificate signing() throws IOException {
    return signing(all());
  }

  private X509Certificate signing(List<X509Certificate> all) throws IOException {
    return all.size() == 1 ? all.getFirst() : owner(all, key()).orElse(all.getFirst());
  }

  /** With its key. */
  CertificateAuthority authority() throws IOException {
    return new CertificateAuthority(signing(), read(key()));
  }

  /** By whom the certificates of nodes may be signed. */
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

  /** The cluster's first. */
  void create(CertificateAuthority made, List<Path> written) throws IOException {
    SharedFile.secret(key(), Pem.write(made.key()), written);
    SharedFile.open(certificate(), Pem.write(made.certificate()), written);
  }

  /**
   * Both are trusted from now on; the nodes read them again when the last of these files changes.
   */
  void announce(CertificateAuthority made) throws IOException {
    List<X509Certificate> all = new ArrayList<>(all());
    SharedFile.secret(former(), Pem.write(signing(all)), new ArrayList<>());
    SharedFile.secret(nextKey(), Pem.write(made.key()), new ArrayList<>());
    all.add(made.certificate());
    write(all);
  }

  /** The next one signs from now on. */
  void switchOver() throws IOException {
    Files.move(
        nextKey(), key(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** The former one is trusted no longer. */
  void retire() throws IOException {
    List<X509Certificate> all = new ArrayList<>(all());
    X509Certificate old =
        old(all).orElseThrow(() -> new InvalidInput("no authority is being renewed"));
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
