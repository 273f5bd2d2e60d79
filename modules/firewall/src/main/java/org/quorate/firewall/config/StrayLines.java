package org.quorate.firewall.config;

import java.util.regex.Pattern;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Judges the lines that are in no section of their kind of file. */
final class StrayLines {
  private static final Pattern SWITCH = Pattern.compile("(?i)enable\\b\\h*+[:=]?\\h*+\\w+");

  private StrayLines() {}

  /** Whether a damaged or misplaced line may be {@code enable}. The file is then invalid. */
  static boolean mayHideSwitch(Section section) {
    if (section.type() == Section.Type.PREAMBLE) {
      return !section.entries().isEmpty();
    }
    String header = section.header().content();
    return header.indexOf(']') != header.length() - 1
        || section.entries().stream().anyMatch(line -> SWITCH.matcher(line.content()).matches());
  }

  static void check(FirewallFile file, Problems problems) {
    for (Section section : file.sections()) {
      if (section.type() == Section.Type.PREAMBLE && !section.entries().isEmpty()) {
        problems.error(
            section.entries().getFirst(),
            Message.of(
                "firewall-file.no-section",
                "the line is outside any section: put a header such as [OPTIONS] or [RULES] above"
                    + " it, or '#' before it"));
      } else if (section.type() == Section.Type.UNKNOWN
          || section.type() == Section.Type.MISPLACED) {
        check(file.path().kind(), section, problems);
      }
    }
  }

  private static void check(FileKind kind, Section section, Problems problems) {
    String header = section.header().content();
    boolean hides =
        mayHideSwitch(section)
            || section.entries().stream()
                .anyMatch(line ->
                    isOption(kind, line)
                        || (section.type() == Section.Type.UNKNOWN && isRuleOrAddress(line)));
    if (hides) {
      problems.error(
          section.header(),
          Message.of(
              "firewall-file.section-hides",
              "the header '{header}' is not valid and hides settings: use [OPTIONS], [ALIASES],"
                  + " [IPSET name], [RULES] or [group name] on a line of its own",
              Quoted.of(header)));
    } else {
      problems.notice(
          section.header(),
          Message.of(
              "firewall-file.section-ignored",
              "the section {header} has no effect in this file",
              Quoted.of(header)));
    }
  }

  private static boolean isOption(FileKind kind, Line line) {
    return Setting.parse(line)
        .flatMap(setting -> FirewallOption.find(kind, setting.name()))
        .isPresent();
  }

  /** A single name counts, since it may be an alias in a misspelled set such as the blacklist. */
  private static boolean isRuleOrAddress(Line line) {
    RuleEntry rule = RuleEntry.parse(line);
    String entry = IpSetEntry.parse(line).cidr();
    Alias alias = Alias.parse(line);
    return (rule.enabled() && RuleEntry.TYPES.contains(rule.type()))
        || AddressRange.parse(entry).isPresent()
        || ScopedName.alias(entry).isPresent()
        || (Words.isName(alias.name()) && AddressRange.parse(alias.cidr()).isPresent());
  }
}
