package org.quorate.vm.volume;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.DurableWrites;
import org.quorate.blocks.InternalSnapshot;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.ViewCopy;
import org.quorate.blocks.tls.TlsDirectory;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.QcowHeader;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots.RawImage;
import org.quorate.storage.image.ForeignImage;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.storage.node.VolumeChains.Kind;

/** Copies a volume or image without writers into a new volume; unallocated space stays thin. */
public final class DiskCopy {

  private final GuestSettings settings;
  private final Storages storages;
  private final ActiveVolumes activeVolumes;
  private final VolumeAllocator allocator;
  private final long bytesPerSecond;

  public DiskCopy(
      GuestSettings settings,
      Storages storages,
      ActiveVolumes activeVolumes,
      VolumeAllocator allocator) {
    this(settings, storages, activeVolumes, allocator, 0);
  }

  /**
   * @param bytesPerSecond the bandwidth limit of copies on this node; 0 for none
   */
  private DiskCopy(
      GuestSettings settings,
      Storages storages,
      ActiveVolumes activeVolumes,
      VolumeAllocator allocator,
      long bytesPerSecond) {
    this.settings = settings;
    this.storages = storages;
    this.activeVolumes = activeVolumes;
    this.allocator = allocator;

    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * @param key the disk's name in messages
   * @param snapshot the snapshot to copy; empty for the current state
   * @param format empty for its current format, or the only one that the storage supports
   * @param allocated receives the new volume, also after a partial failure
   */
  public Volume copy(
      String key,
      VolumeId from,
      Optional<String> snapshot,
      VmId owner,
      StorageId target,
      Optional<DiskFormat> format,
      VolumeRecorder allocated,
      Progress progress)
      throws IOException, InterruptedException {
    Volume source =
        storages
            .find(from)
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "drive.volume-absent",
                        "{key}: volume '{volume}' does not exist on this node",
                        key,
                        from)));
    try (Source image = open(source, snapshot)) {
      Volume made = allocate(key, source, image.size(), owner, target, format, allocated, progress);
      fill(key, image.arguments(), made, progress);
      return made;
    }
  }

  /** The first half of {@link #copy}: the empty volume, which one of the fill methods writes. */
  public Volume allocate(
      String key,
      Volume source,
      DiskSize size,
      VmId owner,
      StorageId target,
      Optional<DiskFormat> format,
      VolumeRecorder allocated,
      Progress progress)
      throws IOException, InterruptedException {
    DiskFormat wanted =
        format.isPresent() ? format.get() : storages.format(target, source.format());
    Volume made = allocator.allocate(target, owner, wanted, size, allocated, progress);
    progress.line(key + ": copying '" + source.id() + "' to '" + made.id() + "', " + size);
    return made;
  }

  /**
   * A volume or one of its snapshots, readable until it is closed.
   *
   * @param arguments its format and address, for qemu-img
   * @param size the virtual size
   */
  public record Source(List<String> arguments, DiskSize size, Closeable release)
      implements Closeable {
    @Override
    public void close() throws IOException {
      release.close();
    }
  }

  /** Makes a volume readable; with a name, that snapshot of it. */
  public Source open(Volume volume, Optional<String> snapshot)
      throws IOException, InterruptedException {
    VolumeId id = volume.id();
    Optional<RawImage> separate =
        snapshot.isEmpty() ? Optional.empty() : allocator.snapshots(id).open(snapshot.get());
    if (separate.isPresent()) {
      RawImage raw = separate.get();
      return new Source(List.of("-f", "raw", raw.address()), raw.size(), raw);
    }
    boolean opened = false;
    try {
      // Nothing writes to an internal snapshot, although a running guest locks its file.
      Image image = snapshot.isEmpty() ? storages.open(id) : storages.open(id).withLocks(false);
      Optional<Source> grown =
          snapshot.isEmpty() ? Optional.empty() : grownSince(volume, image, snapshot.get());
      if (grown.isPresent()) {
        return grown.get();
      }
      List<String> arguments = new ArrayList<>(List.of("-f", volume.format().word()));
      snapshot.ifPresent(name -> arguments.addAll(List.of("-l", "snapshot.name=" + name)));
      arguments.add(image.fileName());
      Source source = new Source(arguments, virtualSize(volume), () -> deactivate(id));
      opened = true;
      return source;
    } finally {
      if (!opened) {
        deactivate(id);
      }
    }
  }

  /** A snapshot inside a qcow2 file that has grown since; empty when it has not. */
  private Optional<Source> grownSince(Volume volume, Image image, String snapshot)
      throws IOException {
    String address = image.address();
    if (volume.format() != DiskFormat.QCOW2 || !address.startsWith("/")) {
      return Optional.empty();
    }
    Path file = Path.of(address);
    long now = volume.size().bytes();
    DiskSize then = new DiskSize(InternalSnapshot.size(file, snapshot).orElse(now));
    if (then.bytes() >= now) {
      return Optional.empty();
    }
    InternalSnapshot cut = InternalSnapshot.open(image, snapshot, then.bytes(), settings.run());
    return Optional.of(new Source(cut.arguments(), then, cut));
  }

  /** A logical volume is larger than the qcow2 image on it. */
  private DiskSize virtualSize(Volume volume) throws IOException {
    if (!new VolumeChains(storages).kind(volume.id()).equals(Optional.of(Kind.DEVICES))) {
      return volume.size();
    }
    try (InputStream device = Files.newInputStream(storages.path(volume.id()))) {
      return QcowHeader.parse(device.readNBytes(QcowHeader.LENGTH))
          .map(header -> new DiskSize(header.virtualBytes()))
          .orElseThrow(
              () -> new IOException("'" + volume.id() + "' does not contain a qcow2 image"));
    }
  }

  /** Deactivates a volume after a copy, unless it is open. A failure does not undo the copy. */
  public void deactivate(VolumeId volume) throws IOException {
    Optional<VmId> owner = volume.owner();
    if (owner.isPresent()) {
      Uninterruptible.run(() -> activeVolumes.release(owner.get(), List.of(volume)));
    }
  }

  /**
   * Writes an image into a newly allocated volume. On return the writes are durable and the volume
   * is deactivated.
   *
   * @param key the disk's name in messages
   * @param image its format and address, in qemu-img's syntax
   */
  public void fill(String key, List<String> image, Volume made, Progress progress)
      throws IOException, InterruptedException {
    fill(key, List.of(), image, made, progress);
  }

  /** The same for an image from outside, which qemu-img reads with limited memory. */
  public void fill(String key, ForeignImage image, Volume made, Progress progress)
      throws IOException, InterruptedException {
    fill(key, ForeignImage.COPY_LAUNCHER, image.arguments(), made, progress);
  }

  /** The same for a node of a running guest's point-in-time view. */
  public void fill(String key, BlockLayer guest, String node, Volume made, Progress progress)
      throws IOException, InterruptedException {
    Image target = storages.open(made.id());
    boolean zeroed = storages.allocatesZeroed(made.id().storage());
    try {
      new ViewCopy(guest)
          .write(node, target, zeroed, bytesPerSecond, CopyProgress.percent(key, progress));
    } catch (IOException failed) {
      throw notCopied(key, failed);
    } finally {
      deactivate(made.id());
    }
  }

  private void fill(
      String key, List<String> launcher, List<String> image, Volume made, Progress progress)
      throws IOException, InterruptedException {
    Image target = storages.open(made.id());
    List<String> arguments = new ArrayList<>(List.of("-p", "-n", "-O", made.format().word()));
    arguments.addAll(limited(bytesPerSecond));
    if (storages.allocatesZeroed(made.id().storage())) {
      arguments.add("--target-is-zero");
    }
    arguments.addAll(image);
    arguments.add(target.fileName());
    try (DurableWrites writes = DurableWrites.toNew(target.address())) {
      writes.run(launcher, "convert", arguments, CopyProgress.percent(key, progress));
    } catch (IOException failed) {
      throw notCopied(key, failed);
    } finally {
      deactivate(made.id());
    }
  }

  private static IOException notCopied(String key, IOException cause) {
    return new IOException("cannot copy " + key + ": " + ErrorText.describe(cause), cause);
  }

  private static List<String> limited(long bytesPerSecond) {
    return bytesPerSecond > 0 ? List.of("-r", Long.toString(bytesPerSecond)) : List.of();
  }

  /**
   * Writes an image into a disk that another node has allocated for it.
   *
   * @param atMost bytes per second; 0 for no limit
   */
  public void send(
      String key,
      List<String> image,
      Mirrors.Peer peer,
      TlsDirectory identity,
      long atMost,
      Progress progress)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("-p", "-n"));
    arguments.addAll(limited(atMost));
    if (peer.zeroed().contains(key)) {
      arguments.add("--target-is-zero");
    }
    arguments.addAll(image);
    String export =
        "driver=nbd,server.type=inet,server.host="
            + peer.address()
            + ",server.port="
            + peer.port()
            + ",export="
            + ReceivedDisks.name(key)
            + ",tls-creds="
            + Mirrors.TLS
            + ",tls-hostname="
            + peer.name();
    try {
      DurableWrites.convertToExport(
          identity.object(Mirrors.TLS, "client"),
          arguments,
          export,
          CopyProgress.percent(key, progress));
    } catch (IOException failed) {
      throw notCopied(key, failed);
    }
  }

  /** The same with a bandwidth limit in bytes per second; 0 for none. */
  public DiskCopy limitedTo(long limit) {
    return new DiskCopy(settings, storages, activeVolumes, allocator, limit);
  }
}
