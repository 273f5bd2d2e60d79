package org.quorate.storage.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageUnavailable;
import org.quorate.storage.VolumeId;
import org.quorate.storage.process.BoundedQueries;

/**
 * Checks whether volumes are usable on this node now, within a time limit even if their storage
 * hangs. It mounts and logs in like any use of a storage, but neither activates nor changes a
 * volume.
 */
public final class VolumeProbe {
  /** What is needed of a volume. */
  public enum Access {
    READ,
    WRITE,
    /** Writing to parts that are not allocated yet, which takes free space. */
    GROW,
    /** As {@link #GROW}, for a volume that is created if it is missing. */
    CREATE
  }

  /** What a probe found. */
  public enum State {
    USABLE,
    /**
     * The storage is undefined, disabled, not for this node, not mounted, read-only or
     * unresponsive.
     */
    UNAVAILABLE,
    FULL,
    /** The storage is available and does not have the volume. */
    MISSING
  }

  /**
   * @param message why the volume is not usable; empty if it is
   */
  public record Result(State state, Message message) {
    public String text() {
      return message.text();
    }
  }

  /** A storage with less free space is full: a few qcow2 clusters, or one cloud-init image. */
  private static final long MIN_FREE_BYTES = 1 << 20;

  private static final Result USABLE = new Result(State.USABLE, Message.EMPTY);

  record Key(StorageDefinition storage, VolumeId volume, Access access) {}

  /** The unit that hangs together. A redefined storage does not wait for its old location. */
  record Group(StorageDefinition storage) {
    @Override
    public String toString() {
      return storage.id().toString();
    }
  }

  private final Storages storages;
  private final BoundedQueries<Key, Result> queries = new BoundedQueries<>();

  VolumeProbe(Storages storages) {
    this.storages = storages;
  }

  /**
   * Probes the volumes in parallel. The answer of a slow storage may be some seconds old.
   *
   * @return a result for each, in their order
   * @throws IOException if storage.cfg cannot be read
   */
  public Map<VolumeId, Result> probe(Map<VolumeId, Access> volumes, Duration limit)
      throws IOException, InterruptedException {
    Map<VolumeId, BoundedQueries.Pending<Result>> pending = new LinkedHashMap<>();
    for (Map.Entry<VolumeId, Access> volume : volumes.entrySet()) {
      pending.put(volume.getKey(), start(volume.getKey(), volume.getValue(), limit));
    }
    Map<VolumeId, Result> results = new LinkedHashMap<>();
    for (Map.Entry<VolumeId, BoundedQueries.Pending<Result>> query : pending.entrySet()) {
      Result silent =
          unavailable(
              query.getKey().storage(), Message.of("storage.no-response", "it does not respond"));
      results.put(query.getKey(), query.getValue().get().orElse(silent));
    }
    return results;
  }

  /** As {@link #probe}, without earlier answers. */
  public Map<VolumeId, Result> probeAfresh(Map<VolumeId, Access> volumes, Duration limit)
      throws IOException, InterruptedException {
    StorageConfig config = storages.config();
    volumes.forEach((volume, access) ->
        config
            .storage(volume.storage())
            .ifPresent(storage -> queries.forget(new Key(storage, volume, access))));
    return probe(volumes, limit);
  }

  private BoundedQueries.Pending<Result> start(VolumeId volume, Access access, Duration limit)
      throws IOException {
    try {
      Key key = new Key(storages.definition(volume.storage()), volume, access);
      return queries.start(new Group(key.storage()), key, limit, () -> query(key));
    } catch (InvalidInput notForThisNode) {
      Result refused = new Result(State.UNAVAILABLE, ErrorText.message(notForThisNode));
      return () -> Optional.of(refused);
    }
  }

  private Result query(Key key) {
    try {
      if (key.volume().backupId().isPresent()) {
        return storages
                .datastores()
                .openWithoutKey(key.storage().id())
                .contains(key.volume().backupId().get())
            ? USABLE
            : missing(key.volume());
      }
      Storage storage = storages.storage(key.storage());
      return storages.hasFiles(key.storage()) ? file(storage, key) : device(storage, key);
    } catch (IOException | UncheckedIOException failed) {
      return unavailable(key.storage().id(), StorageUnavailable.reason(key.storage().id(), failed));
    } catch (InvalidInput invalid) {
      return new Result(State.MISSING, ErrorText.message(invalid));
    }
  }

  private static Result file(Storage storage, Key key) throws IOException {
    StorageDefinition definition = key.storage();
    // First, because statfs(2) reaches the server, while stat(2) may be answered from a cache.
    Storage.Space space = storage.space();
    if (definition.shared() && !Files.isDirectory(definition.directory())) {
      return unavailable(definition.id(), StorageUnavailable.noDirectory(definition.directory()));
    }
    Path path = storage.path(key.volume());
    try {
      var unused = Files.readAttributes(path, BasicFileAttributes.class);
      if (key.access() != Access.READ && Files.getFileStore(path).isReadOnly()) {
        return unavailable(
            definition.id(),
            Message.of("storage.read-only", "its file system is mounted read-only"));
      }
    } catch (NoSuchFileException absent) {
      if (key.access() != Access.CREATE) {
        return missing(key.volume());
      }
    }
    // Not 'available': QEMU runs as root, which may use the reserved blocks too.
    return needsSpace(key) ? room(definition, space, space.total() - space.used()) : USABLE;
  }

  static Result device(Storage storage, Key key) throws IOException {
    boolean exists = storage.find(key.volume()).isPresent();
    if (!exists && key.access() != Access.CREATE) {
      return missing(key.volume());
    }
    if (!needsSpace(key) || (exists && !key.storage().isThin())) {
      return USABLE;
    }
    try {
      Storage.Space space = storage.space();
      return room(key.storage(), space, space.available());
    } catch (IOException unknown) {
      return USABLE; // the volumes are reachable, and 'ceph df' needs more than a start does
    }
  }

  private static boolean needsSpace(Key key) {
    return key.access() == Access.GROW || key.access() == Access.CREATE;
  }

  private static Result room(StorageDefinition storage, Storage.Space space, long freeBytes) {
    return space.total() > 0 && freeBytes < MIN_FREE_BYTES
        ? new Result(
            State.FULL, Message.of("storage.full", "storage '{storage}' is full", storage.id()))
        : USABLE;
  }

  private static Result missing(VolumeId volume) {
    return new Result(
        State.MISSING,
        Message.of("volume.not-on-node", "volume '{volume}' does not exist on this node", volume));
  }

  private static Result unavailable(StorageId storage, Message why) {
    return new Result(
        State.UNAVAILABLE,
        Message.of(
            "storage.unavailable", "storage '{storage}' is not available: {why}", storage, why));
  }
}
