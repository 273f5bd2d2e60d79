package org.quorate.cluster.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.linux.tls.TicketKeys;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/**
 * The key files under /etc/pve. A standalone node creates all of them; a joining node uses the
 * cluster's and only gets a new certificate from the cluster CA.
 */
public final class ClusterKeys {
  /** A certificate is renewed this long before it expires. */
  private static final Duration RENEW_BEFORE = Duration.ofDays(14);

  private static final int SERIAL_BITS = 64;

  private final Path etcPve;
  private final CertificateAuthorityFiles authority;
  private final IntFunction<KeyPair> newKeys;
  private final SecureRandom random = new SecureRandom();

  /** Works on the files below {@code etcPve}, normally /etc/pve. */
  public ClusterKeys(Path etcPve) {
    this(etcPve, KeyPairs::rsa);
  }

  /**
   * @param newKeys generates a key pair of that many bits
   */
  ClusterKeys(Path etcPve, IntFunction<KeyPair> newKeys) {
    this.etcPve = etcPve;
    this.newKeys = newKeys;
    this.authority = new CertificateAuthorityFiles(etcPve);
  }

  public Path caCertificate() {
    return authority.certificate();
  }

  public Path certificate(NodeName node) {
    return nodeDirectory(node).resolve("pve-ssl.pem");
  }

  public Path key(NodeName node) {
    return nodeDirectory(node).resolve("pve-ssl.key");
  }

  /**
   * Creates missing keys, and renews the node's certificate if it is from another CA, lacks one of
   * its addresses, expires soon, or is not valid yet.
   *
   * @return the written files, for the log; empty if nothing was missing
   * @throws IOException if /etc/pve cannot be written: no quorum, or not mounted
   */
  public List<Path> ensure(NodeName node, Collection<String> addresses, Instant now)
      throws IOException {
    return ensure(node, addresses, new ClusterClock(() -> now, List::of));
  }

  /** As above, but a certificate's dates count only if the nodes agree on the time. */
  List<Path> ensure(NodeName node, Collection<String> addresses, ClusterClock clock)
      throws IOException {
    Optional<Instant> agreed = clock.agreed();
    Instant now = agreed.orElseGet(clock::own);
    List<Path> written = new ArrayList<>();
    Files.createDirectories(etcPve.resolve("priv"));
    Files.createDirectories(nodeDirectory(node));
    createIfMissing(
        authority::exist,
        KeyPairs.AUTHORITY_BITS,
        keys -> authority.create(newAuthority(keys, now), written));
    createIfMissing(
        () -> Files.exists(publicAuthKey()) && Files.exists(privateAuthKey()),
        KeyPairs.NODE_BITS,
        keys -> writeTicketKeys(keys, written));
    createIfMissing(
        () -> Files.exists(csrfKey()), KeyPairs.NODE_BITS, keys -> writeCsrfKey(keys, written));
    if (!isGood(node, addresses, agreed)) {
      issue(node, addresses, now, written);
    }
    return written;
  }

  /** The keys for tickets; the previous public key is still accepted. */
  public TicketKeys ticketKeys() throws IOException {
    List<PublicKey> checking = new ArrayList<>();
    checking.add(Pem.publicKey(read(publicAuthKey()), publicAuthKey().toString()));
    Path old = oldPublicAuthKey();
    if (Files.exists(old)) {
      checking.add(Pem.publicKey(read(old), old.toString()));
    }
    return new TicketKeys(
        Pem.privateKey(read(privateAuthKey()), privateAuthKey().toString()),
        List.copyOf(checking),
        csrfSecret());
  }

  /** The certificate, as a new node shows its fingerprint or a peer pins it. */
  public X509Certificate readCertificate(NodeName node) throws IOException {
    return Pem.certificate(read(certificate(node)), certificate(node).toString());
  }

  /** The certificate that the node presents on port 8006: the custom one, else the cluster's. */
  public X509Certificate readShownCertificate(NodeName node) throws IOException {
    Optional<CustomCertificate> own = customCertificate(node);
    return own.isPresent() ? own.get().chain().getFirst() : readCertificate(node);
  }

  /** Whether the node has a key that its administrator supplied, which no renewal replaces. */
  public boolean hasCustomKey(NodeName node) {
    return Files.exists(customCertificateFiles(node).getLast());
  }

  Optional<CustomCertificate> customCertificate(NodeName node) {
    return CustomCertificate.read(nodeDirectory(node));
  }

  List<Path> customCertificateFiles(NodeName node) {
    return CustomCertificate.files(nodeDirectory(node));
  }

  /**
   * Issues a new certificate for the node unconditionally.
   *
   * @return the written files
   */
  public List<Path> replace(NodeName node, Collection<String> addresses, Instant now)
      throws IOException {
    List<Path> written = new ArrayList<>(ensure(node, addresses, now));
    if (!written.contains(certificate(node))) {
      issue(node, addresses, now, written);
    }
    return written;
  }

  /** The certificate of the signing CA; during a renewal, others are trusted too. */
  public X509Certificate readCaCertificate() throws IOException {
    return authority.signing();
  }

  /** The CAs that are trusted for this cluster's node certificates. */
  List<X509Certificate> trustedCas() throws IOException {
    return authority.trusted();
  }

  /**
   * Whether the CA expires soon; a CA that an administrator supplied is not renewed automatically.
   */
  public boolean isCaRenewalDue(Instant now) throws IOException {
    X509Certificate present = authority.signing();
    return CertificateAuthority.isMade(present)
        && CertificateAuthorityRenewal.isDue(present.getNotAfter().toInstant(), now);
  }

  /** Whether the cluster generated its CA by a clock that was ahead. */
  boolean isCaNotValidYet(Instant now) throws IOException {
    X509Certificate present = authority.signing();
    return CertificateAuthority.isMade(present) && present.getNotBefore().toInstant().isAfter(now);
  }

  /** The state of a CA renewal. */
  public CertificateAuthorityRenewal.Authorities authorities() throws IOException {
    return authority.state();
  }

  /** Creates a new CA for all nodes to trust besides the current one. */
  public void announceCa(Instant now) throws IOException {
    announceCa(now, false);
  }

  /**
   * @param keepPairings whether other clusters can still verify this one by the CA that they know
   */
  void announceCa(Instant now, boolean keepPairings) throws IOException {
    CertificateAuthority next =
        CertificateAuthority.create(
            CertificateAuthority.nextId(authority.signing()),
            newKeys.apply(KeyPairs.AUTHORITY_BITS),
            nextSerial(),
            now);
    authority.keepForPairings(keepPairings);
    authority.announce(next);
  }

  /** The CA by which other clusters verify this one. */
  public X509Certificate readPairingCertificate() throws IOException {
    Optional<CertificateAuthority> kept = authority.pairingAuthority();
    return kept.isPresent() ? kept.get().certificate() : readCaCertificate();
  }

  /** Whether other clusters verify this one by a CA whose key a removed node has. */
  public boolean hasExposedPairingCa() {
    return Files.exists(authority.pairing());
  }

  /**
   * A certificate for the same key and period from the CA that is kept for pairings, and that CA.
   */
  List<X509Certificate> pairingChain(NodeName node, X509Certificate own) throws IOException {
    Instant issued = own.getNotBefore().toInstant().plus(CertificateAuthority.BACKDATED);
    return authority
        .pairingAuthority()
        .map(kept ->
            List.of(
                kept.issue(node, own.getPublicKey(), List.of(), nextSerial(), issued),
                kept.certificate()))
        .orElse(List.of());
  }

  /** Makes the announced CA the signing one. */
  public void switchCa() throws IOException {
    authority.switchOver();
  }

  /**
   * Stops trusting the former CA. Anyone who had its key also had the ticket keys, so those are
   * replaced and users have to log in again.
   */
  public void retireCa() throws IOException {
    Files.deleteIfExists(oldPublicAuthKey());
    writeTicketKeys(newKeys.apply(KeyPairs.NODE_BITS), new ArrayList<>());
    writeCsrfKey(newKeys.apply(KeyPairs.NODE_BITS), new ArrayList<>());
    authority.retire();
  }

  private interface KeyWriter {
    void write(KeyPair keys) throws IOException;
  }

  /**
   * Checks again after generating the key, which can take minutes on a slow host: if the node has
   * joined a cluster meanwhile, /etc/pve is the cluster's, whose keys must not be replaced.
   */
  private void createIfMissing(BooleanSupplier exists, int bits, KeyWriter writer)
      throws IOException {
    if (!exists.getAsBoolean()) {
      KeyPair keys = newKeys.apply(bits);
      if (!exists.getAsBoolean()) {
        writer.write(keys);
      }
    }
  }

  private CertificateAuthority newAuthority(KeyPair keys, Instant now) {
    return CertificateAuthority.create(UUID.randomUUID().toString(), keys, nextSerial(), now);
  }

  private void writeTicketKeys(KeyPair keys, List<Path> written) throws IOException {
    SharedFile.secret(privateAuthKey(), Pem.write(keys.getPrivate()), written);
    SharedFile.open(publicAuthKey(), Pem.write(keys.getPublic()), written);
  }

  private void writeCsrfKey(KeyPair keys, List<Path> written) throws IOException {
    SharedFile.secret(csrfKey(), Pem.write(keys.getPrivate()), written);
  }

  private boolean isGood(NodeName node, Collection<String> addresses, Optional<Instant> now)
      throws IOException {
    if (!Files.exists(certificate(node)) || !Files.exists(key(node))) {
      return false;
    }
    try {
      X509Certificate certificate = readCertificate(node);
      certificate.verify(readCaCertificate().getPublicKey());
      return now.map(time -> isCurrent(certificate, time)).orElse(true)
          && CertificateNames.of(certificate).containsAll(addresses);
    } catch (GeneralSecurityException | InvalidInput foreign) {
      return false;
    }
  }

  private static boolean isCurrent(X509Certificate certificate, Instant now) {
    return !certificate.getNotBefore().toInstant().isAfter(now)
        && certificate.getNotAfter().toInstant().isAfter(now.plus(RENEW_BEFORE));
  }

  private void issue(NodeName node, Collection<String> addresses, Instant now, List<Path> written)
      throws IOException {
    KeyPair keys = newKeys.apply(KeyPairs.NODE_BITS);
    Files.createDirectories(nodeDirectory(node));
    BigInteger serial = nextSerial();
    X509Certificate issued =
        authority.authority().issue(node, keys.getPublic(), List.copyOf(addresses), serial, now);
    SharedFile.secret(key(node), Pem.write(keys.getPrivate()), written);
    SharedFile.open(certificate(node), Pem.write(issued), written);
    SharedFile.secret(
        etcPve.resolve("priv/pve-root-ca.srl"),
        serial.toString(16).toUpperCase(Locale.ROOT) + "\n",
        written);
  }

  /**
   * Random, so that two nodes that issue concurrently get different serials; the file records the
   * last.
   */
  private BigInteger nextSerial() {
    return new BigInteger(SERIAL_BITS, random).setBit(SERIAL_BITS - 1);
  }

  private SecretKey csrfSecret() throws IOException {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256")
              .digest(read(csrfKey()).getBytes(StandardCharsets.UTF_8));
      return new SecretKeySpec(Base64.getEncoder().encode(digest), TicketKeys.HMAC);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("SHA-256 is not available: " + ErrorText.describe(e), e);
    }
  }

  private Path nodeDirectory(NodeName node) {
    return etcPve.resolve("nodes").resolve(node.value());
  }

  private Path publicAuthKey() {
    return etcPve.resolve("authkey.pub");
  }

  /** Still accepted where Proxmox VE's daily rotation left it. */
  private Path oldPublicAuthKey() {
    return etcPve.resolve("authkey.pub.old");
  }

  private Path privateAuthKey() {
    return etcPve.resolve("priv/authkey.key");
  }

  private Path csrfKey() {
    return etcPve.resolve("pve-www.key");
  }

  private static String read(Path file) throws IOException {
    return ReadLimit.DEFAULT.readString(file);
  }
}
