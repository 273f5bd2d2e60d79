package org.quorate.storage.block;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.NodeName;
import org.quorate.storage.StorageDefinition;

/**
 * The storages that use one volume group. They share its metadata and its free extents, so {@code
 * shared} and {@code saferemove} on one of them apply to all.
 *
 * @param node this node
 * @param storages the one that is being used comes first
 */
public record VolumeGroupUsers(NodeName node, List<StorageDefinition> storages) {
  public VolumeGroupUsers {
    storages = List.copyOf(storages);
  }

  /**
   * A storage and the others on its volume group; a non-LVM storage has no others.
   *
   * @param all the storages of storage.cfg
   */
  public static VolumeGroupUsers of(
      StorageDefinition own, List<StorageDefinition> all, NodeName node) {
    Stream<StorageDefinition> others =
        all.stream()
            .filter(other -> !other.id().equals(own.id()))
            .filter(other -> group(own).isPresent() && group(own).equals(group(other)))
            // Groups on different nodes' own disks may have the same name.
            .filter(other -> (own.shared() && other.shared()) || isOn(other, node));
    return new VolumeGroupUsers(node, Stream.concat(Stream.of(own), others).toList());
  }

  private static Optional<String> group(StorageDefinition storage) {
    return storage.type().startsWith("lvm") ? storage.option("vgname") : Optional.empty();
  }

  private static boolean isOn(StorageDefinition storage, NodeName node) {
    return storage.nodes().isEmpty() || storage.nodes().contains(node);
  }

  StorageDefinition own() {
    return storages.getFirst();
  }

  /** Whether other nodes use it too. */
  public boolean shared() {
    return storages.stream().anyMatch(StorageDefinition::shared);
  }

  /**
   * The storage whose options pace the zeroing of freed extents, preferably one that sets {@code
   * saferemove}. Empty only if every thick storage has turned it off.
   */
  Optional<StorageDefinition> wiping() {
    return Stream.concat(
            storages.stream().filter(one -> one.flag("saferemove", false)),
            storages.stream()
                .filter(one -> one.type().equals("lvm") && one.flag("saferemove", true)))
        .findFirst();
  }
}
