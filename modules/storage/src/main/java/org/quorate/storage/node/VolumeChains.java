package org.quorate.storage.node;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.StorageDefinition;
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
    BACK_UP("back up", true),
    RESIZE("resize", true),
    MOVE_RUNNING("move a running VM's disk", true),
    CLONE_RUNNING("clone a running VM's disk", true),
    SNAPSHOT("take a snapshot of", false),
    ROLL_BACK("roll back", false),
    DELETE_SNAPSHOT("delete a snapshot of", false),
    CLONE_SNAPSHOT("clone a snapshot of", false),
    TEMPLATE("make a template of", false),
    REASSIGN("reassign", false),
    REPLICATE("replicate", false),
    MIGRATE("migrate the local disk", false);

    private final String verb;
    private final boolean worksOnFiles;

    Operation(String verb, boolean worksOnFiles) {
      this.verb = verb;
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
        ("cannot %s '%s': this operation is not supported for %s created by Proxmox VE"
                + " (snapshot-as-volume-chain). %s")
            .formatted(
                operation.verb,
                volume,
                kind.get() == Kind.DEVICES ? "a qcow2 volume on LVM" : "a volume chain",
                operation == Operation.DELETE_SNAPSHOT
                    ? "Use --force to remove the snapshot from the configuration only; its"
                        + " volume is freed with the disk"
                    : "Shut the VM down and move the disk to another storage or format with 'qm disk"
                        + " move'; its snapshots are not copied"));
  }
}
