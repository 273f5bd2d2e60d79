package org.quorate.health.datastore;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;

/**
 * One directory of backups: a shared datastore has one, and a local datastore one on each node.
 *
 * @param node empty if it is shared
 */
public record DatastoreInstance(StorageDefinition storage, Optional<NodeName> node) {
  static DatastoreInstance on(NodeName node, StorageDefinition storage) {
    return new DatastoreInstance(storage, storage.shared() ? Optional.empty() : Optional.of(node));
  }

  /** Those of disabled storages too. */
  static List<DatastoreInstance> all(StorageConfig config, Collection<NodeName> nodes) {
    return config.storages().stream()
        .filter(storage -> storage.has(StorageTrait.DEDUPLICATED))
        .flatMap(storage ->
            nodes.stream()
                .filter(node -> storage.nodes().isEmpty() || storage.nodes().contains(node))
                .map(node -> on(node, storage))
                .distinct())
        .toList();
  }

  public StorageId id() {
    return storage.id();
  }

  /** {@code STORAGE} or {@code STORAGE@NODE}. */
  public String key() {
    return id() + node.map(name -> "@" + name).orElse("");
  }

  public Message label() {
    return node.isEmpty()
        ? Message.of("maintenance.shared", "datastore '{storage}'", id())
        : Message.of("maintenance.local", "datastore '{storage}' on {node}", id(), node.get());
  }

  public Optional<String> syncTarget() {
    return storage.option(MaintenanceJob.SYNC_TO);
  }

  boolean isUsableOn(NodeName other) {
    return node.orElse(other).equals(other) && storage.refusal(other).isEmpty();
  }
}
