package org.quorate.firewall.config;

import org.quorate.tree.reference.NamedObject;

/** What a file can define and a rule can refer to. */
public enum NameKind {
  ALIAS,
  IPSET,
  GROUP;

  /** That of {@code cluster.fw}, as other modules know it. */
  public NamedObject named(String name) {
    NamedObject.Kind kind =
        switch (this) {
          case ALIAS -> NamedObject.Kind.ALIAS;
          case IPSET -> NamedObject.Kind.IP_SET;
          case GROUP -> NamedObject.Kind.SECURITY_GROUP;
        };
    return kind.named(Words.lower(name));
  }
}
