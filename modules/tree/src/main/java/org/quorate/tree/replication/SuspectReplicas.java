package org.quorate.tree.replication;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.VmId;
import org.quorate.model.json.StoredJson;
import tools.jackson.core.JacksonException;

/**
 * The part of a guest's change tracking record that HA reads.
 *
 * @param suspectReplicas the IDs of the recovery points that existed when a backup found a write
 *     that was not tracked
 */
public record SuspectReplicas(Set<String> suspectReplicas) {
  /** A restore of the cluster's configuration leaves {@code priv/quorate-*} as it is. */
  public static final String DIRECTORY = "priv/quorate-change-tracking";

  public SuspectReplicas {
    suspectReplicas = Set.copyOf(Objects.requireNonNullElse(suspectReplicas, Set.of()));
  }

  /** The record's path below {@code /etc/pve}. */
  public static String path(VmId vmid) {
    return DIRECTORY + "/" + vmid;
  }

  /** A damaged record is no evidence of a missed write. */
  static Set<String> read(ReplicaLookup.Files files, VmId vmid) throws IOException {
    Optional<String> text = files.read(path(vmid));
    try {
      return text.map(json -> StoredJson.read(json, SuspectReplicas.class))
          .map(SuspectReplicas::suspectReplicas)
          .orElse(Set.of());
    } catch (JacksonException | IllegalArgumentException damaged) {
      return Set.of();
    }
  }
}
