package org.quorate.ha.fencing.query;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * A question or its answer: the fields in this order and in network byte order, the kind as one
 * byte, and then their HMAC-SHA256. An answer repeats its question, so an old one is recognized.
 *
 * @param nodeid of the node that is asked
 * @param session a random number of the daemon that asks
 * @param askedMs on that daemon's clock
 */
record Datagram(Kind kind, int nodeid, long session, long askedMs) {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int FIELD_BYTES = 1 + 4 + 8 + 8;
  static final int BYTES = FIELD_BYTES + 32;

  enum Kind {
    /** Only tests the path. */
    PING('p'),
    PONG('P'),
    QUESTION('q'),
    NONE('N'),
    PENDING('W'),
    DONE('D');

    private final byte code;

    Kind(char code) {
      this.code = (byte) code;
    }
  }

  /** Derives a key that is used for nothing else. */
  static SecretKey key(byte[] corosyncKey) {
    byte[] purpose = "Quorate self-fencing 1".getBytes(StandardCharsets.US_ASCII);
    return new SecretKeySpec(sign(new SecretKeySpec(corosyncKey, ALGORITHM), purpose), ALGORITHM);
  }

  Datagram answer(Kind answer) {
    return new Datagram(answer, nodeid, session, askedMs);
  }

  byte[] encode(SecretKey key) {
    byte[] fields =
        ByteBuffer.allocate(FIELD_BYTES)
            .put(kind.code)
            .putInt(nodeid)
            .putLong(session)
            .putLong(askedMs)
            .array();
    return ByteBuffer.allocate(BYTES).put(fields).put(sign(key, fields)).array();
  }

  /** Empty unless it is authentic. */
  static Optional<Datagram> decode(byte[] bytes, SecretKey key) {
    if (bytes.length != BYTES) {
      return Optional.empty();
    }
    ByteBuffer fields = ByteBuffer.wrap(bytes);
    byte code = fields.get();
    return Stream.of(Kind.values())
        .filter(kind -> kind.code == code)
        .findFirst()
        .map(kind -> new Datagram(kind, fields.getInt(), fields.getLong(), fields.getLong()))
        .filter(datagram -> MessageDigest.isEqual(datagram.encode(key), bytes));
  }

  private static byte[] sign(SecretKey key, byte[] data) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac.doFinal(data);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, impossible);
    }
  }
}
