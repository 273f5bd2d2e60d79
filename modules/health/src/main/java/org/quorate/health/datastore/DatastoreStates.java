package org.quorate.health.datastore;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.cluster.status.ReportedStorage;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.tree.Tree;

/**
 * Reads the state of the datastores from replicated data.
 *
 * @param nodes all of the cluster
 * @param working those whose quorate-api reports, by name; none without quorum
 */
public record DatastoreStates(
    Tree tree,
    Supplier<? extends Collection<NodeName>> nodes,
    Supplier<List<NodeName>> working,
    Supplier<List<ReportedStorage>> storages,
    InstantSource clock) {
  List<DatastoreInstance> instances() throws IOException {
    return DatastoreInstance.all(config(), nodes.get());
  }

  private StorageConfig config() throws IOException {
    return tree.file(StorageConfig.PATH).map(StorageConfig::parse).orElseGet(StorageConfig::absent);
  }

  public List<DatastoreState> enabled() throws IOException {
    return matching(instance -> !instance.storage().disabled());
  }

  /** The online nodes that have last found a datastore writable, by name. */
  public List<NodeName> writers(StorageId id) throws IOException {
    return matching(instance -> instance.id().equals(id)).stream()
        .flatMap(state -> state.writers().stream())
        .toList();
  }

  DatastoreState of(DatastoreInstance instance) throws IOException {
    return of(config(), List.of(instance)).getFirst();
  }

  private List<DatastoreState> matching(Predicate<DatastoreInstance> wanted) throws IOException {
    StorageConfig config = config();
    return of(config, DatastoreInstance.all(config, nodes.get()).stream().filter(wanted).toList());
  }

  private List<DatastoreState> of(StorageConfig config, List<DatastoreInstance> instances)
      throws IOException {
    if (instances.isEmpty()) {
      return List.of();
    }
    DatastoreRecords.Content records = DatastoreRecords.file(tree).read();
    Map<String, ReportedStorage> available = new HashMap<>();
    storages.get().stream()
        .filter(ReportedStorage::available)
        .forEach(row -> available.put(row.node() + "/" + row.storage(), row));
    List<NodeName> online = working.get();
    List<StorageDefinition> defined = List.copyOf(config.storages());
    Instant now = clock.instant();
    List<DatastoreState> states = new ArrayList<>();
    for (DatastoreInstance instance : instances) {
      List<NodeName> able =
          online.stream()
              .filter(node ->
                  instance.isUsableOn(node) && available.containsKey(node + "/" + instance.id()))
              .toList();
      DatastoreRecord record = records.of(instance, now);
      Optional<StorageDefinition> target =
          defined.stream()
              .filter(one -> instance.syncTarget().equals(Optional.of(one.id().value())))
              .findFirst();
      states.add(
          new DatastoreState(
              instance,
              record,
              able,
              able.stream()
                  .filter(record::isWritableOn)
                  .filter(node ->
                      target
                          .filter(one -> available.containsKey(node + "/" + one.id()))
                          .map(one -> records.of(DatastoreInstance.on(node, one), now))
                          .filter(other -> other.isWritableOn(node))
                          .isPresent())
                  .toList(),
              able.stream().findFirst().map(node -> available.get(node + "/" + instance.id())),
              now));
    }
    return states;
  }
}
