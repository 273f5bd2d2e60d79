package org.quorate.cluster.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.quorate.model.NodeName;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.batch.ReplicatedWrite;

/**
 * A key of the cluster that a removed or replaced host still has. A file in /etc/pve says so until
 * it is replaced; no restore changes that file.
 */
public enum ExposedKey {
  /** Replaced first, because the CA's new key is replicated through Corosync. */
  COROSYNC("priv/quorate-exposed-corosync-key"),

  /** With the nodes' keys and those of tickets. */
  AUTHORITY("priv/quorate-exposed-ca-key");

  private final String path;

  ExposedKey(String path) {
    this.path = path;
  }

  /** Records the removal of a node, or the replacement of its host. */
  public static void markAll(Path etcPve, NodeName removed) throws IOException {
    Files.createDirectories(etcPve.resolve("priv"));
    for (ExposedKey key : values()) {
      ReplicatedWrite.replace(
          etcPve.resolve(key.path),
          (removed + " " + UUID.randomUUID() + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** A text that is unique to the last removal; empty if the key was replaced since. */
  public Optional<String> removal(Path etcPve) throws IOException {
    try {
      return Optional.of(ReadLimit.DEFAULT.readString(etcPve.resolve(path)));
    } catch (NoSuchFileException replaced) {
      return Optional.empty();
    }
  }

  /** Records that the key was replaced after this removal. A later removal exposes the new one. */
  public void replacedAfter(Path etcPve, Optional<String> removal) throws IOException {
    if (removal.isPresent() && removal.equals(removal(etcPve))) {
      Files.deleteIfExists(etcPve.resolve(path));
    }
  }
}
