package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageUnavailable;

/** The status and usage of this node's storages, as the node lists and publishes them. */
public final class StorageStatus {
  private final Storages storages;
  private final NodeName node;
  private final StorageCapacities spaces;
  private final DataPaths paths;

  private final Optional<NewDirectories> directories;

  /** Whether each datastore was read-only at its last query; set by the query threads. */
  private final Map<StorageId, Boolean> readOnly = new ConcurrentHashMap<>();

  /** A status that creates no directories. */
  public StorageStatus(Storages storages, NodeName node) {
    this(storages, node, Optional.empty());
  }

  public StorageStatus(Storages storages, NodeName node, Optional<NewDirectories> directories) {
    this.storages = storages;
    this.node = node;
    this.directories = directories;
    spaces = new StorageCapacities(this::query);
    paths = new DataPaths(storages, node);
  }

  private Storage.Space query(StorageDefinition storage) throws IOException {
    Optional<Message> refusal = storage.refusal(node);
    if (refusal.isPresent()) {
      throw new ExplainedIOException(refusal.get());
    }
    if (directories.isPresent()) {
      directories.get().createIfNew(storage);
    }
    Storage.Space space = storages.space(storage);
    if (space.total() == 0 && storage.isDirectory() && Files.notExists(storage.directory())) {
      throw new ExplainedIOException(StorageUnavailable.noDirectory(storage.directory()));
    }
    if (storage.has(StorageTrait.DEDUPLICATED)) {
      readOnly.put(storage.id(), storages.datastores().isReadOnly(storage.id()));
    }
    return space;
  }

  /** This node has prepared the storage, so its directory is not created again if it vanishes. */
  public void prepared(StorageDefinition storage) {
    if (storage.refusal(node).isEmpty()) {
      directories.ifPresent(all -> all.remember(storage));
    }
  }

  /** An administrator has repaired the storage on this node, so its last status is outdated. */
  public void repaired(StorageId storage) {
    spaces.expire(storage);
  }

  /** Whether the target node has the same volumes on this storage as this node. */
  public boolean isSharedWith(StorageDefinition storage, NodeName target) {
    return target.equals(node) || (storage.shared() && storage.refusal(target).isEmpty());
  }

  /**
   * What a node publishes about a storage.
   *
   * @param absence the time since it was last available, if it hangs or fails
   * @param reason why it is absent
   */
  public record Reading(
      NodeName node,
      StorageDefinition storage,
      Storage.Space space,
      Optional<Duration> absence,
      Optional<Message> reason) {}

  /** This node's storages for /cluster/resources. */
  public List<Reading> resources() {
    try {
      return usable().stream().map(this::reading).toList();
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  /** The storages that are configured for this node, including disabled ones. */
  public List<StorageDefinition> usable() throws IOException {
    return storages.config().storages().stream()
        .filter(storage -> storage.nodes().isEmpty() || storage.nodes().contains(node))
        .toList();
  }

  private Reading reading(StorageDefinition storage) {
    Storage.Space space = space(storage);
    Optional<StorageId> absent =
        space.total() == 0 && !storage.disabled() ? Optional.of(storage.id()) : Optional.empty();
    return new Reading(
        node, storage, space, absent.map(spaces::absence), absent.map(spaces::reason));
  }

  /**
   * The optional parts of a row.
   *
   * @param verify whether its data is reachable, which is answered without waiting
   * @param ageMax a shared storage is reachable only by a check that began within this time
   */
  public record Parts(boolean name, boolean formats, boolean verify, Optional<Duration> ageMax) {
    public static final Parts NONE = new Parts(false, false, false, Optional.empty());
  }

  public StorageStatusRow row(StorageDefinition storage, Parts parts) {
    Storage.Space space = space(storage);
    boolean active = space.total() > 0;
    boolean absent = !active && !storage.disabled();
    Message reason = absent ? spaces.reason(storage.id()) : null;
    Reachability found =
        parts.verify() && !storage.disabled()
            ? reachability(storage, absent, parts.ageMax())
            : null;
    return new StorageStatusRow(
        parts.name() ? storage.id().value() : null,
        storage.type(),
        storage.contentList(),
        !storage.disabled(),
        storage.shared(),
        active,
        space.total(),
        space.used(),
        space.available(),
        active ? (double) space.used() / space.total() : null,
        absent ? spaces.absence(storage.id()).toSeconds() : null,
        found == null || found.reason().isEmpty() ? reason : found.reason(),
        parts.formats()
            ? new StorageStatusRow.StorageFormats(storage.defaultFormat(), storage.formats())
            : null,
        found == null ? null : found.state().name().toLowerCase(Locale.ROOT),
        active && storage.has(StorageTrait.DEDUPLICATED) ? readOnly.get(storage.id()) : null);
  }

  /** If only its management fails, running guests work, but a start may not. */
  private Reachability reachability(
      StorageDefinition storage, boolean absent, Optional<Duration> ageMax) {
    Message reason = spaces.reason(storage.id());
    try {
      if (paths.covers(storage)) {
        Reachability data = paths.latest(storage, ageMax);
        return absent && data.equals(Reachability.REACHABLE) ? Reachability.unknown(reason) : data;
      }
    } catch (IOException | InvalidInput unreadable) {
      return Reachability.unknown(ErrorText.message(unreadable));
    }
    if (!absent) {
      boolean unverified =
          ageMax.isPresent()
              && storage.shared()
              && storage.holdsVolumes()
              && !paths.latest(storage, ageMax).equals(Reachability.REACHABLE);
      return unverified ? Reachability.unknown(Message.EMPTY) : Reachability.REACHABLE;
    }
    return spaces.isUndecided(storage.id())
        ? Reachability.unknown(reason)
        : Reachability.ofAbsence(reason);
  }

  private Storage.Space space(StorageDefinition storage) {
    if (!storage.disabled()) {
      return spaces.of(storage);
    }
    directories.ifPresent(all -> all.remember(storage)); // enabling it does not make it new
    return Storage.Space.NONE;
  }
}
