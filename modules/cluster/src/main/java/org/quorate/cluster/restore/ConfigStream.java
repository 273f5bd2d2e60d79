package org.quorate.cluster.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.tree.Path;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.StorageId;

/**
 * The files of {@code /etc/pve} as a backup holds them: each path and content follows its length.
 */
public final class ConfigStream {
  /** With one datastore's key, nobody may get another's. It also matches their temporary files. */
  private static final Pattern ENCRYPTION_KEY =
      Pattern.compile("(?s)priv/storage/.*\\.enc.*(?<!\\.pw)");

  private static final int MAX_PATH_BYTES = 4096;

  /** The paths do not count towards the size limit of /etc/pve. */
  private static final int MAX_NAMES_BYTES = 32 << 20;

  private ConfigStream() {}

  /** The parts of a stream that is stored in clear text, and thus has no secrets. */
  static List<ByteBuffer> encodeWithoutSecrets(SortedMap<String, byte[]> files) {
    SortedMap<String, byte[]> restorable = new TreeMap<>(files);
    restorable.keySet().removeIf(ConfigStream::isNeverSaved);
    return encode(OmittedSecrets.strip(restorable));
  }

  private static boolean isNeverSaved(String path) {
    return ENCRYPTION_KEY.matcher(path).matches() || Path.isMigrationSecret(path);
  }

  /** The parts of the stream, without the storages' encryption keys and migrations' tokens. */
  static List<ByteBuffer> encode(SortedMap<String, byte[]> files) {
    List<ByteBuffer> parts = new ArrayList<>();
    files.forEach((path, content) -> {
      if (!isNeverSaved(path)) {
        byte[] name = path.getBytes(UTF_8);
        parts.add(
            ByteBuffer.allocate(2 * Integer.BYTES + name.length)
                .putInt(name.length)
                .put(name)
                .putInt(content.length)
                .flip());
        parts.add(ByteBuffer.wrap(content));
      }
    });
    parts.add(ByteBuffer.allocate(Integer.BYTES)); // an empty path ends it
    return parts;
  }

  /**
   * @param source the storage from which it is read
   */
  public static SavedFiles decode(InputStream in, StorageId source) throws IOException {
    SortedMap<String, byte[]> files = new TreeMap<>();
    long bytes = 0;
    for (byte[] name = field(in, MAX_PATH_BYTES);
        name.length > 0;
        name = field(in, MAX_PATH_BYTES)) {
      String path = new String(name, UTF_8);
      byte[] content =
          field(
              in,
              path.equals(OmittedSecrets.PATH)
                  ? MAX_NAMES_BYTES
                  : SavedFiles.FILE_LIMIT.maxBytes());
      bytes += name.length + content.length;
      require(Stream.of("//", "/./", "/../", "\0").noneMatch(("/" + path + "/")::contains));
      require(files.put(path, content) == null && files.size() <= View.Usage.ENTRIES_MAX);
      require(bytes <= View.Usage.BYTES_MAX + MAX_NAMES_BYTES);
    }
    require(in.read() < 0);
    return new SavedFiles(files, true, Optional.of(source));
  }

  private static byte[] field(InputStream in, long maxBytes) throws IOException {
    int length = ByteBuffer.wrap(exactly(in, Integer.BYTES)).getInt();
    require(length >= 0 && length <= maxBytes);
    return exactly(in, length);
  }

  private static byte[] exactly(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    require(bytes.length == length);
    return bytes;
  }

  static void require(boolean valid) {
    if (!valid) {
      throw invalid();
    }
  }

  static InvalidInput invalid() {
    return new InvalidInput(
        Message.of(
            "config-backup.invalid",
            "the backup is not a valid copy of /etc/pve: use another backup"));
  }
}
