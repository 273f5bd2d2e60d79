package org.quorate.cluster.qdevice;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import org.quorate.model.io.ReadLimit;

/**
 * The keys for the witness where every node finds them, {@code /etc/pve/priv/qdevice}: a node that
 * joins later, or was off, takes them from there.
 *
 * @param authority the witness' certificate authority
 * @param bundle certificate and key of the nodes
 */
public record SharedQDeviceKeys(byte[] authority, byte[] bundle) {
  private static final String AUTHORITY = "qnetd-cacert.crt";
  private static final String BUNDLE = "qdevice-net-node.p12";

  static Optional<SharedQDeviceKeys> read(Path directory) throws IOException {
    Path authority = directory.resolve(AUTHORITY);
    Path bundle = directory.resolve(BUNDLE);
    return Files.exists(authority) && Files.exists(bundle)
        ? Optional.of(
            new SharedQDeviceKeys(
                ReadLimit.DEFAULT.readBytes(authority), ReadLimit.DEFAULT.readBytes(bundle)))
        : Optional.empty();
  }

  void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    Files.write(directory.resolve(AUTHORITY), authority);
    Files.write(directory.resolve(BUNDLE), bundle);
  }

  static void remove(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve("resting"));
    Files.deleteIfExists(directory.resolve(BUNDLE));
    Files.deleteIfExists(directory.resolve(AUTHORITY));
    Files.deleteIfExists(directory);
  }

  /** Tells whether a node has taken these. */
  String fingerprint() {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(authority);
      return HexFormat.of().formatHex(digest.digest(bundle));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
