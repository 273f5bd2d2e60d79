package org.quorate.firewall.config;

/** What a file can define and a rule can refer to. */
public enum NameKind {
  ALIAS,
  IPSET,
  GROUP
}
