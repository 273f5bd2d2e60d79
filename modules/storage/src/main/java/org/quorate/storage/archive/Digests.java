package org.quorate.storage.archive;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The SHA-256 digests of an archive's entries, in the format of sha256sum(1). */
final class Digests {
  private static final Pattern LINE = Pattern.compile("([0-9a-f]{64})  ([!-~]{1,100})\n");

  /** Large enough that system calls do not matter beside the hashing. */
  private static final int BUFFER_BYTES = 1 << 20;

  private static final int PERCENT = 100;

  private Digests() {}

  static byte[] format(SequencedMap<String, String> byName) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, String> entry : byName.entrySet()) {
      text.append(entry.getValue()).append("  ").append(entry.getKey()).append('\n');
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /** The digests by entry name, in order; empty unless {@link #format} could have written this. */
  static Optional<SequencedMap<String, String>> parse(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    SequencedMap<String, String> byName = new LinkedHashMap<>();
    Matcher line = LINE.matcher(text);
    for (int at = 0; at < text.length(); at = line.end()) {
      if (!line.region(at, text.length()).lookingAt()
          || byName.put(line.group(2), line.group(1)) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(byName);
  }

  static String of(byte[] bytes) {
    return HexFormat.of().formatHex(sha256().digest(bytes));
  }

  /** Reads an entry, without a time limit; an interrupt ends it. */
  static String of(FileChannel archive, BackupArchive.Entry entry, IntConsumer percent)
      throws IOException {
    MessageDigest digest = sha256();
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, entry.bytes()));
    long done = 0;
    while (done < entry.bytes()) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), entry.bytes() - done));
      if (archive.read(buffer, entry.offset() + done) < 0) {
        throw new EOFException("the archive is truncated in the middle of '" + entry.name() + "'");
      }
      done += buffer.position();
      digest.update(buffer.flip());
      percent.accept((int) (done * PERCENT / entry.bytes()));
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }
}
