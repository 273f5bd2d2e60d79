package org.quorate.clusterfs.client.status;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.StoredJson;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** JSON in gzip, for status values that may exceed the store's limit of 32 KiB as text. */
public final class CompressedJson {
  /** What a status value can hold. */
  public static final int MAX_BYTES = 30_000;

  private static final ReadLimit INFLATED = ReadLimit.mebibytes(2);

  private CompressedJson() {}

  public static byte[] bytes(Object value) {
    return deflated(JsonMapper.shared().writeValueAsBytes(value));
  }

  /** As {@link #bytes}, with the codes of its messages if they fit into a status value. */
  public static byte[] codedBytes(Object value) {
    byte[] coded = deflated(StoredJson.text(value).getBytes(StandardCharsets.UTF_8));
    return coded.length <= MAX_BYTES ? coded : bytes(value);
  }

  private static byte[] deflated(byte[] json) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(json);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return out.toByteArray();
  }

  /** Empty if the value is damaged or has another format. */
  public static <T> Optional<T> read(byte[] value, Class<T> type) {
    try {
      return inflated(value)
          .map(json ->
              type.isRecord()
                  ? StoredJson.read(new String(json, StandardCharsets.UTF_8), type)
                  : JsonMapper.shared().readValue(json, type));
    } catch (JacksonException unreadable) {
      return Optional.empty();
    }
  }

  /** The JSON text; empty if the value is damaged or has another format. */
  public static Optional<byte[]> inflated(byte[] value) {
    try (GZIPInputStream gzip = new GZIPInputStream(new ByteArrayInputStream(value))) {
      return Optional.of(INFLATED.readBytes(gzip, "a status value"));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
