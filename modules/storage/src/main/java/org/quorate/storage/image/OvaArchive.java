package org.quorate.storage.image;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The index of an OVA, a tar archive of an OVF descriptor and its images (DMTF DSP0243, 5.3).
 * Nothing is extracted: members are read in place. Only regular files without a directory are
 * accepted, so there are no links and no paths to follow.
 */
public final class OvaArchive {
  /** A VM has at most 57 disks; the rest is the descriptor, manifest and extended headers. */
  private static final int MAX_ENTRIES = 512;

  /** Extended headers hold a name and a few numbers. */
  private static final int MAX_EXTENDED_HEADER_BYTES = 16 << 10;

  private static final int BLOCK = 512;
  private static final int NAME_BYTES = 100;
  private static final int SIZE_AT = 124;
  private static final int SIZE_BYTES = 12;
  private static final int CHECKSUM_AT = 148;
  private static final int CHECKSUM_BYTES = 8;
  private static final int TYPE_AT = 156;

  private final FileRange file;

  /** By {@link #volumeName}; complete when the constructor returns. */
  private final Map<String, FileRange> members = new LinkedHashMap<>();

  /**
   * Reads the index.
   *
   * @throws InvalidInput if the file is no tar archive, is truncated, or has a link or a path in it
   */
  public OvaArchive(FileRange file) throws IOException {
    this.file = file;
    Map<String, String> extended = new LinkedHashMap<>();
    long position = 0;
    for (int entries = 0; ; entries++) {
      byte[] header = file.read(position, BLOCK);
      if (entries > 0 && (header.length == 0 || header[0] == 0)) {
        return;
      }
      if (header.length < BLOCK
          || number(text(header, CHECKSUM_AT, CHECKSUM_BYTES), 8) != sum(header)) {
        throw invalid(Message.of("ova.not-tar", "it is not an uncompressed tar archive"));
      }
      if (entries == MAX_ENTRIES) {
        throw invalid(
            Message.of(
                "archive.too-many-files", "it exceeds the limit of {max} files", MAX_ENTRIES));
      }
      position += BLOCK;
      long size = extended.containsKey("size") ? number(extended.get("size"), 10) : size(header);
      if (size < 0 || size > file.bytes() - position) {
        throw invalid(Message.of("ova.truncated", "it is truncated"));
      }
      take(header, position, size, extended);
      position += Math.ceilDiv(size, BLOCK) * BLOCK;
    }
  }

  /**
   * @param extended what pax and GNU headers say about the next member
   */
  private void take(byte[] header, long position, long size, Map<String, String> extended)
      throws IOException {
    String name =
        extended.getOrDefault("path", text(header, 0, NAME_BYTES)).replaceFirst("^\\./", "");
    switch (header[TYPE_AT]) {
      case 'x' -> {
        takePaxRecords(extension(position, size), extended);
        return;
      }
      case 'L' -> {
        extended.put("path", text(extension(position, size), 0, (int) size));
        return;
      }
      case 'g' -> {} // defaults for times and owners
      case '0', 0 -> add(name, position, size);
      default -> {
        if (header[TYPE_AT] != '5' || !name.isEmpty()) { // "./" is what 'tar -c .' begins with
          throw invalid(
              Message.of(
                  "ova.special-entry",
                  "its entry '{name}' is not a regular file",
                  Quoted.of(name)));
        }
      }
    }
    extended.clear();
  }

  /** Each record is "LENGTH KEY=VALUE\n", and LENGTH counts all its bytes (pax(1p)). */
  private void takePaxRecords(byte[] records, Map<String, String> extended) {
    String bytes = new String(records, StandardCharsets.ISO_8859_1);
    for (int start = 0; start < records.length && records[start] != 0; ) {
      int blank = bytes.indexOf(' ', start);
      int equals = bytes.indexOf('=', start);
      long end = blank < 0 ? -1 : start + number(bytes.substring(start, blank), 10);
      if (equals < blank
          || end <= equals + 1
          || end > records.length
          || records[(int) end - 1] != '\n') {
        throw invalid(Message.of("ova.header-damaged", "an extended tar header is damaged"));
      }
      String key = bytes.substring(blank + 1, equals);
      if (key.startsWith("GNU.sparse")) {
        throw invalid(Message.of("ova.sparse-file", "it contains a sparse file"));
      }
      if (key.equals("path") || key.equals("size")) {
        extended.put(key, text(records, equals + 1, (int) end - equals - 2));
      }
      start = (int) end;
    }
  }

  private void add(String name, long position, long size) {
    if (name.isEmpty() || name.equals("..") || name.contains("/") || name.contains("\\")) {
      throw invalid(
          Message.of(
              "ova.path-entry", "its entry '{name}' is a path, not a file name", Quoted.of(name)));
    }
    String key = volumeName(name);
    FileRange member = file.member(position, size, key);
    // macOS adds a "._NAME" with extended attributes for each file.
    if (!name.startsWith("._") && members.putIfAbsent(key, member) != null) {
      throw invalid(
          Message.of("ova.duplicate-entry", "it has two files named '{name}'", Quoted.of(key)));
    }
  }

  private byte[] extension(long position, long size) throws IOException {
    if (size > MAX_EXTENDED_HEADER_BYTES) {
      throw invalid(
          Message.of(
              "ova.header-too-large",
              "an extended tar header exceeds the limit of {max} KiB",
              (MAX_EXTENDED_HEADER_BYTES >> 10)));
    }
    return file.read(position, (int) size);
  }

  /** Sizes of 8 GiB and more are binary in GNU tar's format. */
  private static long size(byte[] header) {
    return header[SIZE_AT] < 0
        ? ByteBuffer.wrap(header).getLong(SIZE_AT + SIZE_BYTES - Long.BYTES)
        : number(text(header, SIZE_AT, SIZE_BYTES), 8);
  }

  /** Negative if the text is no number. */
  private static long number(String text, int radix) {
    try {
      return Long.parseLong(text.strip(), radix);
    } catch (NumberFormatException none) {
      return -1;
    }
  }

  private static long sum(byte[] header) {
    long sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= CHECKSUM_AT && i < CHECKSUM_AT + CHECKSUM_BYTES ? ' ' : header[i] & 0xff;
    }
    return sum;
  }

  private static String text(byte[] header, int at, int length) {
    return new String(header, at, length, StandardCharsets.UTF_8).replaceFirst("(?s)\0.*", "");
  }

  private InvalidInput invalid(Message why) {
    return new InvalidInput(
        Message.of(
            "ova.invalid",
            "'{file}' is not a valid OVA: {why}. Export the VM again",
            file.label(),
            why));
  }

  /** A member's name as the last part of a volume id, which has no blanks and the like. */
  public static String volumeName(String member) {
    return member.replaceAll("[^A-Za-z0-9_.+-]", "_").replaceFirst("^(?=[_.+-])", "0");
  }

  /**
   * A member, by its own name or its {@link #volumeName}.
   *
   * @throws InvalidInput if there is none
   */
  public FileRange member(String name) {
    return Optional.ofNullable(members.get(volumeName(name)))
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ova.member-missing",
                    "OVA '{file}' contains no file '{name}': the API call 'import-metadata' lists its disks",
                    file.label(),
                    Quoted.of(name))));
  }

  /** The OVF descriptor, which the standard puts first. */
  public FileRange descriptor() {
    return members.entrySet().stream()
        .filter(member -> member.getKey().toLowerCase(Locale.ROOT).endsWith(".ovf"))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseThrow(() -> invalid(Message.of("ova.no-descriptor", "it has no .ovf descriptor")));
  }

  List<FileRange> members() {
    return List.copyOf(members.values());
  }
}
