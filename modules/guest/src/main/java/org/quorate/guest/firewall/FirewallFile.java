package org.quorate.guest.firewall;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;

/**
 * What one of the files {@code cluster.fw}, {@code host.fw} and {@code VMID.fw} switches on
 * (pve-firewall(8)).
 *
 * @param enable its option {@code enable}; empty if it has none
 * @param rules the number of enabled rules in {@code [RULES]}
 */
record FirewallFile(Optional<Boolean> enable, int rules) {
  private static final Pattern HEADER = Pattern.compile("\\[\\s*([^\\]\\s]*).*");
  private static final Pattern ENABLE = Pattern.compile("(?i)enable\\s*:\\s*(.*)");

  /** Reads any text. A doubtful or contradictory {@code enable} counts as on. */
  static FirewallFile parse(String text) {
    Optional<Boolean> enable = Optional.empty();
    int rules = 0;
    String section = "";
    for (String raw : text.lines().toList()) {
      String line = raw.split("#", 2)[0].strip();
      Matcher header = HEADER.matcher(line);
      Matcher option = ENABLE.matcher(line);
      if (header.matches()) {
        section = header.group(1).toLowerCase(Locale.ROOT);
      } else if (section.equals("options") && option.matches()) {
        enable = Optional.of(enable.orElse(false) || !Flag.isOff(option.group(1)));
      } else if (section.equals("rules") && !line.isEmpty() && !line.startsWith("|")) {
        rules++;
      }
    }
    return new FirewallFile(enable, rules);
  }

  /** What it would filter by: the policies apply even without a rule. */
  Message filters() {
    return rules == 0
        ? Message.of("firewall.policies", "the default policies")
        : Message.of(
            "firewall.rules", "{count} {count|rule|rules} and the default policies", rules);
  }
}
