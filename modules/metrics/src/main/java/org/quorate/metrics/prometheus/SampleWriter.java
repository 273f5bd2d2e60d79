package org.quorate.metrics.prometheus;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Writes the lines of an {@link Exposition}; each family's header precedes its first sample. */
final class SampleWriter {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final byte[] NOTHING = {};
  private static final byte[] AFTER_LABELS = {'}', ' '};
  private static final byte[] NEWLINE = {'\n'};

  private final OutputStream out;

  /** A BufferedOutputStream would take a lock for each of a million small writes. */
  private final byte[] buffer = new byte[BUFFER_BYTES];

  private int length;

  /** The current family's name. */
  private byte[] name = NOTHING;

  /** The current family's header; empty once it is written. */
  private byte[] header = NOTHING;

  SampleWriter(OutputStream out) {
    this.out = out;
  }

  void family(String family, String type, String help) {
    name = family.getBytes(UTF_8);
    header =
        ("# HELP " + family + " " + help + "\n# TYPE " + family + " " + type + "\n")
            .getBytes(UTF_8);
  }

  /** Writes a sample from the results of {@link #start} and {@link #end}. */
  void sample(byte[] start, byte[] end) throws IOException {
    if (header.length > 0) {
      put(header);
      header = NOTHING;
    }
    put(name);
    put(start);
    put(end);
  }

  /** Writes a sample with one label. */
  void sample(byte[] start, Number value) throws IOException {
    sample(start, AFTER_LABELS);
    put(text(value).getBytes(ISO_8859_1));
    put(NEWLINE);
  }

  /** Writes a sample without labels. */
  void sample(Number value) throws IOException {
    sample(NOTHING, (" " + text(value) + "\n").getBytes(UTF_8));
  }

  void samples(byte[] start, byte[][] ends) throws IOException {
    for (byte[] end : ends) {
      sample(start, end);
    }
  }

  /** A sample's first label. */
  static byte[] start(Object label, Object value) {
    return ("{" + label + "=\"" + escaped(value) + "\"").getBytes(UTF_8);
  }

  /** A sample's other labels, as alternating names and values, and its value. */
  static byte[] end(Number value, List<?> labels) {
    StringBuilder text = new StringBuilder(32 + 16 * labels.size());
    for (int i = 0; i < labels.size(); i += 2) {
      text.append(',')
          .append(labels.get(i))
          .append("=\"")
          .append(escaped(labels.get(i + 1)))
          .append('"');
    }
    return text.append("} ").append(text(value)).append('\n').toString().getBytes(UTF_8);
  }

  private static String text(Number value) {
    double real = value.doubleValue();
    return !Double.isInfinite(real) ? value.toString() : real > 0 ? "+Inf" : "-Inf";
  }

  private static String escaped(Object value) {
    String text = value.toString();
    return text.indexOf('\\') < 0 && text.indexOf('"') < 0 && text.indexOf('\n') < 0
        ? text
        : text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  private void put(byte[] bytes) throws IOException {
    if (bytes.length > buffer.length - length) {
      flush();
      out.write(bytes);
    } else {
      System.arraycopy(bytes, 0, buffer, length, bytes.length);
      length += bytes.length;
    }
  }

  void flush() throws IOException {
    out.write(buffer, 0, length);
    length = 0;
  }
}
