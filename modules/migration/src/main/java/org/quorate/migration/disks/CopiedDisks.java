package org.quorate.migration.disks;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.ConfiguredDisks;

/** The disks that a migration copies, and their target storages. */
public record CopiedDisks(Storages nodeStorages, TargetStorages storages, Set<String> excluded) {
  public CopiedDisks(Storages nodeStorages, TargetStorages storages) {
    this(nodeStorages, storages, Set.of());
  }

  /** Without the disks of these options, which reach the target in another way. */
  public CopiedDisks except(Set<String> keys) {
    return new CopiedDisks(nodeStorages, storages, keys);
  }

  /**
   * The target storages, by option. A base volume stays for its linked clones, and a shared disk
   * stays unless its storage is mapped explicitly.
   */
  public SortedMap<String, StorageId> of(VmId vmid, VmConfig config) throws IOException {
    SortedMap<String, StorageId> targets = new TreeMap<>();
    StorageConfig known = nodeStorages.config();
    for (Drive drive : Drive.in(config.values())) {
      Optional<VolumeId> volume = drive.volume().filter(one -> isOwn(vmid, one));
      volume
          .flatMap(one -> known.storage(one.storage()))
          .flatMap(from -> storages.of(from.id(), from.shared()))
          .ifPresent(to -> targets.put(drive.key(), to));
    }
    targets.keySet().removeAll(excluded);
    return targets;
  }

  private static boolean isOwn(VmId vmid, VolumeId volume) {
    return volume.own().name().matches("(?:.*/)?vm-" + vmid + "-[^/]+");
  }

  /** Whether any disk goes to a storage with a different name. */
  public boolean renames(VmId vmid, VmConfig config) throws IOException {
    return of(vmid, config).entrySet().stream()
        .anyMatch(disk ->
            !disk.getValue().equals(ConfiguredDisks.volume(config, disk.getKey()).storage()));
  }

  /** Refuses other storages for the disks of these options, whose replicas become the disks. */
  public void requireSameNames(VmId vmid, VmConfig config, NodeName there, Set<String> replicated)
      throws IOException {
    Set<String> others = new HashSet<>(config.values().keySet());
    others.removeAll(replicated);
    if (except(others).renames(vmid, config)) {
      throw new Refused(
          Message.of(
              "migration.replica-reused",
              "node '{node}' has a replica of VM {vmid}, which the migration reuses: omit --targetstorage, or remove the replica with 'pvesr delete'",
              there,
              vmid));
    }
  }

  /** Why that node cannot take a disk there; empty when it can, as far as storage.cfg says. */
  public Optional<Message> refusal(StorageId storage, NodeName target) throws IOException {
    StorageConfig known = nodeStorages.config();
    Optional<StorageDefinition> definition = known.storage(storage);
    if (definition.isEmpty()) {
      return Optional.of(known.absence(storage));
    }
    Optional<Message> refusal = definition.get().refusal(target);
    if (refusal.isPresent()) {
      return refusal;
    }
    if (definition.get().offersLuns()) {
      return Optional.of(
          Message.of(
              "migration.target-has-luns",
              "cannot allocate disks on storage '{storage}': its LUNs are created on the iSCSI server",
              storage));
    }
    return definition.get().content().contains("images")
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "migration.target-without-images",
                "storage '{storage}' does not have content type 'images'",
                storage));
  }

  /** The current sizes of the disks, with their target storages. */
  public SortedMap<String, DiskRequest> rooms(VmId vmid, VmConfig config) throws IOException {
    SortedMap<String, DiskRequest> rooms = new TreeMap<>();
    for (Map.Entry<String, StorageId> disk : of(vmid, config).entrySet()) {
      VolumeId volume = ConfiguredDisks.volume(config, disk.getKey());
      try {
        new VolumeChains(nodeStorages).require(VolumeChains.Operation.MIGRATE, volume);
      } catch (InvalidInput chained) {
        throw new Refused(ErrorText.message(chained));
      }
      long now =
          nodeStorages
              .find(volume)
              .orElseThrow(() ->
                  new Refused(
                      Message.of("migration.volume-missing", "'{volume}' does not exist", volume)))
              .size()
              .bytes();
      // A TPM state file is only as long as the data stored so far.
      boolean tpm = disk.getKey().startsWith(Drive.Bus.TPMSTATE.word());
      Optional<StorageId> other =
          Optional.of(disk.getValue()).filter(to -> !to.equals(volume.storage()));
      rooms.put(disk.getKey(), new DiskRequest(tpm ? Drive.TPM_SIZE.bytes() : now, other));
    }
    return rooms;
  }
}
