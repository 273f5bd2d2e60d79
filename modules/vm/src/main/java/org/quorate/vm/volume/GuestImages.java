package org.quorate.vm.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.qemu.RestoreNodes;

/** Where the disks of a guest's drives are on this node. */
public final class GuestImages {
  private final Storages storages;
  private final boolean locked;

  /**
   * @param locked whether QEMU takes image locks on them
   */
  public GuestImages(Storages storages, boolean locked) {
    this.storages = storages;
    this.locked = locked;
  }

  /**
   * The disks ready for use, by the drive's key.
   *
   * @throws Refused naming one that is not here
   */
  public Map<String, Image> of(SortedMap<String, String> values)
      throws IOException, InterruptedException {
    Map<String, Image> images = new HashMap<>();
    UnfinishedRestore.requireConsistent(values);
    for (Map.Entry<String, VolumeId> overlay : UnfinishedRestore.overlaysOf(values).entrySet()) {
      images.put(
          RestoreNodes.overlay(overlay.getKey()),
          storages.openUnfinished(overlay.getValue()).withLocks(locked));
    }
    for (Drive drive : Drive.in(values)) {
      Optional<VolumeId> volume = drive.volume();
      Optional<Message> base = baseRefusal(drive);
      if (base.isPresent()) {
        throw new Refused(base.get());
      }
      if (volume.isPresent()) {
        storages.requireNoBaseOfStorage(volume.get());
      }
      Optional<Image> image =
          volume.isPresent()
              ? Optional.of(open(drive, volume.get()).withLocks(locked))
              : expected(drive);
      if (image.isPresent()) {
        obstacle(drive, image.get(), /* inactive= */ false)
            .ifPresent(why -> {
              throw new Refused(why);
            });
        images.put(drive.key(), image.get());
      }
    }
    return images;
  }

  /**
   * The expected locations of the disks. A volume on an unknown storage is represented by its name.
   *
   * @param missing receives a sentence for each missing disk
   */
  public Map<String, Image> expected(SortedMap<String, String> values, List<Message> missing)
      throws IOException {
    Map<String, Image> images = new HashMap<>();
    for (Drive drive : Drive.in(values)) {
      try {
        VolumeId overlay = UnfinishedRestore.overlaysOf(values).get(drive.key());
        if (overlay != null) {
          images.put(RestoreNodes.overlay(drive.key()), storages.image(overlay));
        }
        Optional<Image> image = expected(drive);
        if (image.isPresent()) {
          images.put(drive.key(), image.get());
          obstacle(drive, image.get(), isInactive(drive, image.get())).ifPresent(missing::add);
        }
      } catch (InvalidInput | IOException unknown) {
        if (drive.volume().isEmpty()) {
          throw unknown;
        }
        VolumeId volume = drive.volume().get();
        missing.add(ErrorText.message(unknown).about(drive.key()));
        images.put(drive.key(), new Image(volume.toString(), DirectoryLayout.format(volume)));
      } catch (Refused never) {
        missing.add(ErrorText.message(never));
        images.put(drive.key(), new Image(drive.toString(), DiskFormat.RAW));
      }
    }
    return images;
  }

  private Image open(Drive drive, VolumeId volume) throws IOException {
    return drive.isUnfinished() ? storages.openUnfinished(volume) : storages.open(volume);
  }

  private Optional<Image> expected(Drive drive) throws IOException {
    if (drive.volume().isPresent()) {
      VolumeId volume = drive.volume().get();
      return Optional.of(storages.image(volume).withLocks(locked));
    }
    if (drive.newDisk().isPresent()) {
      throw new Refused(
          Message.of(
              "drive.unallocated",
              "{key}: disk '{drive}' was never allocated: set the option again",
              drive.key(),
              drive));
    }
    return drive
        .device()
        .map(device -> new Image(device, DiskFormat.RAW).inspected().withLocks(locked));
  }

  /** Why a VM cannot run on this drive's volume; empty unless it is a template's. */
  public static Optional<Message> baseRefusal(Drive drive) {
    return drive
        .volume()
        .filter(VolumeId::isBase)
        .map(volume ->
            Message.of(
                "drive.base",
                "{key}: '{volume}' is a template's read-only base image: clone the template, or convert it to a regular disk with 'qm disk move'",
                drive.key(),
                volume));
  }

  /** swtpm would take such an image for an empty state, and overwrite it. */
  public static Message tpmNotRaw(VolumeId volume) {
    return Message.of(
        "drive.tpm-qcow2",
        "tpmstate0: a TPM state in qcow2 ('{volume}') is not supported: convert it with 'qm disk move VMID tpmstate0 STORAGE --format raw'",
        volume);
  }

  /**
   * A logical volume has a device only while it is active, which a shared one is not until it is
   * used.
   */
  private boolean isInactive(Drive drive, Image image) throws IOException {
    VolumeId volume = drive.volume().orElse(null);
    return volume != null
        && image.address().startsWith("/dev/")
        && !Files.exists(Path.of(image.address()))
        && !storages.definition(volume.storage()).offersLuns()
        && storages.find(volume).isPresent();
  }

  private static Optional<Message> obstacle(Drive drive, Image image, boolean inactive) {
    if (drive.isRawOnly() && image.format() != DiskFormat.RAW) {
      return Optional.of(tpmNotRaw(drive.volume().orElseThrow()));
    }
    if (drive.bus() == Drive.Bus.TPMSTATE && "nfs".equals(image.layer(false).get("driver"))) {
      // With its state exported through QEMU's own NFS client, a TPM makes a live migration fail.
      return Optional.of(
          Message.of(
              "drive.tpm-nfs",
              "tpmstate0: cannot store the TPM state on '{drive}', because this node cannot mount NFS: move it with 'qm disk move'",
              drive));
    }
    if (!image.isLocal()) {
      return Optional.empty(); // its storage reported that during activation
    }
    Path path = Path.of(image.address());
    if (drive.volume().isPresent()) {
      return inactive || Files.isReadable(path)
          ? Optional.empty()
          : Optional.of(
              Message.of(
                  "drive.volume-absent",
                  "{key}: volume '{volume}' does not exist on this node",
                  drive.key(),
                  drive.volume().get()));
    }
    return Files.exists(path)
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "start.path-absent",
                "{key}: '{path}' does not exist on this node",
                drive.key(),
                image.address()));
  }
}
