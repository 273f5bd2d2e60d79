package org.quorate.guest.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.GuestFileLine;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.OptionLine;
import org.quorate.storage.usage.Reference;

/** The text of a guest's configuration of any type, which need not be valid. */
public record ConfigLines(String text) {
  private static final Pattern MAC = Pattern.compile("(?:\\p{XDigit}{2}:){5}\\p{XDigit}{2}");
  private static final Pattern SHARED = Pattern.compile("(?i)(^|,)shared=(1|on|yes|true)(,|$)");
  private static final Pattern UUID = Pattern.compile("uuid=[\\p{XDigit}-]+");

  /** The options before the first section. */
  Map<String, String> options() {
    return GuestSummary.parse(text).settings();
  }

  Optional<String> get(String key) {
    return Optional.ofNullable(options().get(key));
  }

  private Stream<String> main() {
    return GuestFileLine.in(text).takeWhile(GuestFileLine::isInMain).map(GuestFileLine::raw);
  }

  /** The lines of the snapshots and pending changes. */
  List<String> sections() {
    return GuestFileLine.in(text)
        .dropWhile(GuestFileLine::isInMain)
        .map(GuestFileLine::raw)
        .toList();
  }

  ConfigLines withSections(List<String> sections) {
    if (sections.equals(sections())) {
      return this;
    }
    String main = of(main()).text.stripTrailing() + "\n";
    return new ConfigLines(sections.isEmpty() ? main : main + "\n" + of(sections.stream()).text);
  }

  /** Sets or removes an option, and leaves all other lines as they are. */
  ConfigLines with(String key, Optional<String> value) {
    if (get(key).equals(value)) {
      return this;
    }
    List<String> lines = new ArrayList<>(main().toList());
    lines.removeIf(line -> option(line).filter(one -> one.key().equals(key)).isPresent());
    int at = 0;
    while (at < lines.size()
        && !lines.get(at).isBlank()
        && option(lines.get(at)).filter(one -> one.key().compareTo(key) > 0).isEmpty()) {
      at++;
    }
    if (value.isPresent()) {
      lines.add(at, key + ": " + value.get());
    }
    lines.addAll(sections());
    return of(lines.stream());
  }

  /** The volume or host path of an option; empty for a CD and for an option that is no drive. */
  Optional<String> disk(String key) {
    return get(key).flatMap(value -> disk(new OptionLine(key, value)));
  }

  private static Optional<String> disk(OptionLine option) {
    boolean medium =
        option.key().equals("args")
            || option.key().equals("cdrom")
            || (option.value().contains("media=cdrom") && !isCloudInit(option.value()));
    return medium ? Optional.empty() : Reference.targets(option).stream().findFirst();
  }

  /** Whether a VM's drive has the volume with {@code shared=1}, so that others may have it too. */
  boolean shares(String volume) {
    return options().entrySet().stream()
        .filter(option -> DriveKeys.DRIVE_WITH_ANY_INDEX.matcher(option.getKey()).matches())
        .filter(option -> disk(option.getKey()).equals(Optional.of(volume)))
        .anyMatch(option -> SHARED.matcher(option.getValue()).find());
  }

  /** Such a volume holds no data of its own, and a start creates it if it is missing. */
  static boolean isCloudInit(String volume) {
    return volume.matches(".*vm-[0-9]+-cloudinit.*");
  }

  /** The disks that the guest runs from, by their keys. */
  SortedMap<String, String> attached() {
    SortedMap<String, String> disks = new TreeMap<>();
    options()
        .forEach((key, value) -> {
          if (!DriveKeys.UNUSED.matcher(key).matches()) {
            disk(new OptionLine(key, value)).ifPresent(disk -> disks.put(key, disk));
          }
        });
    return disks;
  }

  /** Every disk that is named, also as unused or in a section. */
  List<String> named() {
    return text.lines().flatMap(line -> option(line).flatMap(ConfigLines::disk).stream()).toList();
  }

  /** Whether the VMID has evidently been reused. A container has no UUID. */
  public boolean isOtherGuestThan(ConfigLines other) {
    return differs(other, "smbios1", UUID)
        || (differs(other, "net0", MAC) && !get("hostname").equals(other.get("hostname")));
  }

  private boolean differs(ConfigLines other, String key, Pattern part) {
    return Stream.of(this, other)
            .flatMap(config -> part.matcher(config.get(key).orElse("")).results().limit(1))
            .map(found -> found.group().toLowerCase(Locale.ROOT))
            .distinct()
            .count()
        > 1;
  }

  private static Optional<OptionLine> option(String line) {
    return OptionLine.isComment(line) ? Optional.empty() : OptionLine.read(line);
  }

  private static ConfigLines of(Stream<String> lines) {
    return new ConfigLines(lines.map(line -> line + "\n").collect(Collectors.joining()));
  }
}
