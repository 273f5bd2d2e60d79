package org.quorate.storage.node;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryStorage;

/**
 * The operations allowed on disks that Proxmox VE 9 creates with {@code snapshot-as-volume-chain}:
 * qcow2 images whose snapshots are their backing volumes. Guests run on them, and a full copy of a
 * stopped guest's disk yields an ordinary volume. Operations that would damage or misread them are
 * refused.
 */
public record VolumeChains(Storages storages) {
  /** How a chain is stored. */
  public enum Kind {
    /** qcow2 on a logical volume, whose size is not the disk's. */
    DEVICES,
    /** A qcow2 file whose backing files are snapshots. */
    FILES
  }

  /** What is refused. */
  public enum Operation {
    BACK_UP(VolumeAction.BACK_UP, true),
    RESIZE(VolumeAction.RESIZE, true),
    MOVE_RUNNING(VolumeAction.MOVE_RUNNING, true),
    CLONE_RUNNING(VolumeAction.CLONE_RUNNING, true),
    SNAPSHOT(VolumeAction.SNAPSHOT, false),
    ROLL_BACK(VolumeAction.ROLL_BACK, false),
    DELETE_SNAPSHOT(VolumeAction.DELETE_SNAPSHOT, false),
    CLONE_SNAPSHOT(VolumeAction.CLONE_SNAPSHOT, false),
    TEMPLATE(VolumeAction.TEMPLATE, false),
    REASSIGN(VolumeAction.REASSIGN, false),
    REPLICATE(VolumeAction.REPLICATE, false),
    MIGRATE(VolumeAction.MIGRATE_LOCAL, false);

    private final VolumeAction action;
    private final boolean worksOnFiles;

    Operation(VolumeAction action, boolean worksOnFiles) {
      this.action = action;
      this.worksOnFiles = worksOnFiles;
    }
  }

  /** Empty for an ordinary volume, a linked clone included. */
  public Optional<Kind> kind(VolumeId volume) throws IOException {
    if (DirectoryLayout.format(volume) != DiskFormat.QCOW2) {
      return Optional.empty();
    }
    StorageDefinition definition = storages.definition(volume.storage());
    if (!definition.isDirectory()) {
      return Optional.of(Kind.DEVICES);
    }
    boolean chained =
        storages.hasFiles(definition)
            && storages.find(volume).isPresent()
            && new DirectoryStorage(definition).isChain(volume);
    return chained ? Optional.of(Kind.FILES) : Optional.empty();
  }

  /**
   * Checks an operation without changing anything.
   *
   * @throws InvalidInput naming the volume and the remedy
   */
  public void require(Operation operation, VolumeId volume) throws IOException {
    Optional<Kind> kind = kind(volume);
    if (kind.isEmpty() || (kind.get() == Kind.FILES && operation.worksOnFiles)) {
      return;
    }
    throw new InvalidInput(
        Message.of(
            "volume.chain.unsupported",
            "cannot {action} '{volume}': this operation is not supported for {kind} created by Proxmox VE (snapshot-as-volume-chain). {remedy}",
            operation.action.verb(),
            volume,
            kind.get() == Kind.DEVICES
                ? Message.of("volume.chain.on-lvm", "a qcow2 volume on LVM")
                : Message.of("volume.chain.of-files", "a volume chain"),
            operation == Operation.DELETE_SNAPSHOT
                ? Message.of(
                    "volume.chain.force",
                    "Use --force to remove the snapshot from the configuration only; its volume is freed with the disk")
                : Message.of(
                    "volume.chain.move",
                    "Shut the VM down and move the disk to another storage or format with 'qm disk move'; its snapshots are not copied")));
  }
}
