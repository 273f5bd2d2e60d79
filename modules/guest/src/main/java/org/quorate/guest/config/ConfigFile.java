package org.quorate.guest.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.GuestType;
import org.quorate.model.config.FileDigest;
import org.quorate.model.config.FileText;
import org.quorate.model.config.LineNotice;

/**
 * The text of a VM's or a container's configuration: description lines, sorted {@code key: value}
 * lines, a container's raw lines, pending changes and snapshots. What was not changed is written
 * back byte for byte, including unknown options, unknown sections and unreadable lines. Immutable.
 */
public final class ConfigFile {
  private static final String DELETE = "delete";

  private final GuestType type;
  private final List<ConfigSection> sections;
  private final List<LineNotice> problems;
  private final FileText origin;

  private ConfigFile(
      GuestType type, List<ConfigSection> sections, List<LineNotice> problems, FileText origin) {
    this.type = type;
    this.sections = List.copyOf(sections);
    this.problems = List.copyOf(problems);
    this.origin = origin;
  }

  /** Reads any file; what cannot be read is in {@link #problems()}. */
  public static ConfigFile parse(GuestType type, FileText file) {
    ConfigReader reader = new ConfigReader(type);
    List<ConfigSection> sections = reader.read(file.text());
    return new ConfigFile(
        type,
        sections,
        Stream.concat(file.notices().stream(), reader.problems().stream()).toList(),
        file);
  }

  /**
   * The raw lines of a section, in the order of the file.
   *
   * @param section a snapshot's name, or empty for the main part
   */
  public List<RawLine> rawLines(String section) {
    return section(section).map(ConfigSection::rawLines).orElse(List.of());
  }

  /** This file with exactly these raw lines in a section. Existing lines keep their spelling. */
  public ConfigFile withRawLines(String section, List<RawLine> lines) {
    return changed(section, one -> one.withRawLines(lines));
  }

  /** The raw lines among the pending changes. */
  public List<RawLine> pendingRawLines() {
    return rawLines(pendingName());
  }

  /** This file with exactly these raw lines among the pending changes. */
  public ConfigFile withPendingRawLines(List<RawLine> lines) {
    return withPending(pending(), lines);
  }

  /** This file with one option of a snapshot set, or removed if the value is empty. */
  public ConfigFile withSnapshotOption(String name, String key, Optional<String> value) {
    return changed(
        name, one -> value.map(text -> one.with(key, text)).orElseGet(() -> one.without(key)));
  }

  public ConfigFile withSnapshotDescription(String name, String text) {
    return changed(name, one -> one.withDescription(text));
  }

  /** This file without pending changes, snapshots and other sections. */
  public ConfigFile mainPart() {
    return withSections(List.of(main()));
  }

  /** The bytes for the file. */
  public byte[] bytes() {
    return origin.bytes(text());
  }

  /** The text for the file; equal to what was read when nothing changed. */
  public String text() {
    List<String> lines = new ArrayList<>();
    sections.forEach(section -> lines.addAll(section.raw()));
    String text = String.join("\n", lines);
    boolean asRead = text.equals(origin.text()) || text.isEmpty() || text.endsWith("\n");
    return asRead ? text : text + "\n";
  }

  /** Proxmox VE's digest of this configuration's bytes. */
  public String digest() {
    return FileDigest.of(bytes());
  }

  /** Lines that were skipped, or read with a guess, when this was read. */
  public List<LineNotice> problems() {
    return problems;
  }

  public Optional<String> get(String key) {
    return main().get(key);
  }

  /** The current options, without pending changes. */
  public SortedMap<String, String> values() {
    return main().values();
  }

  public ConfigFile with(String key, String value) {
    return changed("", section -> section.with(key, value));
  }

  public ConfigFile without(String key) {
    return changed("", section -> section.without(key));
  }

  /** The notes; empty or ending with a newline. */
  public String description() {
    return main().description();
  }

  public ConfigFile withDescription(String text) {
    return changed("", section -> section.withDescription(text));
  }

  /** The snapshots' names in the order of the file. */
  public List<String> snapshots() {
    return sections.stream()
        .map(ConfigSection::name)
        .filter(name -> !name.isEmpty() && name.charAt(0) != 0 && !name.contains(":"))
        .filter(name -> !name.equals(pendingName()))
        .toList();
  }

  /** A snapshot's copy of the options. */
  public Optional<SortedMap<String, String>> snapshot(String name) {
    return snapshots().contains(name) ? section(name).map(ConfigSection::values) : Optional.empty();
  }

  /** A snapshot's description; empty or ending with a newline. */
  public String snapshotDescription(String name) {
    return section(name).map(ConfigSection::description).orElse("");
  }

  /** This configuration with a snapshot's copy of options, in place of one of the same name. */
  public ConfigFile withSnapshot(
      String name, SortedMap<String, String> values, String description) {
    ConfigSection section =
        new ConfigSection(name, "[" + name + "]", List.of()).withDescription(description);
    for (var option : values.entrySet()) {
      section = section.with(option.getKey(), option.getValue());
    }
    List<ConfigSection> all = new ArrayList<>(withoutSnapshot(name).sections);
    all.set(all.size() - 1, setOff(all.getLast()));
    all.add(section);
    return withSections(all);
  }

  public ConfigFile withoutSnapshot(String name) {
    return withSections(sections.stream().filter(section -> !section.name().equals(name)).toList());
  }

  /** This configuration with exactly these current options; its notes are kept. */
  public ConfigFile withValues(SortedMap<String, String> values) {
    ConfigFile changed = this;
    for (String key : values().keySet()) {
      changed = values.containsKey(key) ? changed : changed.without(key);
    }
    for (var option : values.entrySet()) {
      changed = changed.with(option.getKey(), option.getValue());
    }
    return changed;
  }

  public PendingChanges pending() {
    SortedMap<String, String> values =
        new TreeMap<>(section(pendingName()).map(ConfigSection::values).orElseGet(TreeMap::new));
    SortedSet<String> deletes = new TreeSet<>();
    SortedSet<String> forced = new TreeSet<>();
    String listed = values.remove(DELETE);
    if (listed != null) {
      for (String word : listed.split("[,;\\s]+")) {
        String key = word.startsWith("!") ? word.substring(1) : word;
        if (!key.isEmpty()) {
          deletes.add(key);
          if (word.startsWith("!")) {
            forced.add(key);
          }
        }
      }
    }
    return new PendingChanges(values, deletes, forced);
  }

  /** This configuration with exactly these pending changes. */
  public ConfigFile withPending(PendingChanges pending) {
    return withPending(pending, pendingRawLines());
  }

  private ConfigFile withPending(PendingChanges pending, List<RawLine> rawLines) {
    ConfigFile bare =
        withSections(
            sections.stream().filter(section -> !section.name().equals(pendingName())).toList());
    if (pending.isEmpty() && rawLines.isEmpty()) {
      return bare;
    }
    ConfigSection section = new ConfigSection(pendingName(), "[" + pendingName() + "]", List.of());
    for (var change : pending.values().entrySet()) {
      section = section.with(change.getKey(), change.getValue());
    }
    if (!pending.deletes().isEmpty()) {
      section =
          section.with(
              DELETE,
              pending.deletes().stream()
                  .map(key -> pending.forced().contains(key) ? "!" + key : key)
                  .collect(Collectors.joining(",")));
    }
    section = section.withRawLines(rawLines);
    List<ConfigSection> all = new ArrayList<>(bare.sections);
    all.set(0, setOff(all.getFirst()));
    all.add(1, all.size() > 1 ? setOff(section) : section);
    return withSections(all);
  }

  /** A section followed by exactly one blank line, which separates it from the next header. */
  private static ConfigSection setOff(ConfigSection section) {
    List<ConfigSection.Line> lines = new ArrayList<>(section.lines());
    while (!lines.isEmpty() && lines.getLast().raw().isBlank()) {
      lines.removeLast();
    }
    lines.add(new ConfigSection.Line("", null, ""));
    return new ConfigSection(section.name(), section.header(), lines);
  }

  private ConfigSection main() {
    return sections.getFirst();
  }

  private Optional<ConfigSection> section(String name) {
    return sections.stream().filter(section -> section.name().equals(name)).findFirst();
  }

  private ConfigFile changed(String name, UnaryOperator<ConfigSection> change) {
    return withSections(
        sections.stream()
            .map(section -> section.name().equals(name) ? change.apply(section) : section)
            .toList());
  }

  @Override
  public String toString() {
    return text();
  }

  private ConfigFile withSections(List<ConfigSection> changed) {
    return new ConfigFile(type, changed, problems, origin);
  }

  private String pendingName() {
    return type == GuestType.CONTAINER ? "pve:pending" : "PENDING";
  }
}
