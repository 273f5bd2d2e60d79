package org.quorate.storage.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.Content;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.PartialFile;
import org.quorate.storage.download.Download;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations.Hold;

/** Writes files to a storage. A file appears under its name only when it is complete and synced. */
public final class FileTransfers {
  private static final int CHUNK = 256 << 10;
  private static final int STEP = 10;

  /** Space left free for the storage's other users. */
  private static final long RESERVE = 64L << 20;

  /** Where a file is stored. */
  public record Target(StorageId storage, Content content, String name) {}

  /** A file that was stored, and its size. */
  public record Stored(VolumeId id, long bytes) {}

  private final Storages storages;

  public FileTransfers(Storages storages) {
    this.storages = storages;
  }

  /** Stores the stream, replacing a file of the same name. */
  public Stored upload(InputStream file, Target target, Checksum checksum) throws IOException {
    try (Hold held = hold(target.storage());
        PartialFile receiving = receive(target)) {
      long bytes = copy(file, receiving, checksum, room(target.storage()), -1, Optional.empty());
      checksum.require();
      receiving.keep();
      return new Stored(receiving.id(), bytes);
    }
  }

  /** Refuses a target that exists or cannot be written. */
  public void requireAbsent(Target target) throws IOException {
    try (PartialFile look = receive(target)) {
      requireNew(look);
    }
  }

  /**
   * Downloads a file. It never replaces an existing one.
   *
   * @param gzip whether to decompress it; the checksum is that of the decompressed file
   */
  public void download(
      Download download, URI uri, boolean gzip, Target target, Checksum checksum, Progress log)
      throws IOException, InterruptedException {
    log.line("downloading " + Download.shown(uri) + " to " + target.storage());
    Download.File file = download.open("GET", uri);
    try (InputStream in = file.content();
        InputStream plain = gzip ? new GZIPInputStream(in) : in;
        Hold held = hold(target.storage());
        PartialFile receiving = receive(target)) {
      long length = gzip ? -1 : file.length();
      long bytes =
          copy(plain, receiving, checksum, room(target.storage()), length, Optional.of(log));
      checksum.require();
      requireNew(receiving);
      receiving.keep();
      log.line("'" + receiving.id() + "' was downloaded, " + bytes + " bytes");
    }
  }

  /** Copies a file that is not a guest's disk. */
  public void copyFile(VolumeId from, Content content, VolumeId to, Progress log)
      throws IOException {
    String name = to.name().substring(to.name().indexOf('/') + 1);
    try (Hold held = hold(to.storage());
        PartialFile receiving = storages.files(to.storage()).receive(content, name)) {
      try (OutputStream out = receiving.out()) {
        Files.copy(Path.of(storages.address(from)), out);
        out.flush();
        receiving.sync();
      }
      receiving.keep();
      log.line("copied '" + from + "' to '" + receiving.id() + "'");
    }
  }

  private Hold hold(StorageId storage) throws IOException {
    return storages.reservations().holdFiles(Optional.empty(), storage);
  }

  private PartialFile receive(Target target) throws IOException {
    return storages.files(target.storage()).receive(target.content(), target.name());
  }

  private long room(StorageId storage) throws IOException {
    Storage.Space space = storages.space(storages.definition(storage));
    return Math.max(0, space.available() - RESERVE);
  }

  /** Copies all of it, or fails as soon as it is known not to fit. */
  private static long copy(
      InputStream from,
      PartialFile to,
      Checksum checksum,
      long room,
      long length,
      Optional<Progress> log)
      throws IOException {
    requireRoom(length, room);
    byte[] chunk = new byte[CHUNK];
    long copied = 0;
    int told = 0;
    try (OutputStream out = checksum.adding(to.out())) {
      for (int read = from.read(chunk); read >= 0; read = from.read(chunk)) {
        if (Thread.interrupted()) {
          throw new IOException("stopped");
        }
        copied += read;
        requireRoom(copied, room);
        out.write(chunk, 0, read);
        int percent = length > 0 ? (int) (copied * 100 / length) : 0;
        if (percent >= told + STEP && log.isPresent()) {
          told = percent;
          log.get().line(percent + " %");
        }
      }
      out.flush();
      to.sync();
    }
    if (length >= 0 && copied != length) {
      throw new IOException("received only " + copied + " of " + length + " bytes");
    }
    return copied;
  }

  private static void requireRoom(long bytes, long room) throws IOException {
    if (bytes > room) {
      throw new ExplainedIOException(
          Message.of(
              "storage.too-little-space",
              "the storage has only {free} MiB of free space: free up space, or use another storage",
              (room >> 20)));
    }
  }

  private static void requireNew(PartialFile file) {
    if (file.replaces()) {
      throw new Refused(
          Message.of(
              "volume.file-exists",
              "refusing to override existing file '{volume}': it already exists; remove it first, or choose another name",
              file.id()));
    }
  }
}
