package org.quorate.container.rootfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/**
 * Writes what precedes a file's data in a pax archive, with GNU tar's sparse format 1.0 (tar(5)).
 */
public final class PaxHeaders {
  /** The extended header, its records and the file's header. */
  public static final int MIN_BLOCKS = 3;

  private static final int NAME_BYTES = 100;
  private static final long MAX_ID = 07777777;
  private static final long MAX_NUMBER = 077777777777L;

  private PaxHeaders() {}

  /**
   * The file's path and target are written as they are. The ranges' data must follow, padded to a
   * block.
   */
  public static byte[] of(TreeFile file, List<DataRange> ranges) {
    long data = DataRange.total(ranges);
    String name = file.path() + (file.kind() == TreeFile.Kind.DIRECTORY ? "/" : "");
    StringBuilder records = new StringBuilder();
    String map = "";
    if (data < file.size()) {
      records.append(record("GNU.sparse.major", "1")).append(record("GNU.sparse.minor", "0"));
      records
          .append(record("GNU.sparse.name", name))
          .append(record("GNU.sparse.realsize", Long.toString(file.size())));
      name = "GNUSparseFile.0/" + file.name();
      map = sparseMap(file.size(), ranges);
    } else if (name.length() > NAME_BYTES) {
      records.append(record("path", name));
    }
    addMetadata(file, records);
    return (block(file, "PaxHeader", 'x', records.length())
            + padded(records.toString())
            + block(file, name, file.kind().flag(), map.length() + data)
            + map)
        .getBytes(ISO_8859_1);
  }

  private static void addMetadata(TreeFile file, StringBuilder records) {
    if (file.target().length() > NAME_BYTES) {
      records.append(record("linkpath", file.target()));
    }
    if (Math.max(file.uid(), file.gid()) > MAX_ID) {
      records
          .append(record("uid", Long.toString(file.uid())))
          .append(record("gid", Long.toString(file.gid())));
    }
    BigDecimal seconds =
        BigDecimal.valueOf(file.modified().getEpochSecond())
            .add(BigDecimal.valueOf(file.modified().getNano(), 9));
    records.append(record("mtime", seconds.toPlainString()));
    new TreeMap<>(file.attributes())
        .forEach((key, value) -> {
          String escaped = key.replace("%", "%25").replace("=", "%3D");
          records.append(
              key.startsWith(MappedAttributes.ACL)
                  ? record(
                      ArchiveAcls.TEXT + escaped.substring(MappedAttributes.ACL.length()),
                      ArchiveAcls.decode(value))
                  : record("SCHILY.xattr." + escaped, value));
        });
  }

  private static String sparseMap(long size, List<DataRange> ranges) {
    StringBuilder map = new StringBuilder().append(ranges.size() + 1).append('\n');
    ranges.forEach(
        range -> map.append(range.offset()).append('\n').append(range.length()).append('\n'));
    return padded(map.append(size).append("\n0\n").toString());
  }

  /** {@code LENGTH KEY=VALUE\n}, where the length includes its own digits. */
  static String record(String key, String value) {
    String rest = " " + key + "=" + value + "\n";
    int digits = Integer.toString(rest.length()).length();
    return (rest.length() + Integer.toString(rest.length() + digits).length()) + rest;
  }

  private static String block(TreeFile file, String name, char type, long bytes) {
    ByteBuffer block = ByteBuffer.allocate(TarReader.BLOCK);
    block.put(0, name.getBytes(ISO_8859_1), 0, Math.min(name.length(), NAME_BYTES));
    block.put(108, TarReader.octal(Math.min(file.uid(), MAX_ID), 8));
    block.put(116, TarReader.octal(Math.min(file.gid(), MAX_ID), 8));
    if (bytes <= MAX_NUMBER) {
      block.put(124, TarReader.octal(bytes, 12));
    } else {
      block.put(124, (byte) 0x80).putLong(128, bytes);
    }
    block.put(
        136, TarReader.octal(Math.clamp(file.modified().getEpochSecond(), 0, MAX_NUMBER), 12));
    block.put(156, (byte) type);
    block.put(
        157, file.target().getBytes(ISO_8859_1), 0, Math.min(file.target().length(), NAME_BYTES));
    block.put(257, ("ustar\0" + "00").getBytes(ISO_8859_1));
    block.put(329, TarReader.octal(file.major(), 8)).put(337, TarReader.octal(file.minor(), 8));
    TarReader.setNumber(block.array(), 0, 100, 8, file.mode()); // last: it also sets the checksum
    return new String(block.array(), ISO_8859_1);
  }

  private static String padded(String text) {
    return text + "\0".repeat(Math.floorMod(-text.length(), TarReader.BLOCK));
  }
}
