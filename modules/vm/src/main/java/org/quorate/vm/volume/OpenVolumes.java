package org.quorate.vm.volume;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.blocks.BlockLayer;
import org.quorate.guest.volume.ImageName;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.QemuProcesses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the volumes that a running guest uses with its configuration. */
public record OpenVolumes(Storages storages, QemuProcesses processes) {
  private static final Logger log = LoggerFactory.getLogger(OpenVolumes.class);

  /** As {@link #requireConfigured(VmId, VmConfig, Predicate)}, for all drives. */
  public void requireConfigured(VmId vmid, VmConfig config) throws InterruptedException {
    requireConfigured(vmid, config, _ -> true);
  }

  /**
   * Call before a guest's memory or disks are copied. A {@link #mismatch} alone is no proof: the
   * storage may have been remounted or redefined, or the configuration may name an alias.
   *
   * @param keys the drives to check; the storages of the others may hang
   * @throws Refused if a disk is proven to use a deleted file or another volume
   */
  public void requireConfigured(VmId vmid, VmConfig config, Predicate<String> keys)
      throws InterruptedException {
    for (Drive drive : Drive.in(config.values())) {
      Optional<Message> proven =
          keys.test(drive.key()) ? provenMismatch(vmid, drive) : Optional.empty();
      if (proven.isPresent()) {
        throw new Refused(proven.get().about("VM " + vmid));
      }
    }
  }

  private Optional<Message> provenMismatch(VmId vmid, Drive drive) throws InterruptedException {
    try {
      Optional<Message> mismatch = mismatch(vmid, drive);
      if (mismatch.isEmpty()) {
        return mismatch;
      }
      BlockLayer blocks = processes.blocks(vmid);
      String file = blocks.file(blocks.own(drive.key()));
      if (isDeleted(vmid, file) || isOtherVolume(vmid, drive.volume().orElseThrow(), file)) {
        return mismatch;
      }
    } catch (IOException | InvalidInput | Refused unknown) {
      log.warn(
          "VM {}: cannot check which volume {} uses: {}",
          vmid,
          drive.key(),
          ErrorText.describe(unknown));
    }
    return Optional.empty();
  }

  /** NFS and FUSE rename a file that is deleted while it is open. */
  private boolean isDeleted(VmId vmid, String file) throws IOException {
    Optional<QemuProcess> process = processes.find(vmid);
    String path = ImageName.of(file).orElse("");
    if (process.isEmpty() || !path.startsWith("/") || Image.namesDevice(path)) {
      return false;
    }
    String real = Path.of(path).toFile().getCanonicalPath();
    String directory = real.substring(0, real.lastIndexOf('/'));
    return descriptors(process.get()).stream()
        .map(OpenVolumes::target)
        .anyMatch(open ->
            open.equals(real + " (deleted)")
                || open.startsWith(directory + "/.nfs")
                || open.startsWith(directory + "/.fuse_hidden"));
  }

  private boolean isOtherVolume(VmId vmid, VolumeId configured, String file) throws IOException {
    Optional<String> name = ImageName.of(file);
    for (VolumeId volume : storages.reachableVolumes(vmid)) {
      if (name.isPresent() && name.equals(ImageName.of(storages.address(volume)))) {
        return !storages.usage().same(volume, configured);
      }
    }
    return false;
  }

  /**
   * Describes a disk whose device does not use the configured volume. Call when no leftover block
   * node exists, because one may have that volume open.
   */
  public Optional<Message> mismatch(VmId vmid, Drive drive)
      throws IOException, InterruptedException {
    Optional<QemuProcess> process = processes.find(vmid);
    if (process.isEmpty() || drive.cdrom() || drive.volume().isEmpty()) {
      return Optional.empty();
    }
    BlockLayer blocks = processes.blocks(vmid);
    Optional<String> node = blocks.findOwn(drive.key());
    if (node.isEmpty()) {
      return Optional.empty();
    }
    VolumeId volume = drive.volume().orElseThrow();
    String address = storages.address(volume);
    String file = blocks.file(node.get());
    boolean matches =
        ImageName.of(file)
            .map(shown -> shown.equals(ImageName.of(address).orElse(shown)))
            .orElse(true);
    if (address.startsWith("/")) {
      // An open device cannot be deleted, but udev may drop its link or point it to another path.
      boolean relinked =
          matches
              && Image.namesDevice(address)
              && (address.startsWith("/dev/disk/") || Files.notExists(Path.of(address)));
      matches =
          relinked
              || (hasOpen(process.get(), Path.of(address))
                  && (matches || !isSwapped(process.get(), blocks, address, file)));
    } else {
      matches = matches || wasRenamed(vmid, drive.key(), file, volume);
    }
    if (matches) {
      return Optional.empty();
    }
    Message actual =
        Image.isShownAs(address, file)
            ? Message.of("drive.mismatch.deleted", "a deleted file of the same name")
            : Message.of("drive.mismatch.other", "another image");
    return Optional.of(
        Message.of(
            "drive.mismatch",
            "{key} does not use its configured volume '{volume}', but {actual} (block node '{node}'). Its writes may be lost when the VM stops. Do not migrate or back up the VM: see 'Check for interrupted disk moves' in the upgrade guide",
            drive.key(),
            volume,
            actual,
            node.get()));
  }

  /**
   * Whether the image that a node shows was a migration's copy in the volume's pool, and is gone.
   */
  private boolean wasRenamed(VmId vmid, String key, String file, VolumeId volume)
      throws IOException {
    if (!ImageName.arrivedBeside(storages.address(volume), file, vmid, key)) {
      return false;
    }
    for (Volume other : storages.list(volume.storage())) {
      if (ImageName.of(file).equals(ImageName.of(storages.address(other.id())))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether another drive has the volume, and this one a file that still has the name it was opened
   * by. A different name alone proves nothing, because open volumes are renamed.
   */
  private static boolean isSwapped(
      QemuProcess process, BlockLayer blocks, String address, String file)
      throws IOException, InterruptedException {
    String own = ImageName.of(file).orElse("");
    List<String> all =
        blocks
            .execute("query-block", Map.of())
            .valueStream()
            .flatMap(block -> ImageName.of(block.at("/inserted/file").asString("")).stream())
            .toList();
    return all.contains(address)
        && Collections.frequency(all, own) == 1
        && (!own.startsWith("/")
            || (hasOpen(process, Path.of(own))
                && !Files.isSameFile(Path.of(own), Path.of(address))));
  }

  /**
   * Asks the kernel: QEMU keeps showing the old name of a file that was renamed or deleted. Names
   * are compared first, because the status of another file may hang with its storage.
   */
  private static boolean hasOpen(QemuProcess process, Path volume) throws IOException {
    if (Files.notExists(volume)) {
      return false;
    }
    Path real = volume.toRealPath();
    List<Path> descriptors = descriptors(process);
    return descriptors.stream().anyMatch(one -> target(one).equals(real.toString()))
        || descriptors.stream().anyMatch(one -> refersTo(one, real));
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  private static List<Path> descriptors(QemuProcess process) throws IOException {
    try (Stream<Path> listed = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
      return listed.toList();
    } catch (UncheckedIOException ended) {
      throw ended.getCause();
    }
  }

  /** The descriptor may have been closed, or be of another storage that has failed. */
  private static boolean refersTo(Path descriptor, Path volume) {
    try {
      return Files.isSameFile(descriptor, volume);
    } catch (IOException other) {
      return false;
    }
  }
}
