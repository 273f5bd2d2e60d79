package org.quorate.firewall.config;

/** Whose firewall a file configures. */
public enum FileKind {
  CLUSTER,
  HOST,
  GUEST
}
