package org.quorate.model.io;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole file or stream into memory, up to a size limit. The methods replace {@code
 * Files.readAllBytes}, {@code readString}, {@code readAllLines} and {@code
 * InputStream.readAllBytes} and throw the same exceptions, plus {@link TooLargeException}. The
 * limit applies to the bytes read, so it also holds for devices, pipes and files that grow.
 *
 * @param maxBytes the largest size that is accepted
 */
public record ReadLimit(int maxBytes) {
  private static final int KIB = 1024;
  private static final int MIB = KIB * KIB;
  private static final int USUAL_BYTES = 16 * KIB;

  /**
   * Most files have a few bytes, and a new buffer would cost more than reading them. Null while in
   * use.
   */
  private static final AtomicReference<byte @Nullable []> SPARE = new AtomicReference<>();

  /**
   * For configuration, state and kernel files and the output of programs. Files in {@code /etc/pve}
   * have at most 1 MiB; {@code /proc/cpuinfo} of 2,048 processors has about 4 MiB.
   */
  public static final ReadLimit DEFAULT = mebibytes(8);

  public ReadLimit {
    if (maxBytes < 0 || maxBytes == Integer.MAX_VALUE) {
      throw new IllegalArgumentException("invalid size limit: " + maxBytes);
    }
  }

  public static ReadLimit kibibytes(int count) {
    return new ReadLimit(Math.multiplyExact(count, KIB));
  }

  public static ReadLimit mebibytes(int count) {
    return new ReadLimit(Math.multiplyExact(count, MIB));
  }

  public byte[] readBytes(Path file) throws IOException {
    byte[] buffer =
        Objects.requireNonNullElseGet(SPARE.getAndSet(null), () -> new byte[USUAL_BYTES]);
    try (InputStream in = Files.newInputStream(file)) {
      int count = in.readNBytes(buffer, 0, Math.min(buffer.length, maxBytes + 1));
      if (count < buffer.length && count <= maxBytes) {
        return Arrays.copyOf(buffer, count);
      }
      return readBytes(
          new SequenceInputStream(new ByteArrayInputStream(buffer, 0, count), in),
          "'" + file + "'");
    } finally {
      SPARE.set(buffer);
    }
  }

  /**
   * Reads to the end of the stream and leaves it open.
   *
   * @param source what the stream is, for the error message: {@code the output of systemctl}
   */
  public byte[] readBytes(InputStream in, String source) throws IOException {
    byte[] bytes = in.readNBytes(maxBytes + 1);
    if (bytes.length > maxBytes) {
      throw new TooLargeException(source, this);
    }
    return bytes;
  }

  /** Throws {@link java.nio.charset.MalformedInputException} if the file is not UTF-8. */
  public String readString(Path file) throws IOException {
    return readString(file, StandardCharsets.UTF_8);
  }

  public String readString(Path file, Charset charset) throws IOException {
    byte[] bytes = readBytes(file);
    String text = new String(bytes, charset);
    // Only a decoder tells malformed input from a replacement character in the file.
    return text.indexOf('\uFFFD') < 0
        ? text
        : charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }

  /** Throws {@link java.nio.charset.MalformedInputException} if the file is not UTF-8. */
  public List<String> readLines(Path file) throws IOException {
    return readLines(file, StandardCharsets.UTF_8);
  }

  /** The lines without their terminators, as an unmodifiable list. */
  public List<String> readLines(Path file, Charset charset) throws IOException {
    return readString(file, charset).lines().toList();
  }

  @Override
  public String toString() {
    if (maxBytes >= MIB && maxBytes % MIB == 0) {
      return maxBytes / MIB + " MiB";
    }
    return maxBytes >= KIB && maxBytes % KIB == 0 ? maxBytes / KIB + " KiB" : maxBytes + " bytes";
  }
}
