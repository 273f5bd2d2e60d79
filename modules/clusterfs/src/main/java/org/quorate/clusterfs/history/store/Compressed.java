package org.quorate.clusterfs.history.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Compresses contents for the history, in zlib's format (RFC 1950) at the fastest level. Not
 * thread-safe. Its 256 KiB of tables are reused, because creating them takes longer than
 * compressing a small file.
 */
final class Compressed implements AutoCloseable {
  private static final int CHUNK = 16 << 10;

  private static final byte[] NOTHING = {};

  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
  private final byte[] chunk = new byte[CHUNK];

  byte[] of(byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(content.length / 2 + 64);
    deflater.reset();
    deflater.setInput(content);
    deflater.finish();
    while (!deflater.finished()) {
      out.write(chunk, 0, deflater.deflate(chunk));
    }
    deflater.setInput(
        NOTHING); // otherwise the deflater would retain a file that the tree has replaced
    return out.toByteArray();
  }

  /**
   * @param size of the content, so that damaged data cannot expand without limit
   */
  static byte[] content(byte[] compressed, int size) throws IOException {
    byte[] content = new byte[size];
    try (Inflater inflater = new Inflater()) {
      inflater.setInput(compressed);
      int filled = 0;
      while (filled < size) {
        int n = inflater.inflate(content, filled, size - filled);
        if (n == 0) {
          throw new IOException("a history entry is damaged: it is truncated");
        }
        filled += n;
      }
      return content;
    } catch (DataFormatException damaged) {
      throw new IOException("a history entry is damaged", damaged);
    }
  }

  @Override
  public void close() {
    deflater.close();
  }
}
