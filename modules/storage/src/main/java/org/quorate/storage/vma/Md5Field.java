package org.quorate.storage.vma;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** A header's checksum: the MD5 digest of the header, taken while the field itself is zero. */
final class Md5Field {
  static final int LENGTH = 16;

  private Md5Field() {}

  static void fill(byte[] header, int at) {
    System.arraycopy(digest(header, at), 0, header, at, LENGTH);
  }

  static boolean matches(byte[] header, int at) {
    return Arrays.equals(digest(header, at), 0, LENGTH, header, at, at + LENGTH);
  }

  private static byte[] digest(byte[] header, int at) {
    try {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      md5.update(header, 0, at);
      md5.update(new byte[LENGTH]);
      md5.update(header, at + LENGTH, header.length - at - LENGTH);
      return md5.digest();
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("this Java runtime has no MD5", missing);
    }
  }
}
