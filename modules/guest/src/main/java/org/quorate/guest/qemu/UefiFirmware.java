package org.quorate.guest.qemu;

import org.quorate.guest.config.Drive;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/**
 * UEFI firmware as Debian's package ovmf brings it, by the option {@code efidisk0}: the code
 * belongs to the host, its variables (boot entries, keys) to the guest. Whether Secure Boot is on
 * depends on the keys among the variables; only the code of {@link #withSmm} keeps the guest's
 * kernel from changing them (README.Debian of ovmf).
 *
 * @param code path of the code
 * @param variables path of the variables that a guest begins with
 * @param bytes how long the variables are; the firmware looks for them at an address that follows
 *     from it
 */
public record UefiFirmware(String code, String variables, long bytes) {
  private static final String DIRECTORY = "/usr/share/OVMF/";
  private static final long SMALL = EfiVariables.SMALL_BYTES;
  private static final long LARGE = 528 << 10;

  /** The firmware for variables that are kept in this drive. */
  public static UefiFirmware of(Drive efidisk) {
    PropertyString properties = efidisk.properties();
    boolean keys = properties.flag("pre-enrolled-keys", false);
    String type = properties.get("efitype").orElse("2m");
    return switch (type) {
      case "2m" -> of("", keys, SMALL);
      case "4m" -> of("_4M", keys, LARGE);
      default ->
          throw new InvalidInput(
              efidisk.key() + ": efitype '" + Quoted.of(type) + "' is not known: use 4m");
    };
  }

  /** The firmware for a guest whose variables are kept nowhere; they begin empty. */
  public static UefiFirmware withoutDisk() {
    return of("_4M", false, LARGE);
  }

  private static UefiFirmware of(String size, boolean keys, long bytes) {
    return new UefiFirmware(
        DIRECTORY + "OVMF_CODE" + size + ".fd",
        DIRECTORY + "OVMF_VARS" + size + (keys ? ".ms.fd" : ".fd"),
        bytes);
  }

  /** The same variables with the code that guards them in System Management Mode. */
  UefiFirmware withSmm() {
    return new UefiFirmware(code.replaceFirst("\\.fd$", ".secboot.fd"), variables, bytes);
  }

  /** Whether these are the variables of a 2 MB flash, whose code Debian 13 no longer has. */
  public boolean isSmall() {
    return bytes == SMALL;
  }

  /** Whether a path is that of the code for a 2 MB flash. */
  static boolean isSmallCode(String path) {
    return path.startsWith(DIRECTORY + "OVMF_CODE.");
  }

  /** What the host must have. */
  public HostRequirement need() {
    String remedy =
        isSmall()
            ? ". Debian 13's has no firmware for an efidisk0 without efitype=4m: convert the disk,"
                + " which keeps its boot entries and keys, with 'qm set VMID --efidisk0"
                + " STORAGE:0,efitype=4m,import-from=VOLUME'"
            : "";
    return new HostRequirement(
        code, "bios ovmf: '" + code + "' is missing: install the package ovmf" + remedy);
  }
}
