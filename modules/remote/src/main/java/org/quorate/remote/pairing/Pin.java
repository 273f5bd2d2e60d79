package org.quorate.remote.pairing;

import java.util.Locale;
import java.util.Map;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/**
 * How another cluster's certificates are verified.
 *
 * @param fingerprint SHA-256, in upper case with colons; empty for {@link Kind#SYSTEM}
 */
public record Pin(Kind kind, String fingerprint) {
  /** The keys, in an endpoint and in {@code remotes.cfg}. */
  public static final String AUTHORITY_KEY = "ca-fingerprint";

  public static final String CERTIFICATE_KEY = "fingerprint";

  /** What is trusted. */
  public enum Kind {
    /** Every node certificate from the cluster CA with the fingerprint. */
    AUTHORITY,
    /** The one certificate with the fingerprint. */
    CERTIFICATE,
    /** A certificate for the address from one of the host's CAs. */
    SYSTEM
  }

  public Pin {
    fingerprint = fingerprint.toUpperCase(Locale.ROOT);
    if (kind != Kind.SYSTEM && !fingerprint.matches("[0-9A-F]{2}(:[0-9A-F]{2}){31}")) {
      throw new InvalidInput(
          Message.of(
              "remote.invalid-fingerprint",
              "the fingerprint is not valid: use 32 pairs of hexadecimal digits, AA:BB:…"));
    }
  }

  /** From the properties of an endpoint or a section. */
  static Pin of(Map<String, String> properties) {
    String authority = properties.get(AUTHORITY_KEY);
    String certificate = properties.get(CERTIFICATE_KEY);
    if (authority != null) {
      return new Pin(Kind.AUTHORITY, authority);
    }
    return certificate == null ? new Pin(Kind.SYSTEM, "") : new Pin(Kind.CERTIFICATE, certificate);
  }

  Map<String, String> properties() {
    return switch (kind) {
      case AUTHORITY -> Map.of(AUTHORITY_KEY, fingerprint);
      case CERTIFICATE -> Map.of(CERTIFICATE_KEY, fingerprint);
      case SYSTEM -> Map.of();
    };
  }
}
