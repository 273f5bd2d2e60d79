package org.quorate.guest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.copy.DurableWrites;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/** Copies a volume that nobody writes to into a new one, by qemu-img; what is empty stays thin. */
final class DiskCopy {
  private static final int STEP = 10;

  private final Workplace at;
  private final long bytesPerSecond;

  DiskCopy(Workplace at) {
    this(at, 0);
  }

  /**
   * @param bytesPerSecond at most, of copies on this node; 0 for no limit
   */
  DiskCopy(Workplace at, long bytesPerSecond) {
    this.at = at;
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * @param key what the disk is called in what is told
   * @param snapshot the state that is copied; empty for the present one
   * @param format empty for the one it has, or the only one that the storage has
   * @param allocated takes the new volume, also when this fails half-way
   */
  Volume copy(
      String key,
      VolumeId from,
      Optional<String> snapshot,
      VmId owner,
      StorageId target,
      Optional<DiskFormat> format,
      NewDisks.Taker allocated,
      Progress progress)
      throws IOException, InterruptedException {
    Volume source =
        at.storages()
            .find(from)
            .orElseThrow(
                () -> new Refused(key + ": volume '" + from + "' does not exist on this node"));
    DiskFormat wanted =
        format.isPresent() ? format.get() : at.storages().format(target, source.format());
    Volume made = new GuestDisks(at).allocate(target, owner, wanted, source.size(), progress);
    allocated.add(made.id());
    progress.line(key + ": copying '" + from + "' to '" + made.id() + "', " + source.size());
    at.storages().activate(from);
    List<String> image = new ArrayList<>(List.of("-f", source.format().word()));
    snapshot.ifPresent(name -> image.addAll(List.of("-l", "snapshot.name=" + name)));
    image.add(at.storages().address(from));
    fill(key, image, made, progress);
    return made;
  }

  /**
   * Writes an image into a volume that was just allocated.
   *
   * @param key what it is called in what is told
   * @param image what and where it is, in qemu-img's words
   */
  void fill(String key, List<String> image, Volume made, Progress progress)
      throws IOException, InterruptedException {
    at.storages().activate(made.id());
    String target = at.storages().address(made.id());
    List<String> arguments = new ArrayList<>(List.of("-p", "-n", "-O", made.format().word()));
    arguments.addAll(limited(bytesPerSecond));
    if (at.storages().allocatesZeroed(made.id().storage())) {
      arguments.add("--target-is-zero");
    }
    arguments.addAll(image);
    arguments.add(target);
    try (DurableWrites writes = DurableWrites.toNew(target)) {
      writes.run("convert", arguments, percent(key, progress));
    } catch (IOException failed) {
      throw notCopied(key, failed);
    }
  }

  private static IOException notCopied(String key, IOException cause) {
    return new IOException(key + " could not be copied: " + cause.getMessage(), cause);
  }

  private static List<String> limited(long bytesPerSecond) {
    return bytesPerSecond > 0 ? List.of("-r", Long.toString(bytesPerSecond)) : List.of();
  }

  /**
   * Writes an image into a disk that another node made for it.
   *
   * @param atMost bytes a second; 0 for no limit
   */
  void send(
      String key,
      List<String> image,
      Mirrors.Peer peer,
      TlsDirectory identity,
      long atMost,
      Progress progress)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("-p", "-n"));
    arguments.addAll(limited(atMost));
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
          identity.object(Mirrors.TLS, "client"), arguments, export, percent(key, progress));
    } catch (IOException failed) {
      throw notCopied(key, failed);
    }
  }

  /** Tells of every tenth of a copy. */
  static IntConsumer percent(String key, Progress progress) {
    return new IntConsumer() {
      private int told;

      @Override
      public void accept(int now) {
        if (now >= told + STEP) {
          told = now;
          progress.line(key + ": " + now + " %");
        }
      }
    };
  }
}
