package org.quorate.host.hardware;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.config.MappingFile;
import org.quorate.model.json.OptionValue;

/**
 * A mapping as the API shows it.
 *
 * @param map its entries, as they are written in the file
 * @param options its other properties, such as {@code mdev}
 * @param checks what the checked node lacks; null if none was checked
 * @param error replaces {@code checks} for USB devices
 */
public record ResourceMapping(
    String id,
    String description,
    List<String> map,
    @JsonAnyGetter Map<String, OptionValue> options,
    @Nullable List<MappingFault> checks,
    @Nullable List<MappingFault> error,
    @Nullable String digest) {
  /**
   * @param severity error or warning
   */
  public record MappingFault(String severity, Message message) {}

  static ResourceMapping of(String id, MappingFile.Entry entry, @Nullable String digest) {
    Map<String, OptionValue> options = new LinkedHashMap<>();
    entry
        .properties()
        .forEach((key, value) -> options.put(key, OptionValue.of(MappingKind.json(key, value))));
    options.keySet().removeAll(Set.of("id", "description", "checks", "error", "digest"));
    return new ResourceMapping(
        id,
        entry.properties().getOrDefault("description", ""),
        entry.maps(),
        options,
        null,
        null,
        digest);
  }

  /** A copy with the result of a check. */
  public ResourceMapping checked(MappingKind kind, List<MappingFault> faults) {
    boolean usb = kind == MappingKind.USB;
    return new ResourceMapping(
        id, description, map, options, usb ? null : faults, usb ? faults : null, digest);
  }

  /** What the checked node lacks, whichever key has it. */
  public List<MappingFault> faults() {
    return requireNonNullElse(checks, requireNonNullElse(error, List.of()));
  }
}
