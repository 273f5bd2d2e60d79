package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageDefinition;

/** The status and usage of this node's storages, as the node lists and publishes them. */
public final class StorageStatus {
  private final Storages storages;
  private final NodeName node;
  private final StorageCapacities spaces;
  private final DataPaths paths;

  private final Optional<NewDirectories> directories;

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
      throw new IOException(refusal.get().text());
    }
    if (directories.isPresent()) {
      directories.get().createIfNew(storage);
    }
    Storage.Space space = storages.space(storage);
    if (space.total() == 0 && storage.isDirectory() && Files.notExists(storage.directory())) {
      throw new IOException("directory '" + storage.directory() + "' does not exist");
    }
    return space;
  }

  /** Whether the target node has the same volumes on this storage as this node. */
  public boolean isSharedWith(StorageDefinition storage, NodeName target) {
    return target.equals(node) || (storage.shared() && storage.refusal(target).isEmpty());
  }

  /** The rows of /cluster/resources for this node. */
  public List<Map<String, Object>> resources() {
    List<Map<String, Object>> out = new ArrayList<>();
    try {
      for (StorageDefinition storage : usable()) {
        out.add(resource(storage));
      }
    } catch (IOException unreadable) {
      return List.of();
    }
    return out;
  }

  /** The storages that are configured for this node, including disabled ones. */
  public List<StorageDefinition> usable() throws IOException {
    return storages.config().storages().stream()
        .filter(storage -> storage.nodes().isEmpty() || storage.nodes().contains(node))
        .toList();
  }

  private Map<String, Object> resource(StorageDefinition storage) {
    Storage.Space space = space(storage);
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("id", "storage/" + node + "/" + storage.id());
    out.put("type", "storage");
    out.put("node", node.value());
    out.put("storage", storage.id().value());
    out.put("status", space.total() > 0 ? "available" : "unknown");
    out.put("disk", space.used());
    out.put("maxdisk", space.total());
    out.put("shared", storage.shared() ? 1 : 0);
    out.put("content", storage.contentList());
    out.put("plugintype", storage.type());
    tellAbsence(storage, space, out);
    return out;
  }

  /** A storage's status and usage, as a mutable row of the node's storage list. */
  public Map<String, Object> row(StorageDefinition storage) {
    Storage.Space space = space(storage);
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("storage", storage.id().value());
    out.put("type", storage.type());
    out.put("content", storage.contentList());
    out.put("enabled", storage.disabled() ? 0 : 1);
    out.put("shared", storage.shared() ? 1 : 0);
    out.put("active", space.total() > 0 ? 1 : 0);
    out.put("total", space.total());
    out.put("used", space.used());
    out.put("avail", space.available());
    if (space.total() > 0) {
      out.put("used_fraction", (double) space.used() / space.total());
    }
    tellAbsence(storage, space, out);
    return out;
  }

  /**
   * Adds to an enabled storage's {@link #row} whether its data is reachable, without waiting.
   *
   * @param ageMax a shared storage is reachable only by a check that began within this time
   */
  public void addReachability(
      StorageDefinition storage, Optional<Duration> ageMax, Map<String, Object> row) {
    if (!storage.disabled()) {
      Reachability found = reachability(storage, row.containsKey("absent"), ageMax);
      row.put("reachability", found.state().name().toLowerCase(Locale.ROOT));
      if (!found.reason().isEmpty()) {
        row.put("reason", found.reason());
      }
    }
  }

  /** If only its management fails, running guests work, but a start may not. */
  private Reachability reachability(
      StorageDefinition storage, boolean absent, Optional<Duration> ageMax) {
    String reason = spaces.reason(storage.id());
    try {
      if (paths.covers(storage)) {
        Reachability data = paths.latest(storage, ageMax);
        return absent && data.equals(Reachability.REACHABLE) ? Reachability.unknown(reason) : data;
      }
    } catch (IOException | InvalidInput unreadable) {
      return Reachability.unknown(ErrorText.describe(unreadable));
    }
    if (!absent) {
      boolean unverified =
          ageMax.isPresent()
              && storage.shared()
              && storage.holdsVolumes()
              && !paths.latest(storage, ageMax).equals(Reachability.REACHABLE);
      return unverified ? Reachability.unknown("") : Reachability.REACHABLE;
    }
    return spaces.isUndecided(storage.id())
        ? Reachability.unknown(reason)
        : Reachability.ofAbsence(reason);
  }

  /**
   * A storage that hangs or fails is reported with the reason, and the seconds since it was last
   * available.
   */
  private void tellAbsence(
      StorageDefinition storage, Storage.Space space, Map<String, Object> row) {
    if (space.total() == 0 && !storage.disabled()) {
      row.put("absent", spaces.absence(storage.id()).toSeconds());
      row.put("reason", spaces.reason(storage.id()));
    }
  }

  private Storage.Space space(StorageDefinition storage) {
    if (!storage.disabled()) {
      return spaces.of(storage);
    }
    directories.ifPresent(all -> all.remember(storage)); // enabling it does not make it new
    return Storage.Space.NONE;
  }
}
