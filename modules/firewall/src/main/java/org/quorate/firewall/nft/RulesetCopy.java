package org.quorate.firewall.nft;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A ruleset for tables with the flag {@code owner}. Each of its hooks follows the original's, so it
 * changes no verdict while the original exists. It neither logs nor counts connections.
 */
public final class RulesetCopy {
  public static final RulesetCopy NONE = new RulesetCopy(Ruleset.EMPTY, 0);

  private static final Pattern PRIORITY = Pattern.compile("(?<= priority )-?[0-9]+");
  private static final Pattern DECLARATION = Pattern.compile("(?m)^table .* \\{$");

  private final Ruleset rules;
  private final int serial;

  private RulesetCopy(Ruleset rules, int serial) {
    this.rules = rules;
    this.serial = serial;
  }

  /** The version that follows this one. */
  public RulesetCopy next(Ruleset original) {
    Map<ObjectName, Definition> objects = new LinkedHashMap<>();
    original.objects().forEach((name, definition) -> objects.put(name, copied(definition)));
    objects.put(
        new ObjectName(NftTable.INET, ObjectName.Kind.CHAIN, marker(serial + 1)),
        new Definition("", List.of()));
    return new RulesetCopy(new Ruleset(objects, Map.of(), false), serial + 1);
  }

  private static Definition copied(Definition original) {
    return new Definition(
        PRIORITY
            .matcher(original.header())
            .replaceFirst(found -> Integer.toString(Integer.parseInt(found.group()) + 1)),
        original.entries().stream()
            .filter(entry -> !Verdicts.isLog(entry) && !TrackingShares.isLimit(entry))
            .toList());
  }

  /** Counts the versions, from 1. */
  public int serial() {
    return serial;
  }

  /** A chain of the {@code inet} table that only this version has. */
  public String marker() {
    return marker(serial);
  }

  private static String marker(int serial) {
    return "version_" + serial;
  }

  /** One transaction on the tables of that name. */
  public String changesFrom(RulesetCopy before, String table) {
    // No interface's name is as long as the table's.
    return DECLARATION
        .matcher(rules.changesFrom(before.rules).replace(NftTable.NAME, table))
        .replaceAll("$0\n\tflags owner");
  }
}
