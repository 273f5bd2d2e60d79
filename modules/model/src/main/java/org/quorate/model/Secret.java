package org.quorate.model;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * A key, password or password hash. It does not print: {@link #toString()} is a fixed mask, so a
 * record, log line or exception that contains it discloses nothing. It has no bean property, so a
 * JSON mapper writes an empty object. Only {@link #reveal()} and {@link #revealBytes()} return the
 * value. Immutable.
 */
public final class Secret {
  /** What answers and logs show in place of a secret. */
  public static final String MASK = "**********";

  private final byte[] value;

  private Secret(byte[] value) {
    this.value = value;
  }

  public static Secret of(String text) {
    return new Secret(text.getBytes(StandardCharsets.UTF_8));
  }

  public static Secret of(byte[] bytes) {
    return new Secret(bytes.clone());
  }

  /** The value as UTF-8 text. Call it where the value is used, and do not keep the result. */
  public String reveal() {
    return new String(value, StandardCharsets.UTF_8);
  }

  /** A copy of the value. */
  public byte[] revealBytes() {
    return value.clone();
  }

  /** The length in bytes. */
  public int length() {
    return value.length;
  }

  /** Compares in a time that depends only on the length of this secret. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Secret that && MessageDigest.isEqual(value, that.value);
  }

  /** Constant, because a hash of the value would disclose part of it. Do not use as a map key. */
  @Override
  public int hashCode() {
    return 0;
  }

  @Override
  public String toString() {
    return MASK;
  }
}
