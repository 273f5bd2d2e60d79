package org.quorate.preflight;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.StorageTrait;
import org.quorate.preflight.Reason.Topic;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageType;
import org.quorate.storage.VolumeId;
import org.quorate.storage.config.StorageNotices;
import org.quorate.storage.key.KeyRing;

/** Checks the storages of {@code storage.cfg}, and the volumes that guests have on them. */
record StorageChecks(SiteCopy site) {

  List<Item> all() throws IOException {
    StorageConfig config = site.storages();
    List<Item> items = new ArrayList<>();
    if (!site.has(StorageConfig.PATH)) {
      return items;
    }
    SectionConfig file = site.sections(StorageConfig.PATH);
    for (StorageDefinition storage : config.storages()) {
      items.add(of(storage, file.section(storage.id().value())));
    }
    new TreeMap<>(config.skipped())
        .forEach((id, notice) -> {
          Item.Draft draft = new Item.Draft();
          draft.reasons.add(Reason.change(Topic.OPTION, notice.toString()));
          items.add(draft.item(Item.Kind.STORAGE, id, ""));
        });
    return items;
  }

  private Item of(StorageDefinition storage, Optional<Section> section) {
    Item.Draft draft = new Item.Draft();
    unsupported(storage).ifPresent(draft.reasons::add);
    if (storage.isSupported()) {
      StorageType type = StorageType.defined(storage.type());
      // The built-in storage 'local' has no section, and needs no options.
      for (String key : section.isPresent() ? type.needed() : List.<String>of()) {
        draft.check(
            Topic.OPTION,
            () -> {
              var unused = storage.needed(key);
            });
      }
      if (draft.reasons.isEmpty()) { // otherwise the notices repeat them
        section
            .map(StorageNotices::of)
            .orElse(List.of())
            .forEach(notice -> draft.notes.add(notice.reason()));
      }
      type.packages().ifPresent(names -> draft.notes.add("install " + names + " on the hosts"));
      if (storage.flag("snapshot-as-volume-chain", false)) {
        draft.notes.add(
            "guests run on its volume chains, but their snapshots cannot be used: see"
                + " docs/reference/storage-rules.md");
      }
      if (KeyRing.isEncrypted(storage)) {
        draft.unchecked.add(
            "whether you have an export of its encryption key: see 'pvesm key show "
                + storage.id()
                + "'");
      }
      if (!storage.shared()) {
        draft.unchecked.add("whether it is on the system disk, which a reinstallation erases");
      }
    }
    return draft.item(Item.Kind.STORAGE, storage.id(), storage.type());
  }

  /** Why nothing can use this storage; empty if its type is supported. */
  static Optional<Reason> unsupported(StorageDefinition storage) {
    if (storage.isSupported()) {
      return Optional.empty();
    }
    String named = "storage '" + storage.id() + "' ";
    return Optional.of(
        storage.has(StorageTrait.BACKUP_SERVER)
            ? Reason.stay(
                Topic.BACKUP_SERVER,
                named
                    + "is a Proxmox Backup Server, which is not supported: back up to a datastore, directory,"
                    + " NFS, CIFS or CephFS storage. Its mounted directory gives access to unencrypted VM backups; keep a Proxmox VE host to restore the others")
            : Reason.stay(
                Topic.STORAGE,
                named
                    + "has type '"
                    + Quoted.of(storage.type())
                    + "', which is not supported: move its volumes to another storage first"));
  }

  /** Checks a volume that the start of a guest on that node opens. */
  void volume(Optional<NodeName> node, VolumeId volume, Item.Draft draft) throws IOException {
    StorageConfig config = site.storages();
    Optional<StorageDefinition> found = config.storage(volume.storage());
    if (found.isEmpty()) {
      if (site.has(StorageConfig.PATH)) {
        draft.reasons.add(
            Reason.change(
                Topic.STORAGE,
                config.absence(volume.storage()) + ": define it, or remove '" + volume + "'"));
      }
      return;
    }
    StorageDefinition storage = found.get();
    unsupported(storage)
        .or(() ->
            node.flatMap(storage::refusal)
                .map(why -> Reason.change(Topic.STORAGE, why + ": change that with 'pvesm set'")))
        .ifPresent(draft.reasons::add);
    if (storage.isSupported()
        && !storage.isDirectory()
        && DirectoryLayout.format(volume) == DiskFormat.QCOW2) {
      draft.reasons.add(
          Reason.change(
              Topic.STORAGE,
              "'%s' is qcow2 on a block storage, which runs but cannot be backed up, resized or snapshotted: convert it with 'qm disk move --format raw' while the VM is stopped"
                  .formatted(volume)));
    }
  }
}
