package org.quorate.firewall.config;

import java.util.List;
import java.util.function.Predicate;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/** Changes IP sets, and leaves the {@link References} to the caller. */
public final class IpSetEdits {
  private IpSetEdits() {}

  public static FirewallFile add(FirewallFile file, String name, String comment) {
    return SectionEdits.add(file, Section.Type.IPSET, name, comment);
  }

  public static FirewallFile change(
      FirewallFile file, String name, String newName, String comment) {
    return SectionEdits.change(file, Section.Type.IPSET, name, newName, comment);
  }

  /** Removes its entries too. */
  public static FirewallFile delete(FirewallFile file, String name) {
    return SectionEdits.delete(file, Section.Type.IPSET, name);
  }

  public static FirewallFile addEntry(FirewallFile file, String set, IpSetEntry entry) {
    if (!lines(file, set, entry.cidr()).isEmpty()) {
      throw Refused.parameter(
          "cidr",
          Message.of(
              "firewall-file.entry-exists",
              "address '{cidr}' already exists",
              Quoted.of(entry.cidr())));
    }
    return SectionEdits.append(file, Section.Type.IPSET, set, format(entry));
  }

  /** Replaces the entry for the same addresses. */
  public static FirewallFile replaceEntry(FirewallFile file, String set, IpSetEntry entry) {
    return LineEdits.replacing(file, require(file, set, entry.cidr()), format(entry));
  }

  public static FirewallFile deleteEntry(FirewallFile file, String set, String cidr) {
    return LineEdits.without(file, require(file, set, cidr));
  }

  private static String format(IpSetEntry entry) {
    if (Names.network(entry.cidr()).isEmpty() && ScopedName.alias(entry.cidr()).isEmpty()) {
      throw Refused.parameter("cidr", Names.notANetwork(entry.cidr()));
    }
    return Words.commented((entry.nomatch() ? "!" : "") + entry.cidr(), entry.comment());
  }

  private static List<Line> require(FirewallFile file, String set, String cidr) {
    List<Line> lines = lines(file, set, cidr);
    if (lines.isEmpty()) {
      throw Refused.missing(
          Message.of(
              "firewall-file.no-entry",
              "no such address '{cidr}' in IPSet '{name}': it does not exist",
              Quoted.of(cidr),
              set));
    }
    return lines;
  }

  private static List<Line> lines(FirewallFile file, String set, String cidr) {
    Predicate<IpSetEntry> wanted = IpSetEntry.naming(cidr);
    return SectionEdits.require(file, Section.Type.IPSET, set).stream()
        .flatMap(section -> section.entries().stream())
        .filter(line -> wanted.test(IpSetEntry.parse(line)))
        .toList();
  }
}
