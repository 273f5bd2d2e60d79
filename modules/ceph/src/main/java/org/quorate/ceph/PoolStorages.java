package org.quorate.ceph;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.config.Section;
import org.quorate.storage.config.StorageFile;

/** Creates and destroys pools and file systems together with their entries in storage.cfg. */
public final class PoolStorages {
  private final CephNode place;
  private final StorageFile storages;

  public PoolStorages(CephNode place, StorageFile storages) {
    this.place = place;
    this.storages = storages;
  }

  /**
   * Creates a pool.
   *
   * @param code empty for a replicated pool
   * @param storage also define a storage of this name; call {@link #requireFree} first
   */
  public void createPool(
      String name,
      Optional<ErasurePools.Code> code,
      Map<String, String> settings,
      String application,
      boolean storage,
      Progress log)
      throws IOException {
    Section disks = Section.of("rbd", name);
    if (code.isPresent()) {
      new ErasurePools(place).create(name, code.get(), settings, application, log);
      disks =
          disks
              .with("pool", ErasurePools.metadata(name))
              .with("data-pool", ErasurePools.data(name));
    } else {
      new Pools(place).create(name, settings, application, log);
      disks = disks.with("pool", name);
    }
    if (storage) {
      define(disks.with("content", "images,rootdir"));
      log.line("added storage '" + name + "'");
    }
  }

  /** Destroys a pool. A storage that uses it prevents this unless {@code removeStorages} is set. */
  public void destroyPool(
      String name, boolean force, boolean removeStorages, boolean removeProfile, Progress log)
      throws IOException {
    List<String> users = users("rbd", List.of("pool", "data-pool"), name, removeStorages);
    new Pools(place).destroy(name, force, removeProfile, log);
    forget(users, log);
  }

  /** Creates a CephFS and, if {@code storage} is set, a storage of the same name. */
  public void createFileSystem(String name, int placementGroups, boolean storage, Progress log)
      throws IOException {
    if (storage) {
      requireFree(name);
    }
    new FileSystems(place).create(name, placementGroups, log);
    if (storage) {
      String key = place.ceph("auth", "print-key", "client.admin");
      storages.cephKey(new StorageId(name), ".secret", key);
      define(Section.of("cephfs", name).with("fs-name", name).with("content", "iso,backup,vztmpl"));
      log.line("added storage '" + name + "'");
    }
  }

  /**
   * Destroys a CephFS. A storage that uses it prevents this unless {@code removeStorages} is set.
   */
  public void destroyFileSystem(
      String name, boolean removeStorages, boolean removePools, Progress log) throws IOException {
    List<String> users = users("cephfs", List.of("fs-name"), name, removeStorages);
    new FileSystems(place).destroy(name, removePools, log);
    forget(users, log);
  }

  /** Refuses a storage ID that is invalid or already defined. */
  public void requireFree(String storage) throws IOException {
    new StorageId(storage);
    if (storages.read().section(storage).isPresent()) {
      throw new InvalidInput(
          Message.of(
              "ceph.storage-exists",
              "storage '{storage}' already exists: choose another name, or omit the option that adds the storage",
              storage));
    }
  }

  private void define(Section section) {
    storages.edit(Optional.empty(), config -> config.with(section));
  }

  /**
   * The storages that use a pool or file system of the hyper-converged Ceph cluster.
   *
   * @param keys the options that name it in storage.cfg; the first has the type's default when it
   *     is missing
   * @param remove whether they may be removed with it; otherwise they block the removal
   */
  private List<String> users(String type, List<String> keys, String name, boolean remove)
      throws IOException {
    List<String> users =
        storages.read().sections().stream()
            .filter(section -> section.type().equals(type))
            .filter(section -> section.get("monhost").isEmpty())
            .filter(section ->
                section.get(keys.getFirst()).orElse(type).equals(name)
                    || keys.stream().anyMatch(key -> section.get(key).equals(Optional.of(name))))
            .map(Section::id)
            .toList();
    if (!users.isEmpty() && !remove) {
      throw new InvalidInput(
          Message.of(
              "ceph.used-by-storage",
              "'{name}' is used by storage '{storages}': remove it with 'pvesm remove {first}' first",
              name,
              Message.joined("', '", users.stream().map(Message::verbatim).toList()),
              users.getFirst()));
    }
    return users;
  }

  private void forget(List<String> users, Progress log) throws IOException {
    for (String user : users) {
      storages.edit(Optional.empty(), config -> config.without(user));
      storages.forget(new StorageId(user));
      log.line("removed storage '" + user + "'");
    }
  }
}
