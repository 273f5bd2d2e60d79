package org.quorate.tree.identity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.config.GuestSummary;
import org.quorate.tree.TextDigest;

/**
 * Digests of what tells a configuration from those of other guests: a VM's UUID together with its
 * creation time, or else the MAC addresses. Users can set most of that, so marks only confirm what
 * was recorded.
 */
public record GuestMarks(@JsonValue List<String> values) {
  /** Of a configuration that only reserves its VMID. */
  public static final GuestMarks NONE = new GuestMarks(List.of());

  private static final Pattern UUID = Pattern.compile("(?<=\\buuid=)[0-9a-f-]{36}");
  private static final Pattern CREATED = Pattern.compile("(?<=\\bctime=)[0-9]+");
  private static final Pattern MAC = Pattern.compile("(?<==)([0-9a-f]{2}:){5}[0-9a-f]{2}(?=,|$)");

  /** Begins the mark of a guest that has nothing unique, which unrelated guests may share. */
  private static final String WEAK = "~";

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public GuestMarks {
    values = values.stream().distinct().sorted().toList();
  }

  /** Of the text of a configuration. */
  public static GuestMarks of(String text) {
    GuestSummary config = GuestSummary.parse(text);
    String created = found(CREATED, config.get("meta", "")).findFirst().orElse("");
    List<String> unique =
        found(UUID, config.get("smbios1", "")).map(uuid -> digest(uuid + created)).toList();
    if (unique.isEmpty()) {
      unique =
          config.settings().entrySet().stream()
              .filter(option -> option.getKey().matches("net[0-9]+"))
              .flatMap(option -> found(MAC, option.getValue()))
              .map(GuestMarks::digest)
              .toList();
    }
    if (!unique.isEmpty()) {
      return new GuestMarks(unique);
    }
    return config.settings().keySet().stream().allMatch("lock"::equals)
        ? NONE
        : new GuestMarks(List.of(WEAK + digest(config.get("hostname", "") + created)));
  }

  private static Stream<String> found(Pattern part, String value) {
    return part.matcher(value.toLowerCase(Locale.ROOT)).results().map(result -> result.group());
  }

  private static String digest(String text) {
    return TextDigest.of(text).substring(0, 16);
  }

  public boolean isEmpty() {
    return values.isEmpty();
  }

  /** Without those that unrelated guests may share. */
  public GuestMarks unique() {
    return new GuestMarks(values.stream().filter(mark -> !mark.startsWith(WEAK)).toList());
  }

  boolean overlaps(GuestMarks other) {
    return values.stream().anyMatch(other.values::contains);
  }

  GuestMarks and(GuestMarks other) {
    return new GuestMarks(Stream.concat(values.stream(), other.values.stream()).toList());
  }
}
