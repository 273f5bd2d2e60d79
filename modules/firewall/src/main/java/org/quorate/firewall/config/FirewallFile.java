package org.quorate.firewall.config;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.firewall.rules.Origin;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Flag;

/**
 * A {@code .fw} file with all its bytes. The views show what is written, valid or not; {@link
 * RuleResolver} judges it. Sections with the same header count as one, and names match in any case.
 * Immutable.
 */
public final class FirewallFile {

  private final FirewallPath path;
  private final FileText text;
  private final List<Section> sections;

  private FirewallFile(FirewallPath path, FileText text) {
    this.path = path;
    this.text = text;
    this.sections = Section.parse(path.kind(), text.text());
  }

  /** Reads any bytes. A missing file is the same as an empty one. */
  public static FirewallFile parse(FirewallPath path, byte[] bytes) {
    return new FirewallFile(path, FileText.of(bytes));
  }

  public static FirewallFile parse(FirewallPath path, String text) {
    return parse(path, text.getBytes(StandardCharsets.UTF_8));
  }

  public FirewallPath path() {
    return path;
  }

  /** With line feeds and without a byte-order mark. */
  public String text() {
    return text.text();
  }

  public byte[] bytes() {
    return text.bytes();
  }

  /** The file's own switch. It counts as on if an error hides its value. */
  public boolean enabled() {
    String value = options().get("enable");
    if (value != null) {
      return !Flag.isOff(value);
    }
    return path.kind() == FileKind.HOST || sections.stream().anyMatch(StrayLines::mayHideSwitch);
  }

  /** The known options that are set. Valid values have their canonical spelling. */
  public Map<String, String> options() {
    Map<String, String> values = new LinkedHashMap<>();
    for (Setting setting : settings()) {
      FirewallOption.find(path.kind(), setting.name())
          .ifPresent(option ->
              values.put(option.name(), option.canonical(setting.value()).orElse(setting.value())));
    }
    return Collections.unmodifiableMap(values);
  }

  /** With the disabled and malformed ones; the index is the API's {@code pos}. */
  public List<RuleEntry> rules(RuleList list) {
    return lines(list).stream().map(RuleEntry::parse).toList();
  }

  /** The line number of each of the {@link #rules}. */
  public List<Integer> ruleLines(RuleList list) {
    return lines(list).stream().map(Line::number).toList();
  }

  public List<Alias> aliases() {
    return lines(Section.Type.ALIASES, "").stream().map(Alias::parse).toList();
  }

  /** Of several definitions, the last, which is the one in effect. */
  public Optional<Alias> alias(String name) {
    return aliases().reversed().stream()
        .filter(alias -> alias.name().equalsIgnoreCase(name))
        .findFirst();
  }

  public List<IpSet> ipSets() {
    return merged(Section.Type.IPSET).stream()
        .map(set ->
            new IpSet(
                set.name(),
                set.header().comment(),
                set.entries().stream().map(IpSetEntry::parse).toList()))
        .toList();
  }

  public Optional<IpSet> ipSet(String name) {
    return ipSets().stream().filter(set -> set.name().equalsIgnoreCase(name)).findFirst();
  }

  public List<SecurityGroup> groups() {
    return merged(Section.Type.GROUP).stream()
        .map(group ->
            new SecurityGroup(
                group.name(),
                group.header().comment(),
                group.entries().stream().map(RuleEntry::parse).toList()))
        .toList();
  }

  public Optional<SecurityGroup> group(String name) {
    return groups().stream().filter(group -> group.name().equalsIgnoreCase(name)).findFirst();
  }

  List<Setting> settings() {
    return lines(Section.Type.OPTIONS, "").stream()
        .flatMap(line -> Setting.parse(line).stream())
        .toList();
  }

  List<Section> sections() {
    return sections;
  }

  List<Section> sections(Section.Type type, String name) {
    return sections.stream()
        .filter(section -> section.type() == type && section.name().equalsIgnoreCase(name))
        .toList();
  }

  /** One section for each name, with its first header and all entries. */
  Collection<Section> merged(Section.Type type) {
    Map<String, Section> byName = new LinkedHashMap<>();
    for (Section section : sections) {
      if (section.type() == type) {
        byName
            .computeIfAbsent(
                Words.lower(section.name()),
                _ -> new Section(type, section.name(), section.header(), new ArrayList<>()))
            .entries()
            .addAll(section.entries());
      }
    }
    return byName.values();
  }

  List<Line> lines(RuleList list) {
    return lines(list.type(), list.name());
  }

  List<Line> lines(Section.Type type, String name) {
    List<Line> lines = new ArrayList<>();
    sections(type, name).forEach(section -> lines.addAll(section.entries()));
    return lines;
  }

  Origin origin(Line line) {
    return new Origin(path.path(), line.number(), Words.strip(line.text()));
  }

  FirewallFile withText(String changed) {
    return parse(path, text.bytes(changed));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FirewallFile that && path.equals(that.path) && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return path.path();
  }
}
