package org.quorate.firewall.config;

import java.util.List;
import org.quorate.model.Refused;

/** Changes {@code [OPTIONS]}. An unknown name or an invalid value is refused. */
public final class OptionEdits {
  private OptionEdits() {}

  public static FirewallFile set(FirewallFile file, String name, String value) {
    FirewallOption option = require(file, name, name);
    String canonical =
        option
            .canonical(Words.requireLine(name, value))
            .orElseThrow(() -> Refused.parameter(name, option.rejection(value)));
    if (canonical.isEmpty()) {
      return delete(file, name);
    }
    String content = name + ": " + canonical;
    List<Line> lines = lines(file, name);
    return lines.isEmpty()
        ? SectionEdits.append(file, Section.Type.OPTIONS, "", content)
        : LineEdits.replacing(file, lines, lines.getLast().withContent(content));
  }

  /** Also removes an unknown option that the file has. */
  public static FirewallFile delete(FirewallFile file, String name) {
    List<Line> lines = lines(file, name);
    if (lines.isEmpty()) {
      require(file, name, "delete");
    }
    return LineEdits.without(file, lines);
  }

  private static FirewallOption require(FirewallFile file, String name, String parameter) {
    FileKind kind = file.path().kind();
    return FirewallOption.find(kind, name)
        .orElseThrow(() ->
            Refused.parameter(
                parameter,
                Words.notOneOf(
                    name, FirewallOption.of(kind).stream().map(FirewallOption::name).toList())));
  }

  private static List<Line> lines(FirewallFile file, String name) {
    return file.settings().stream()
        .filter(setting -> setting.name().equals(name))
        .map(Setting::line)
        .toList();
  }
}
