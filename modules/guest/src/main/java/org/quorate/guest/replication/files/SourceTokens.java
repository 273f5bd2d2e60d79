package org.quorate.guest.replication.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Detects a directory that two nodes see although storage.cfg does not call it shared. There the
 * "replica" would be the guest's own disk. The source keeps a token beside its disks while it asks
 * the target for a change, and a target that sees the token refuses.
 */
public final class SourceTokens implements AutoCloseable {
  private static final String PREFIX = ".source-";

  private final List<Path> placed = new ArrayList<>();

  private SourceTokens() {}

  /** Places this node's tokens until closed. */
  public static SourceTokens place(Storages storages, NodeName node, Collection<VolumeId> volumes)
      throws IOException {
    SourceTokens tokens = new SourceTokens();
    try {
      for (VolumeId volume : volumes) {
        Optional<Path> directory = directory(storages, volume);
        if (directory.isPresent()) {
          tokens.placed.add(Files.write(directory.get().resolve(PREFIX + node), new byte[0]));
        }
      }
      return tokens;
    } catch (IOException | RuntimeException failed) {
      tokens.close();
      throw failed;
    }
  }

  /** Removes the tokens that a daemon left when it was killed. Call with the guest's lock. */
  public static void removeLeftOver(Storages storages, NodeName node, Collection<VolumeId> volumes)
      throws IOException {
    for (VolumeId volume : volumes) {
      if (!storages.definition(volume.storage()).shared()) {
        Optional<Path> directory = directory(storages, volume);
        if (directory.isPresent()) {
          Files.deleteIfExists(directory.get().resolve(PREFIX + node));
        }
      }
    }
  }

  /**
   * Checks on the target that these volumes are not another node's.
   *
   * @throws InvalidInput if a token of another node is beside one
   */
  public static void requireNone(Storages storages, NodeName node, Collection<VolumeId> volumes)
      throws IOException {
    for (VolumeId volume : volumes) {
      Optional<Path> directory = directory(storages, volume);
      if (directory.isEmpty()) {
        continue;
      }
      // Listing revalidates an NFS client's cache; looking up one name would not.
      try (DirectoryStream<Path> tokens = Files.newDirectoryStream(directory.get(), PREFIX + "*")) {
        for (Path token : tokens) {
          String source = String.valueOf(token.getFileName()).substring(PREFIX.length());
          if (!source.equals(node.value())) {
            throw new InvalidInput(
                "storage '%s' is the same directory on nodes '%s' and '%s': mark it with 'pvesm set %s --shared 1'"
                    .formatted(volume.storage(), source, node, volume.storage()));
          }
        }
      }
    }
  }

  private static Optional<Path> directory(Storages storages, VolumeId volume) throws IOException {
    return storages.definition(volume.storage()).isDirectory()
        ? Optional.of(ReplicaFiles.directory(storages, volume)).filter(Files::isDirectory)
        : Optional.empty();
  }

  @Override
  public void close() throws IOException {
    for (Path token : placed) {
      Files.deleteIfExists(token);
    }
  }
}
