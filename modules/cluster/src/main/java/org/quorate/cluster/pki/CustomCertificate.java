package org.quorate.cluster.pki;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A custom certificate for port 8006: {@code pveproxy-ssl.pem} and {@code pveproxy-ssl.key} in the
 * node's directory.
 *
 * @param chain the node's certificate first, then its issuers
 */
record CustomCertificate(PrivateKey key, List<X509Certificate> chain) {
  private static final Logger LOG = LoggerFactory.getLogger(CustomCertificate.class);

  CustomCertificate {
    chain = List.copyOf(chain);
  }

  /** Without the private key. */
  @Override
  public String toString() {
    return "certificate of " + chain.getFirst().getSubjectX500Principal();
  }

  /** The files, in the order in which they have to be checked. */
  static List<Path> files(Path nodeDirectory) {
    return List.of(
        nodeDirectory.resolve("pveproxy-ssl.pem"), nodeDirectory.resolve("pveproxy-ssl.key"));
  }

  /** Empty if there is none or it is unusable; the log gives the reason. */
  static Optional<CustomCertificate> read(Path nodeDirectory) {
    List<Path> files = files(nodeDirectory);
    if (!files.stream().allMatch(Files::exists)) {
      return Optional.empty();
    }
    try {
      return Optional.of(load(files));
    } catch (IOException | InvalidInput unusable) {
      LOG.warn(
          "cannot use the custom certificate, so port 8006 uses the one from the cluster CA: {}",
          ErrorText.describe(unusable));
      return Optional.empty();
    }
  }

  /** Reads the {@link #files}. */
  static CustomCertificate load(List<Path> files) throws IOException {
    return of(
        ReadLimit.DEFAULT.readString(files.getLast()),
        ReadLimit.DEFAULT.readString(files.getFirst()),
        files.getFirst().toString());
  }

  /**
   * Reads a key and its certificate.
   *
   * @param where the certificate's file, for the message
   * @throws InvalidInput when one is damaged, or they do not belong together
   */
  static CustomCertificate of(String key, String certificates, Object where) {
    CustomCertificate own =
        new CustomCertificate(
            Pem.privateKey(key, Message.of("certificate.key-of", "the key of {where}", where)),
            Pem.certificates(certificates, where));
    own.requireTogether(where);
    return own;
  }

  /** The two files may briefly mismatch while they are being replaced. */
  private void requireTogether(Object where) {
    if (!KeyPairs.fit(key, chain.getFirst().getPublicKey())) {
      throw new InvalidInput(
          Message.of(
              "certificate.key-mismatch",
              "the key of {where} does not match the certificate",
              where));
    }
  }
}
