package org.quorate.firewall.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.LogLevel;
import org.quorate.firewall.rules.Origin;
import org.quorate.firewall.rules.Policy;
import org.quorate.model.Message;
import org.quorate.model.config.Flag;

/** A file's valid options, with the defaults of the others. */
final class OptionValues {
  private final FirewallFile file;
  private final Map<String, Setting> settings = new HashMap<>();

  OptionValues(FirewallFile file, Problems problems) {
    this.file = file;
    for (Line line : file.lines(Section.Type.OPTIONS, "")) {
      Setting.parse(line)
          .ifPresentOrElse(
              setting -> read(setting, problems),
              () ->
                  problems.error(
                      line,
                      Message.of(
                          "firewall-file.option-syntax",
                          "a line of [OPTIONS] must have the form 'name: value'")));
    }
  }

  private void read(Setting setting, Problems problems) {
    String name = setting.name();
    Line line = setting.line();
    Optional<FirewallOption> option = FirewallOption.find(file.path().kind(), name);
    if (option.isEmpty()) {
      if (!name.equals("ips") && !name.equals("ips_queues")) {
        problems.notice(
            line,
            Message.of(
                "firewall-file.option-unknown",
                "'{name}' has no effect: it is not an option of this file",
                name));
      } else if (!name.equals("ips") || !Flag.isOff(setting.value())) {
        problems.notice(
            line,
            Message.of(
                "firewall-file.ips",
                "'{name}' has no effect: packets are not passed to an intrusion prevention system",
                name));
      }
      return;
    }
    Optional<String> value = option.get().canonical(setting.value());
    if (value.isEmpty()) {
      problems.error(line, option.get().rejection(setting.value()).about(name));
      return;
    }
    Setting earlier = settings.put(name, new Setting(name, value.get(), line));
    if (earlier != null) {
      problems.overridden(earlier.line(), line);
    }
  }

  /** Empty if the option has its default. */
  Optional<Origin> origin(String name) {
    return Optional.ofNullable(settings.get(name)).map(setting -> file.origin(setting.line()));
  }

  boolean isOn(String name) {
    return !Flag.isOff(text(name));
  }

  int number(String name) {
    return Integer.parseInt(text(name));
  }

  List<String> items(String name) {
    return FirewallOption.items(text(name));
  }

  LogLevel level(String name) {
    return LogLevel.valueOf(Words.upper(text(name)));
  }

  Policy policy(String name, LogLevel log) {
    return new Policy(Action.valueOf(text(name)), log, origin(name));
  }

  private String text(String name) {
    Setting setting = settings.get(name);
    return setting != null
        ? setting.value()
        : FirewallOption.find(file.path().kind(), name).orElseThrow().defaultValue();
  }
}
