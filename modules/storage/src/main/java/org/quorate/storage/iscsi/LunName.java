package org.quorate.storage.iscsi;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a volume on an iSCSI storage: {@code lunN}, or {@code CHANNEL.ID.N[.UDEV-NAME]}.
 *
 * @param id the disk's udev name; empty if the volume's name has none
 */
public record LunName(int number, String id) {
  private static final Pattern NUMBERED = Pattern.compile("lun([0-9]{1,5})");
  private static final Pattern PLACED =
      Pattern.compile("[0-9]+\\.[0-9]+\\.([0-9]{1,5})(?:\\.(.+))?");

  public static Optional<LunName> parse(String name) {
    Matcher numbered = NUMBERED.matcher(name);
    if (numbered.matches()) {
      return Optional.of(new LunName(Integer.parseInt(numbered.group(1)), ""));
    }
    Matcher placed = PLACED.matcher(name);
    return placed.matches()
        ? Optional.of(
            new LunName(Integer.parseInt(placed.group(1)), Objects.toString(placed.group(2), "")))
        : Optional.empty();
  }

  /** Whether the initiators can look it up. */
  boolean isAddressable() {
    return id.isEmpty() || id.matches("scsi-[A-Za-z0-9_.+-]+");
  }
}
