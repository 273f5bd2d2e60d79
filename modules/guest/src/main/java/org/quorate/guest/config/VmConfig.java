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
import org.quorate.guest.GuestConfig;
import org.quorate.model.GuestType;
import org.quorate.model.StorageId;
import org.quorate.model.config.FileDigest;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;
import org.quorate.model.config.LineNotice;
import org.quorate.storage.VolumeId;

/**
 * A guest's configuration file, {@code nodes/N/qemu-server/ID.conf}: description lines, sorted
 * {@code key: value} lines, {@code [PENDING]} changes, snapshots. What was not changed is written
 * back byte for byte, unknown options, unknown sections and unreadable lines included; unreadable
 * lines are named in {@link #problems()}. Immutable.
 */
public final class VmConfig implements GuestConfig {
  private static final String PENDING = "PENDING";
  private static final String DELETE = "delete";

  private final List<ConfigSection> sections;
  private final List<LineNotice> problems;
  private final FileText origin;

  private VmConfig(List<ConfigSection> sections, List<LineNotice> problems, FileText origin) {
    this.sections = List.copyOf(sections);
    this.problems = List.copyOf(problems);
    this.origin = origin;
  }

  /** Reads any bytes; what cannot be read is in {@link #problems()}. */
  public static VmConfig parse(byte[] bytes) {
    return parse(FileText.of(bytes));
  }

  /** Reads any file; what cannot be read is in {@link #problems()}. */
  public static VmConfig parse(FileText file) {
    ConfigReader reader = new ConfigReader();
    List<ConfigSection> sections = reader.read(file.text());
    return new VmConfig(
        sections,
        Stream.concat(file.notices().stream(), reader.problems().stream()).toList(),
        file);
  }

  public static VmConfig empty() {
    return parse(new byte[0]);
  }

  /** The bytes for the file. */
  @Override
  public byte[] bytes() {
    return origin.bytes(text());
  }

  /** The text for the file; equal to what was read when nothing changed. */
  @Override
  public String text() {
    List<String> lines = new ArrayList<>();
    sections.forEach(section -> lines.addAll(section.raw()));
    String text = String.join("\n", lines);
    boolean asRead = text.equals(origin.text()) || text.isEmpty() || text.endsWith("\n");
    return asRead ? text : text + "\n";
  }

  /** Proxmox VE's digest of this configuration's bytes. */
  @Override
  public String digest() {
    return FileDigest.of(bytes());
  }

  /** Lines that were skipped, or read with a guess, when this was read. */
  public List<LineNotice> problems() {
    return problems;
  }

  /** Whether the guest is a template. */
  public boolean isTemplate() {
    return Flag.guards(get("template"));
  }

  /**
   * Where the guest's memory is saved by default: {@code vmstatestorage}, else its first disk's.
   */
  public Optional<StorageId> stateStorage() {
    return get("vmstatestorage")
        .map(StorageId::new)
        .or(
            () ->
                Drive.in(values()).stream()
                    .filter(drive -> !drive.cdrom())
                    .flatMap(drive -> drive.volume().stream())
                    .map(VolumeId::storage)
                    .findFirst());
  }

  /** Whether the guest and its disks must not be removed. */
  public boolean isProtected() {
    return Flag.guards(get("protection"));
  }

  /** Whether a boolean option is set and true, in any spelling that {@link Flag} reads. */
  public boolean isOn(String key) {
    return Flag.isOn(get(key).orElse(""));
  }

  @Override
  public Optional<String> get(String key) {
    return main().get(key);
  }

  /** The current options, without pending changes. */
  public SortedMap<String, String> values() {
    return main().values();
  }

  public VmConfig with(String key, String value) {
    return changed("", section -> section.with(key, value));
  }

  public VmConfig without(String key) {
    return changed("", section -> section.without(key));
  }

  /** The notes; empty or ending with a newline. */
  public String description() {
    return main().description();
  }

  public VmConfig withDescription(String text) {
    return changed("", section -> section.withDescription(text));
  }

  /** The snapshots' names in the order of the file. */
  @Override
  public List<String> snapshots() {
    return sections.stream()
        .map(ConfigSection::name)
        .filter(name -> !name.isEmpty() && name.charAt(0) != 0 && !name.startsWith("special:"))
        .filter(name -> !name.equals(PENDING))
        .toList();
  }

  /** A snapshot's copy of the options. */
  @Override
  public Optional<SortedMap<String, String>> snapshot(String name) {
    return snapshots().contains(name) ? section(name).map(ConfigSection::values) : Optional.empty();
  }

  /** A snapshot's description; empty or ending with a newline. */
  public String snapshotDescription(String name) {
    return section(name).map(ConfigSection::description).orElse("");
  }

  /** This configuration with a snapshot's copy of options, in place of one of the same name. */
  public VmConfig withSnapshot(String name, SortedMap<String, String> values, String description) {
    ConfigSection section =
        new ConfigSection(name, "[" + name + "]", List.of()).withDescription(description);
    for (var option : values.entrySet()) {
      section = section.with(option.getKey(), option.getValue());
    }
    List<ConfigSection> all = new ArrayList<>(withoutSnapshot(name).sections);
    all.set(all.size() - 1, setOff(all.getLast()));
    all.add(section);
    return new VmConfig(all, problems, origin);
  }

  public VmConfig withoutSnapshot(String name) {
    return new VmConfig(
        sections.stream().filter(section -> !section.name().equals(name)).toList(),
        problems,
        origin);
  }

  /** This configuration with exactly these current options; its notes are kept. */
  public VmConfig withValues(SortedMap<String, String> values) {
    VmConfig changed = this;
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
        new TreeMap<>(section(PENDING).map(ConfigSection::values).orElseGet(TreeMap::new));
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
  public VmConfig withPending(PendingChanges pending) {
    VmConfig bare =
        new VmConfig(
            sections.stream().filter(section -> !section.name().equals(PENDING)).toList(),
            problems,
            origin);
    if (pending.isEmpty()) {
      return bare;
    }
    ConfigSection section = new ConfigSection(PENDING, "[" + PENDING + "]", List.of());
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
    List<ConfigSection> all = new ArrayList<>(bare.sections);
    all.set(0, setOff(all.getFirst()));
    all.add(1, all.size() > 1 ? setOff(section) : section);
    return new VmConfig(all, problems, origin);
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

  private VmConfig changed(String name, UnaryOperator<ConfigSection> change) {
    return new VmConfig(
        sections.stream()
            .map(section -> section.name().equals(name) ? change.apply(section) : section)
            .toList(),
        problems,
        origin);
  }

  @Override
  public String toString() {
    return text();
  }

  @Override
  public GuestType type() {
    return GuestType.VM;
  }
}
