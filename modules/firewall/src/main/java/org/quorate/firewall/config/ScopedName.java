package org.quorate.firewall.config;

import java.util.Optional;

/**
 * A reference to an alias or set, such as {@code +dc/admins}.
 *
 * @param scope {@link #CLUSTER}, {@link #GUEST} or empty
 */
record ScopedName(NameKind kind, String scope, String name) {
  static final String CLUSTER = "dc/";
  static final String GUEST = "guest/";

  static Optional<ScopedName> parse(String text) {
    boolean set = text.startsWith("+");
    String rest = set ? text.substring(1) : text;
    int start = rest.indexOf('/') + 1;
    String scope = Words.lower(rest.substring(0, start));
    String name = rest.substring(start);
    return (scope.isEmpty() || scope.equals(CLUSTER) || scope.equals(GUEST)) && Words.isName(name)
        ? Optional.of(new ScopedName(set ? NameKind.IPSET : NameKind.ALIAS, scope, name))
        : Optional.empty();
  }

  static Optional<ScopedName> alias(String text) {
    return parse(text).filter(found -> found.kind == NameKind.ALIAS);
  }

  @Override
  public String toString() {
    return (kind == NameKind.IPSET ? "+" : "") + scope + name;
  }
}
