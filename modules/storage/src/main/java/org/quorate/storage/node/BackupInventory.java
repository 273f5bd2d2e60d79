package org.quorate.storage.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StoredFiles;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.process.BoundedQueries;

/** The backups of the present guests that this node can see. It returns even if a storage hangs. */
public final class BackupInventory {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private final Storages storages;
  private final NodeName node;
  private final BoundedQueries<String, Optional<List<String>>> queries = new BoundedQueries<>();

  public BackupInventory(Storages storages, NodeName node) {
    this.storages = storages;
    this.node = node;
  }

  private interface Listing {
    Optional<List<String>> names() throws IOException;
  }

  /**
   * The archives' file names by storage ID or directory; empty for one that cannot be read now.
   *
   * @param directories those to list besides this node's storages for backups
   */
  public Map<String, Optional<List<String>>> list(Set<String> directories)
      throws IOException, InterruptedException {
    Map<String, BoundedQueries.Pending<Optional<List<String>>>> pending = new HashMap<>();
    for (StorageDefinition storage : storages.config().storages()) {
      if (storage.content().contains(Content.BACKUP.word())
          && (storage.nodes().isEmpty() || storage.nodes().contains(node))) {
        String id = storage.id().value();
        pending.put(id, start(id, () -> names(storage)));
      }
    }
    for (String directory : directories) {
      pending.put(directory, start(directory, () -> Optional.of(names(Path.of(directory)))));
    }
    Map<String, Optional<List<String>>> found = new HashMap<>();
    for (var query : pending.entrySet()) {
      found.put(query.getKey(), query.getValue().get().flatMap(names -> names));
    }
    return found;
  }

  private BoundedQueries.Pending<Optional<List<String>>> start(String place, Listing listing) {
    queries.forget(place); // an earlier answer lacks the newest backup
    return queries.start(
        place,
        place,
        LIMIT,
        () -> {
          try {
            return listing.names();
          } catch (IOException | UncheckedIOException | InvalidInput unavailable) {
            return Optional.empty();
          }
        });
  }

  private Optional<List<String>> names(StorageDefinition storage) throws IOException {
    StoredFiles files = storages.stored(storage.id());
    return Files.isDirectory(storage.directory())
        ? Optional.of(current(storage.id(), files))
        : Optional.empty();
  }

  private List<String> names(Path directory) throws IOException {
    return current(DirectoryFiles.DUMP_DIRECTORY, DirectoryFiles.ofDumpDirectory(directory, node));
  }

  private List<String> current(StorageId storage, StoredFiles files) throws IOException {
    BackupOwners owners = storages.backupOwners();
    List<String> names = new ArrayList<>();
    for (String name : files.backupNames()) {
      Optional<BackupName> parsed = BackupName.parse(name);
      try {
        if (parsed.isPresent()
            && owners.guests(parsed.get().vmid()).present().isPresent()
            && owners.of(files, new VolumeId(storage, "backup/" + name)).isCurrent()) {
          names.add(name);
        }
      } catch (InvalidInput noVolume) {
        // No restore could name it.
      }
    }
    return names;
  }
}
