package org.quorate.clusterfs.history.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Contents as they stand in the history: zlib's format (RFC 1950), fastest level. For one thread;
 * its 256 KiB of tables serve all contents, for making them takes longer than a small file.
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
    deflater.setInput(NOTHING); // or it would keep a file that the tree has replaced
    return out.toByteArray();
  }

  /**
   * @param size of the content, so that a damaged one cannot grow without end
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
