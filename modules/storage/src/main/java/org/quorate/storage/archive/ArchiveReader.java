package org.quorate.storage.archive;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.storage.archive.BackupArchive.Entry;
import org.quorate.storage.archive.BackupArchive.Verification;

/** An open archive whose structure has been checked. Damage is reported as {@link InvalidInput}. */
final class ArchiveReader implements Closeable {
  /** Of the configuration and the digests; no file in /etc/pve is larger. */
  private static final int MAX_TEXT_BYTES = 1 << 20;

  /** A guest has fewer than 70 drives. */
  private static final int MAX_ENTRIES = 256;

  /** tar(1) pads an archive with zeros to its record size, 10 KiB by default. */
  private static final int MAX_TRAILER_BYTES = 1 << 20;

  private final Path path;
  private final FileChannel channel;

  /** Without the entry of the digests; filled by {@link #open}. */
  private final List<Entry> entries = new ArrayList<>();

  /** By entry name; filled by {@link #open}, and empty for an archive without digests. */
  private Map<String, String> digests = Map.of();

  private ArchiveReader(Path path) throws IOException {
    this.path = path;
    this.channel = FileChannel.open(path, StandardOpenOption.READ);
  }

  static ArchiveReader open(Path path) throws IOException {
    ArchiveReader reader = new ArchiveReader(path);
    boolean valid = false;
    try {
      reader.readDigests(reader.readHeaders());
      if (reader.entries.isEmpty()
          || !reader.entries.getFirst().name().equals(BackupArchive.CONFIG)) {
        throw reader.foreign();
      }
      valid = true;
      return reader;
    } finally {
      if (!valid) {
        reader.close();
      }
    }
  }

  /** Returns whether a header announces digests. */
  private boolean readHeaders() throws IOException {
    if (channel.size() < TarHeader.LENGTH) {
      throw foreign();
    }
    boolean announced = false;
    long at = 0;
    for (byte[] block = block(at); !isZero(block); block = block(at)) {
      Optional<TarHeader> header = TarHeader.parse(block);
      if (header.isEmpty()) {
        throw at == 0
            ? foreign()
            : damaged(
                Message.of("archive.invalid-header", "the header at byte {offset} is invalid", at));
      }
      Entry entry = new Entry(header.get().name(), at + TarHeader.LENGTH, header.get().bytes());
      if (entry.bytes() > channel.size() - entry.offset()) {
        throw damaged(
            Message.of(
                "archive.truncated-entry",
                "it is truncated in the middle of {entry}",
                quoted(entry)));
      }
      if (entries.size() == MAX_ENTRIES) {
        throw damaged(
            Message.of(
                "archive.too-many-files", "it exceeds the limit of {max} files", MAX_ENTRIES));
      }
      if (entries.stream().anyMatch(other -> other.name().equals(entry.name()))) {
        throw damaged(
            Message.of("archive.duplicate-entry", "it contains {entry} twice", quoted(entry)));
      }
      entries.add(entry);
      announced |= header.get().withDigests();
      at = entry.offset() + TarHeader.padded(entry.bytes());
    }
    // A header that was overwritten with zeros looks like the end, but data follows it.
    long trailer = channel.size() - at;
    if (trailer > MAX_TRAILER_BYTES || !isZero(read(at, Math.max(trailer, TarHeader.END_LENGTH)))) {
      throw damaged(
          Message.of("archive.trailing-data", "data follows the end marker at byte {offset}", at));
    }
    return announced;
  }

  private void readDigests(boolean announced) throws IOException {
    Optional<Entry> list =
        entries.stream().filter(entry -> entry.name().equals(BackupArchive.DIGESTS)).findAny();
    if (list.isEmpty()) {
      if (announced) {
        throw damaged(
            Message.of(
                "archive.digests-missing",
                "its digests ('{file}') are missing",
                BackupArchive.DIGESTS));
      }
      return;
    }
    entries.remove(list.get());
    requireZeroPadding(list.get());
    SequencedMap<String, String> listed =
        Digests.parse(text(list.get()))
            .orElseThrow(() ->
                damaged(
                    Message.of(
                        "archive.digests-invalid",
                        "{entry} is not a list of digests",
                        quoted(list.get()))));
    List<String> found = entries.stream().map(Entry::name).toList();
    if (!found.equals(List.copyOf(listed.keySet()))) {
      throw damaged(
          Message.of(
              "archive.digests-differ",
              "its digests are for {listed}, but it contains {found}",
              Quoted.of(listed.keySet().toString()),
              Quoted.of(found.toString())));
    }
    digests = listed;
  }

  List<Entry> entries() {
    return List.copyOf(entries);
  }

  /** A text file, checked against its digest if there is one. */
  Optional<byte[]> file(String name) throws IOException {
    Entry entry = entries.stream().filter(one -> one.name().equals(name)).findAny().orElse(null);
    if (entry == null) {
      return Optional.empty();
    }
    byte[] text = text(entry);
    if (!digests.isEmpty()) {
      requireDigest(entry, Digests.of(text));
    }
    return Optional.of(text);
  }

  Verification verify(Function<Entry, IntConsumer> percent) throws IOException {
    if (digests.isEmpty()) {
      return Verification.NO_DIGESTS;
    }
    for (Entry entry : entries) {
      requireDigest(entry, Digests.of(channel, entry, percent.apply(entry)));
      requireZeroPadding(entry);
    }
    return Verification.VERIFIED;
  }

  private void requireDigest(Entry entry, String actual) {
    if (!actual.equals(digests.get(entry.name()))) {
      throw damaged(
          Message.of(
              "archive.digest-mismatch",
              "{entry} does not match its SHA-256 digest",
              quoted(entry)));
    }
  }

  private void requireZeroPadding(Entry entry) throws IOException {
    long padding = TarHeader.padded(entry.bytes()) - entry.bytes();
    if (!isZero(read(entry.offset() + entry.bytes(), padding))) {
      throw damaged(
          Message.of(
              "archive.padding", "the padding after {entry} was overwritten", quoted(entry)));
    }
  }

  private byte[] text(Entry entry) throws IOException {
    if (entry.bytes() > MAX_TEXT_BYTES) {
      throw damaged(
          Message.of(
              "archive.entry-too-large",
              "{entry} exceeds the limit of {max} bytes",
              quoted(entry),
              MAX_TEXT_BYTES));
    }
    return read(entry.offset(), entry.bytes());
  }

  private byte[] block(long at) throws IOException {
    return read(at, TarHeader.LENGTH);
  }

  byte[] read(long at, long length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length));
    while (bytes.hasRemaining()) {
      if (channel.read(bytes, at + bytes.position()) < 0) {
        throw damaged(
            Message.of("archive.truncated-at", "it is truncated at byte {offset}", channel.size()));
      }
    }
    return bytes.array();
  }

  private static boolean isZero(byte[] bytes) {
    return Arrays.equals(bytes, new byte[bytes.length]);
  }

  private static String quoted(Entry entry) {
    return "'" + Quoted.of(entry.name()) + "'";
  }

  private InvalidInput damaged(Message why) {
    return new InvalidInput(
        Message.of(
            "archive.damaged",
            "backup '{name}' is damaged: {why}. Use another backup or another copy of it",
            path,
            why));
  }

  private InvalidInput foreign() {
    return new InvalidInput(
        Message.of(
            "archive.unreadable",
            "cannot read backup '{name}': its header is damaged, or its format is not supported. A VM's backup is a tar archive of Quorate or a VMA archive (.vma) of Proxmox VE",
            path.getFileName()));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
