package org.quorate.health.datastore;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.FileLock;
import org.quorate.tree.JsonFile;
import org.quorate.tree.Tree;

/**
 * Edits {@code priv/health/datastores.json}. A change waits in memory while {@code /etc/pve} is
 * read-only, since a garbage collection may be what frees the node's disk.
 */
final class DatastoreRecords {
  private static final String PATH = "priv/health/datastores.json";

  /** By {@link DatastoreInstance#key}. */
  record Content(Map<String, DatastoreRecord> datastores) {
    Content {
      datastores = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(datastores)));
    }

    DatastoreRecord of(DatastoreInstance instance, Instant now) {
      return Optional.ofNullable(datastores.get(instance.key()))
          .filter(record -> record.path().equals(instance.storage().path()))
          .orElseGet(() -> DatastoreRecord.first(instance, now));
    }
  }

  private record Change(
      DatastoreInstance instance, String part, UnaryOperator<DatastoreRecord> edit) {}

  private final JsonFile<Content> file;
  private final FileLock lock;
  private final InstantSource clock;

  /** In their order, at most one for each part of a record; emptied by {@link #save}. */
  private final List<Change> unsaved = new CopyOnWriteArrayList<>();

  DatastoreRecords(Tree tree, FileLock lock, InstantSource clock) {
    this.file = file(tree);
    this.lock = lock;
    this.clock = clock;
  }

  static JsonFile<Content> file(Tree tree) {
    return new JsonFile<>(tree, PATH, Content.class, new Content(Map.of()));
  }

  /**
   * @param edit idempotent; it replaces an unsaved one of the same part
   */
  void change(DatastoreInstance instance, String part, UnaryOperator<DatastoreRecord> edit) {
    unsaved.removeIf(old -> old.instance().key().equals(instance.key()) && old.part().equals(part));
    unsaved.add(new Change(instance, part, edit));
  }

  /** Takes no lock unless something differs. */
  synchronized void save() throws IOException {
    List<Change> changes = List.copyOf(unsaved);
    if (!changes.isEmpty()) {
      edit(all ->
          changes.forEach(change ->
              all.put(
                  change.instance().key(),
                  change.edit().apply(new Content(all).of(change.instance(), clock.instant())))));
      unsaved.removeAll(changes);
    }
  }

  /** Forgets the removed datastores. */
  void retain(List<DatastoreInstance> existing) throws IOException {
    Set<String> removed = new HashSet<>(file.read().datastores().keySet());
    existing.forEach(instance -> removed.remove(instance.key()));
    if (!removed.isEmpty()) {
      edit(all -> all.keySet().removeAll(removed));
    }
  }

  private void edit(Consumer<Map<String, DatastoreRecord>> change) throws IOException {
    Content before = file.read();
    if (!StoredJson.text(edited(before, change)).equals(StoredJson.text(before))) {
      lock.edit(PATH, () -> file.write(edited(file.read(), change)));
    }
  }

  private static Content edited(Content before, Consumer<Map<String, DatastoreRecord>> change) {
    Map<String, DatastoreRecord> all = new TreeMap<>(before.datastores());
    change.accept(all);
    return new Content(all);
  }
}
