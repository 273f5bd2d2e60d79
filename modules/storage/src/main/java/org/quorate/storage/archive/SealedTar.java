package org.quorate.storage.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.quorate.storage.archive.BackupArchive.Verification;

/**
 * A tar stream whose last block, after tar's end marker, is the SHA-256 digest of all blocks before
 * it. tar(1) ignores that block, and the first header announces it. See
 * docs/internals/design/0015-backup-format.md.
 */
public final class SealedTar {
  private static final int BLOCK = TarHeader.LENGTH;

  private SealedTar() {}

  private static byte[] seal(MessageDigest digest) {
    String text = "quorate-sha256 " + HexFormat.of().formatHex(digest.digest()) + "\n";
    return Arrays.copyOf(text.getBytes(StandardCharsets.US_ASCII), BLOCK);
  }

  /** Writes one file, then the caller's tar archive, then the digest. */
  public static final class Writer {
    private final DigestOutputStream out;

    public Writer(OutputStream target, String name, byte[] content, long changedSeconds)
        throws IOException {
      out = new DigestOutputStream(target, Digests.sha256());
      add(name, content, changedSeconds);
    }

    /** Writes another file; call it before {@link #rest}. */
    public void add(String name, byte[] content, long changedSeconds) throws IOException {
      out.write(new TarHeader(name, content.length, true).bytes(changedSeconds));
      out.write(Arrays.copyOf(content, (int) TarHeader.padded(content.length)));
    }

    /** Takes a complete, uncompressed archive. */
    public OutputStream rest() {
      return out;
    }

    /** Appends the digest, and leaves the target open. */
    public void finish() throws IOException {
      out.on(false);
      out.write(seal(out.getMessageDigest()));
    }
  }

  /** Passes an uncompressed archive through and computes its digest. */
  public static final class Reader extends InputStream {
    private final InputStream in;
    private final MessageDigest digest = Digests.sha256();
    private final byte[] first = new byte[BLOCK];

    /** The latest bytes, which are not in the digest because they may be the last block. */
    private final byte[] last = new byte[BLOCK];

    /** How many bytes have been read. */
    private long position;

    public Reader(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      int count = in.read(into, offset, length);
      if (count <= 0) {
        return count;
      }
      int held = (int) Math.min(position, BLOCK);
      System.arraycopy(into, offset, first, held, Math.min(count, BLOCK - held));
      int kept = Math.min(count, BLOCK);
      int released = Math.max(0, held + kept - BLOCK);
      digest.update(last, 0, released);
      digest.update(into, offset, count - kept);
      System.arraycopy(last, released, last, 0, held - released);
      System.arraycopy(into, offset + count - kept, last, held - released, kept);
      position += count;
      return count;
    }

    /**
     * Call once, at the end of the stream.
     *
     * @return empty if the announced digest is missing or does not match
     */
    public Optional<Verification> result() {
      if (TarHeader.parse(first).filter(TarHeader::withDigests).isEmpty()) {
        return Optional.of(Verification.NO_DIGESTS);
      }
      return Optional.of(Verification.VERIFIED).filter(_ -> Arrays.equals(last, seal(digest)));
    }
  }
}
