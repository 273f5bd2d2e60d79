package org.quorate.api.storagemodel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads a container's backup as docs/reference/datastore-containers.md specifies it. */
final class ContainerCatalog {
  private static final int TIME_BYTES = 12;

  private ContainerCatalog() {}

  /**
   * The {@link ContainerData} of each volume, without its trailing zeros.
   *
   * @param chunks a chunk's content by its digest
   */
  static Map<String, Content> volumes(
      String configuration, ByteBuffer catalog, Function<String, byte[]> chunks) {
    Map<String, Content> files = new HashMap<>();
    while (catalog.hasRemaining()) {
      ByteBuffer entry = ByteBuffer.wrap(text(catalog));
      String path = new String(text(entry), StandardCharsets.ISO_8859_1);
      if (path.endsWith("/data")) {
        files.put(path, Content.of(data(entry, chunks)).trimmed());
      }
    }
    GuestFile file = GuestFile.parse(0, "", true, configuration.lines().toList());
    Map<String, Content> volumes = new TreeMap<>();
    for (String key : file.disks().keySet()) {
      String mountPoint =
          key.equals("scsi0") ? "" : file.values().get(key).replaceFirst(".*,mp=([^,]*).*", "$1");
      volumes.put(key, files.getOrDefault(mountPoint + "/data", Content.zeros(0)));
    }
    return volumes;
  }

  private static byte[] data(ByteBuffer entry, Function<String, byte[]> chunks) {
    take(entry, 1 + 3 * Integer.BYTES); // type, mode, user, group
    byte[] data = new byte[Math.toIntExact(entry.getLong())];
    take(entry, TIME_BYTES);
    text(entry); // target
    take(entry, 2 * Integer.BYTES); // device
    for (int texts = 2 * entry.getInt(); texts > 0; texts--) {
      text(entry); // extended attributes
    }
    take(entry, Long.BYTES + TIME_BYTES); // inode, ctime
    ByteBuffer ranges = ByteBuffer.wrap(take(entry, entry.getInt() * 2 * Long.BYTES));
    ByteBuffer stored = ByteBuffer.allocate(data.length);
    for (int pieces = entry.getInt(); pieces > 0; pieces--) {
      stored.put(
          chunks.apply(HexFormat.of().formatHex(take(entry, DatastoreFiles.DIGEST_BYTES))),
          entry.getInt(),
          entry.getInt());
    }
    for (stored.flip(); ranges.hasRemaining(); ) {
      stored.get(data, (int) ranges.getLong(), (int) ranges.getLong());
    }
    return data;
  }

  private static byte[] text(ByteBuffer from) {
    return take(from, from.getInt());
  }

  private static byte[] take(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }
}
