package org.quorate.cluster.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.quorate.cluster.join.OneTimeSecret;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.batch.ReplicatedWrite;

/**
 * Nodes that were admitted but have not joined yet. Each is recognized by its own secret, whose
 * hash is stored in {@code /etc/pve/priv/quorate-joining}. It has no vote until it has joined, so
 * that quorum is unaffected if it never does.
 */
public final class PendingJoins {
  private final Path directory;

  public PendingJoins(Path etcPve) {
    this.directory = etcPve.resolve("priv/quorate-joining");
  }

  void expect(NodeName node, Secret secret) throws IOException {
    Files.createDirectories(directory);
    ReplicatedWrite.replace(
        file(node), (OneTimeSecret.hash(secret.reveal()) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Whether this is the node that was admitted under the name. */
  boolean isExpected(NodeName node, Secret secret) throws IOException {
    try {
      return ReadLimit.DEFAULT
          .readString(file(node))
          .strip()
          .equals(OneTimeSecret.hash(secret.reveal()));
    } catch (NoSuchFileException none) {
      return false;
    }
  }

  /** Whether the node was admitted, and has not completed its join. */
  public boolean isJoining(NodeName node) {
    return Files.exists(file(node));
  }

  /** Removes the entry of a node that has joined or given up. */
  void forget(NodeName node) throws IOException {
    Files.deleteIfExists(file(node));
  }

  private Path file(NodeName node) {
    return directory.resolve(node.value());
  }
}
