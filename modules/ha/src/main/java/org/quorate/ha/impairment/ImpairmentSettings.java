package org.quorate.ha.impairment;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The line {@code impairments} of {@code quorate.cfg}. Without it, impairments are only reported.
 *
 * @param values the options that are set to a valid value
 * @param problems about the others, which have their default
 */
public record ImpairmentSettings(Map<ImpairmentOption, String> values, List<Message> problems) {
  public static final String LINE = "impairments";

  /** The line of a new cluster. */
  public static final String RECOMMENDED =
      "uplink=migrate,storage=relocate,hardware=avoid,quarantine=avoid,pressure=migrate,storage-reset=1";

  public static final ImpairmentSettings REPORT_ONLY = new ImpairmentSettings(Map.of(), List.of());

  public ImpairmentSettings {
    values = Map.copyOf(values);
    problems = List.copyOf(problems);
  }

  /** Reads any text without failing; an invalid option disables only itself. */
  public static ImpairmentSettings parse(String line) {
    Map<ImpairmentOption, String> values = new EnumMap<>(ImpairmentOption.class);
    List<Message> problems = new ArrayList<>();
    for (String entry : line.split(",", -1)) {
      String[] parts = entry.split("=", 2);
      String key = parts[0].strip();
      ImpairmentOption option =
          Stream.of(ImpairmentOption.values())
              .filter(one -> one.key().equalsIgnoreCase(key))
              .findFirst()
              .orElse(null);
      if (option != null) {
        String given = parts.length == 2 ? parts[1].strip() : "";
        String value = option.words().isEmpty() ? given : given.toLowerCase(Locale.ROOT);
        option.problem(value).ifPresentOrElse(problems::add, () -> values.put(option, value));
      } else if (!entry.isBlank()) {
        problems.add(
            Message.of("impairment.unknown-option", "unknown option '{key}'", Quoted.of(key)));
      }
    }
    return new ImpairmentSettings(values, problems);
  }

  /** The value in effect. */
  public String get(ImpairmentOption option) {
    return values.getOrDefault(option, option.fallback());
  }

  /** The value of an option that is a number. */
  public int number(ImpairmentOption option) {
    return Integer.parseInt(get(option));
  }

  public ImpairmentAction action(ImpairmentKind kind) {
    ImpairmentOption option =
        switch (kind) {
          case STORAGE -> ImpairmentOption.STORAGE;
          case UPLINK -> ImpairmentOption.UPLINK;
          case HARDWARE -> ImpairmentOption.HARDWARE;
          case QUARANTINE -> ImpairmentOption.QUARANTINE;
          case PRESSURE -> ImpairmentOption.PRESSURE;
        };
    return ImpairmentAction.valueOf(get(option).toUpperCase(Locale.ROOT));
  }

  /** How long a fault must last before it is confirmed. */
  public int graceSeconds(ImpairmentKind kind) {
    return switch (kind) {
      case STORAGE -> number(ImpairmentOption.STORAGE_GRACE);
      case UPLINK -> number(ImpairmentOption.UPLINK_GRACE);
      case HARDWARE -> number(ImpairmentOption.HARDWARE_GRACE);
      case QUARANTINE -> 0;
      case PRESSURE -> number(ImpairmentOption.PRESSURE_GRACE);
    };
  }

  public List<UplinkProbe> probes() {
    String entries = get(ImpairmentOption.UPLINK_PROBES);
    return entries.isEmpty()
        ? List.of()
        : Stream.of(entries.split(";"))
            .flatMap(entry -> UplinkProbe.parse(entry).stream())
            .toList();
  }
}
