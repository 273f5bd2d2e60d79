package org.quorate.storage.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.quorate.model.InvalidInput;

/**
 * A guest's backup: a tar archive of its configuration, its disks as qcow2 images, and their
 * digests. QEMU writes and reads the disks in place. See
 * docs/internals/design/0015-backup-format.md.
 *
 * <p>The reading methods throw {@link InvalidInput} for a damaged archive or another kind of file.
 */
public final class BackupArchive {
  /** The name of the first entry, the guest's configuration. */
  public static final String CONFIG = "qemu-server.conf";

  /** The name of the guest's firewall rules, if it has any. Release 0.3.0 ignores the entry. */
  public static final String FIREWALL = "qemu-server.fw";

  /** The name of the last entry, the digests of all others. */
  public static final String DIGESTS = "SHA256SUMS";

  private static final String DISK_ENDING = ".qcow2";

  /**
   * One file in the archive.
   *
   * @param offset of its first byte in the archive
   */
  public record Entry(String name, long offset, long bytes) {
    /** The disk's option, as scsi0; empty for other files. */
    public Optional<String> disk() {
      return name.matches("[a-z]{2,10}[0-9]{1,2}\\.qcow2")
          ? Optional.of(name.substring(0, name.length() - DISK_ENDING.length()))
          : Optional.empty();
    }
  }

  /** What is known about an archive in which no damage was found. */
  public enum Verification {
    /** Every entry matches its digest. */
    VERIFIED("verified, all digests match"),
    /** The archive predates digests: only its structure was checked. */
    NO_DIGESTS("no digests, not verified");

    private final String text;

    Verification(String text) {
      this.text = text;
    }

    /** The result as logs state it. */
    public String text() {
      return text;
    }
  }

  private BackupArchive() {}

  /** The configuration and the disks, in order. Checks the structure, but reads no disk. */
  public static List<Entry> entries(Path archive) throws IOException {
    try (ArchiveReader reader = ArchiveReader.open(archive)) {
      return reader.entries();
    }
  }

  /** The text of the guest's configuration, checked against its digest if there is one. */
  public static byte[] config(Path archive) throws IOException {
    try (ArchiveReader reader = ArchiveReader.open(archive)) {
      return reader.file(CONFIG).orElseThrow();
    }
  }

  /** As {@link #config}, for the firewall rules. */
  public static Optional<byte[]> firewall(Path archive) throws IOException {
    try (ArchiveReader reader = ArchiveReader.open(archive)) {
      return reader.file(FIREWALL);
    }
  }

  /** The first bytes of a disk. */
  public static byte[] start(Path archive, Entry disk, int length) throws IOException {
    try (ArchiveReader reader = ArchiveReader.open(archive)) {
      return reader.read(disk.offset(), Math.min(length, disk.bytes()));
    }
  }

  /**
   * Reads the whole archive and compares each entry with its digest.
   *
   * @param percent supplies an entry's progress listener when reading it begins
   */
  public static Verification verify(Path archive, Function<Entry, IntConsumer> percent)
      throws IOException {
    try (ArchiveReader reader = ArchiveReader.open(archive)) {
      return reader.verify(percent);
    }
  }

  /** Writes an archive, one entry after the other. */
  public static final class Writer {
    private final FileChannel channel;
    private final long changedSeconds;
    private final List<Entry> written = new ArrayList<>();

    /** Where the next header goes; advances with each entry. */
    private long at;

    /**
     * @param channel an empty file, open for reading and writing
     */
    public Writer(FileChannel channel, long changedSeconds) {
      this.channel = channel;
      this.changedSeconds = changedSeconds;
    }

    public void config(String text) throws IOException {
      add(CONFIG, text.getBytes(StandardCharsets.UTF_8));
    }

    public void firewall(byte[] rules) throws IOException {
      add(FIREWALL, rules);
    }

    /** Returns the offset at which the next disk is to be written, up to the end of the file. */
    public long begin() throws IOException {
      write(new byte[TarHeader.LENGTH], at);
      return at + TarHeader.LENGTH;
    }

    /** Completes the entry of the disk that was begun. */
    public void end(String disk) throws IOException {
      close(disk + DISK_ENDING, channel.size() - at - TarHeader.LENGTH);
    }

    /**
     * Reads all entries back, appends their digests and flushes the archive.
     *
     * @param percent as for {@link BackupArchive#verify}
     */
    public void finish(Function<Entry, IntConsumer> percent) throws IOException {
      channel.force(true);
      SequencedMap<String, String> digests = new LinkedHashMap<>();
      for (Entry entry : written) {
        digests.put(entry.name(), Digests.of(channel, entry, percent.apply(entry)));
      }
      add(DIGESTS, Digests.format(digests));
      write(new byte[TarHeader.END_LENGTH], at);
      channel.force(true);
    }

    private void add(String name, byte[] content) throws IOException {
      write(content, at + TarHeader.LENGTH);
      close(name, content.length);
    }

    private void close(String name, long bytes) throws IOException {
      write(new TarHeader(name, bytes, true).bytes(changedSeconds), at);
      written.add(new Entry(name, at + TarHeader.LENGTH, bytes));
      at += TarHeader.LENGTH + TarHeader.padded(bytes);
    }

    private void write(byte[] content, long position) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes, position + bytes.position());
      }
    }
  }
}
