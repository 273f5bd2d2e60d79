package org.quorate.cluster.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.time.Instant;
import java.util.Objects;
import org.quorate.cluster.pki.NodeCertificates;
import org.quorate.cluster.pki.Pem;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Batch;
import org.quorate.tree.TextDigest;

/**
 * An issued certificate with its key, kept on the local disk until both are in /etc/pve. The
 * installation can be repeated from any point, after a crash or a loss of quorum.
 */
final class PendingCertificate {
  /**
   * @param replaces the digest of the certificate file when the order began
   */
  private record Stored(String key, String chain, String replaces) {
    Stored {
      Objects.requireNonNull(replaces);
      NodeCertificates.requirePair(key, chain);
    }

    @Override
    public String toString() {
      return "pending certificate";
    }
  }

  private final AcmeNode node;
  private final NodeCertificates certificates;
  private final Path file;

  PendingCertificate(AcmeNode node, NodeCertificates certificates, Path file) {
    this.node = node;
    this.certificates = certificates;
    this.file = file;
  }

  boolean exists() {
    return Files.exists(file);
  }

  /**
   * @param replaced the text of the only certificate file that it may replace
   */
  void save(PrivateKey key, String chain, String replaced) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    DurableFile.write(
        file,
        StoredJson.text(new Stored(Pem.write(key), chain, TextDigest.of(replaced))).getBytes(UTF_8),
        PosixFilePermissions.fromString("rw-------"));
  }

  /**
   * Installs it. After an IOException it is still pending.
   *
   * @throws Refused if it had to be discarded
   */
  ManagedCertificate install(Instant now) throws IOException {
    byte[] content = ReadLimit.DEFAULT.readBytes(file);
    Stored stored;
    ManagedCertificate issued;
    try {
      stored = StoredJson.read(new String(content, UTF_8), Stored.class);
      issued = ManagedCertificate.parse(stored.chain()).orElseThrow();
    } catch (RuntimeException mayQuoteTheKey) {
      throw discard(
          Message.of(
              "acme.pending-damaged",
              "the issued certificate in {file} was damaged: order it again",
              file.toString()));
    }
    certificates.exclusively(() -> {
      String present = node.certificateText();
      if (!present.equals(stored.chain()) && !TextDigest.of(present).equals(stored.replaces())) {
        throw discard(
            Message.of(
                "acme.superseded",
                "the issued certificate was discarded, because the node's certificate was"
                    + " replaced or removed during the order"));
      }
      node.tree()
          .apply(
              new Batch()
                  .replace(node.path("pveproxy-ssl.key"), stored.key())
                  .replace(node.certificatePath(), stored.chain())
                  .replace(
                      node.attemptPath(),
                      StoredJson.text(
                          new RenewalAttempt(
                              issued.fingerprint(), now.getEpochSecond(), 0, null))));
      Files.delete(file);
    });
    return issued;
  }

  private Refused discard(Message why) throws IOException {
    Files.delete(file);
    return new Refused(why);
  }
}
