package org.quorate.firewall.config;

/** A name for an address or network, as it is written. The comment may be empty. */
public record Alias(String name, String cidr, String comment) {
  static Alias parse(Line line) {
    String content = line.content();
    String name = Words.split(content).getFirst();
    return new Alias(name, Words.strip(content.substring(name.length())), line.comment());
  }
}
