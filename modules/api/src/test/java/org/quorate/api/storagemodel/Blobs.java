package org.quorate.api.storagemodel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Decodes blobs as docs/reference/datastore-format.md specifies, without the product's code. */
final class Blobs {
  static final Blobs UNENCRYPTED = new Blobs(Optional.empty());

  private static final long PLAIN = 0x42ab3807be8370a1L;
  private static final long COMPRESSED = 0x31b958426fb6a37fL;
  private static final long ENCRYPTED = 0x7b6785be222d4cf0L;
  private static final long BOTH = 0xe6591bbf0bbfd80bL;
  private static final int HEADER = 12;
  private static final int IV = 16;
  private static final int TAG = 16;

  /** Equal for equal content, whatever the IV was. */
  record Payload(boolean compressed, ByteBuffer bytes) {
    byte[] content() {
      return compressed ? Host.filter(bytes.array(), "zstd", "-dc") : bytes.array();
    }
  }

  private final Optional<byte[]> masterKey;

  Blobs(Optional<byte[]> masterKey) {
    this.masterKey = masterKey;
  }

  /** Empty if its magic number, CRC or tag is wrong. With a key, a plain blob counts as wrong. */
  Optional<Payload> open(byte[] file) {
    boolean keyed = masterKey.isPresent();
    int header = keyed ? HEADER + IV + TAG : HEADER;
    if (file.length < header) {
      return Optional.empty();
    }
    ByteBuffer blob = ByteBuffer.wrap(file);
    boolean compressed = blob.getLong(0) == (keyed ? BOTH : COMPRESSED);
    byte[] payload = Arrays.copyOfRange(file, header, file.length);
    CRC32 crc = new CRC32();
    crc.update(payload);
    if ((!compressed && blob.getLong(0) != (keyed ? ENCRYPTED : PLAIN))
        || Integer.reverseBytes(blob.getInt(Long.BYTES)) != (int) crc.getValue()) {
      return Optional.empty();
    }
    return (keyed ? decrypt(file, payload) : Optional.of(payload))
        .map(bytes -> new Payload(compressed, ByteBuffer.wrap(bytes)));
  }

  private Optional<byte[]> decrypt(byte[] file, byte[] payload) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(masterKey.orElseThrow(), mac.getAlgorithm()));
      byte[] key = mac.doFinal("quorate datastore encryption\1".getBytes(StandardCharsets.UTF_8));
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          Cipher.DECRYPT_MODE,
          new SecretKeySpec(key, "AES"),
          new GCMParameterSpec(TAG * Byte.SIZE, file, HEADER, IV));
      return Optional.of(
          cipher.doFinal(
              ByteBuffer.allocate(payload.length + TAG)
                  .put(payload)
                  .put(file, HEADER + IV, TAG)
                  .array()));
    } catch (AEADBadTagException changed) {
      return Optional.empty();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
