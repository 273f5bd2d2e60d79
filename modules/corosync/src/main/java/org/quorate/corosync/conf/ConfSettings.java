package org.quorate.corosync.conf;

import java.util.List;
import java.util.Optional;

/**
 * The settings in a section of corosync.conf (corosync.conf(5)), for readers that must accept any
 * text: lines that Corosync would reject are skipped. {@link CorosyncConf} validates the file.
 */
public final class ConfSettings {
  private final ConfItem.Section section;

  private ConfSettings(ConfItem.Section section) {
    this.section = section;
  }

  /** The whole file, whose settings are all in sections. */
  public static ConfSettings of(String text) {
    return new ConfSettings(ConfParser.readable(text));
  }

  /** Merges all sections of that name, as Corosync does; the result is empty if there is none. */
  public ConfSettings section(String name) {
    return new ConfSettings(section.merged(name));
  }

  /** The sections of that name one by one, in the file's order. */
  public List<ConfSettings> sections(String name) {
    return section.sections(name).map(ConfSettings::new).toList();
  }

  /** Whether there is a section of that name. */
  public boolean has(String name) {
    return section.sections(name).findAny().isPresent();
  }

  /** The last value of a key that is repeated. */
  public Optional<String> get(String key) {
    return section.value(key);
  }

  /** A whole number of at most seven digits, or the fallback. */
  public int number(String key, int fallback) {
    return get(key)
        .filter(text -> text.matches("[0-9]{1,7}"))
        .map(Integer::parseInt)
        .orElse(fallback);
  }

  /** Corosync takes 1 for yes and 0 for no. */
  public boolean flag(String key) {
    return number(key, 0) > 0;
  }
}
