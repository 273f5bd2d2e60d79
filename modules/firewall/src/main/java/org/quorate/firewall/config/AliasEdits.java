package org.quorate.firewall.config;

import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/** Changes {@code [ALIASES]}, and leaves the {@link References} to the caller. */
public final class AliasEdits {
  private AliasEdits() {}

  public static FirewallFile add(FirewallFile file, Alias alias) {
    requireNew(file, alias.name());
    return SectionEdits.append(file, Section.Type.ALIASES, "", format(alias));
  }

  public static FirewallFile replace(FirewallFile file, String name, Alias alias) {
    List<Line> lines = require(file, name);
    if (!alias.name().equalsIgnoreCase(name)) {
      requireNew(file, alias.name());
    }
    return LineEdits.replacing(file, lines, format(alias));
  }

  public static FirewallFile delete(FirewallFile file, String name) {
    return LineEdits.without(file, require(file, name));
  }

  private static String format(Alias alias) {
    if (Names.network(alias.cidr()).isEmpty()) {
      throw Refused.parameter("cidr", Names.notANetwork(alias.cidr()));
    }
    return Words.commented(
        Words.requireName("name", alias.name()) + " " + alias.cidr(), alias.comment());
  }

  private static List<Line> require(FirewallFile file, String name) {
    List<Line> lines =
        file.lines(Section.Type.ALIASES, "").stream()
            .filter(line -> Alias.parse(line).name().equalsIgnoreCase(name))
            .toList();
    if (lines.isEmpty()) {
      throw Refused.missing(Names.missing(NameKind.ALIAS, name));
    }
    return lines;
  }

  private static void requireNew(FirewallFile file, String name) {
    if (file.alias(name).isPresent()) {
      throw Refused.parameter(
          "name",
          Message.of(
              "firewall-file.alias-exists", "alias '{name}' already exists", Quoted.of(name)));
    }
  }
}
