package org.quorate.api;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** One part of a form: it ends before the boundary, and what follows that can be read after it. */
final class UploadPart extends InputStream {
  private static final int CHUNK = 64 << 10;

  private final BufferedInputStream in;
  private final byte[] end;
  private boolean over;

  /** A stream whose first boundary stands at its very beginning. */
  static final class Preceded extends BufferedInputStream {
    Preceded(InputStream in) {
      super(new java.io.SequenceInputStream(new java.io.ByteArrayInputStream(LINE), in), 2 * CHUNK);
    }

    private static final byte[] LINE = {'\r', '\n'};
  }

  /**
   * @param in a {@link Preceded}, which all parts share
   * @param end a line's end and the boundary
   */
  UploadPart(InputStream in, byte[] end) {
    this.in = (BufferedInputStream) in;
    this.end = end;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    if (over || length == 0) {
      return over ? -1 : 0;
    }
    // Looks ahead by the boundary's length, so that a boundary is never read as content.
    int most = Math.min(length, CHUNK) + end.length;
    in.mark(most);
    byte[] ahead = in.readNBytes(most);
    in.reset();
    int found = indexOf(ahead);
    int content = found >= 0 ? found : ahead.length - end.length + 1;
    if (found < 0 && ahead.length < most) {
      throw new EOFException("the upload was interrupted");
    }
    int taken = Math.min(content, length);
    System.arraycopy(ahead, 0, to, offset, taken);
    in.skipNBytes(taken);
    if (found == taken) {
      in.skipNBytes(end.length);
      over = true;
      return taken == 0 ? -1 : taken;
    }
    return taken;
  }

  private int indexOf(byte[] text) {
    for (int i = 0; i + end.length <= text.length; i++) {
      if (text[i] == end[0] && Arrays.equals(text, i, i + end.length, end, 0, end.length)) {
        return i;
      }
    }
    return -1;
  }
}
