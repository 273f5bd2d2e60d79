package org.quorate.firewall.config;

import java.util.List;
import java.util.Optional;

/** The options of a rule, in the order in which they are written. */
public enum RuleOption {
  IFACE("iface", "i"),
  SOURCE("source", "source"),
  DEST("dest", "dest"),
  PROTO("proto", "p"),
  DPORT("dport", "dport"),
  SPORT("sport", "sport"),
  ICMP_TYPE("icmp-type", "icmp-type"),
  LOG("log", "log");

  private static final List<RuleOption> ALL = List.of(values());

  private final String key;
  private final String written;

  RuleOption(String key, String written) {
    this.key = key;
    this.written = written;
  }

  /** The name in the REST API. */
  public String key() {
    return key;
  }

  String flag() {
    return "-" + written;
  }

  /** The manual writes options with one dash and with two. */
  static Optional<RuleOption> ofFlag(String word) {
    if (word.startsWith("-")) {
      String name = Words.lower(word.substring(word.startsWith("--") ? 2 : 1));
      for (RuleOption option : ALL) {
        if (name.equals(option.key) || name.equals(option.written)) {
          return Optional.of(option);
        }
      }
    }
    return Optional.empty();
  }
}
