package org.quorate.firewall.rules;

/** An IP version. */
public enum Family {
  IPV4,
  IPV6;

  public int bits() {
    return this == IPV4 ? 32 : 128;
  }
}
