package org.quorate.cluster.restore;

import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.config.DriveKeys;
import org.quorate.model.config.OptionLine;

/** The rules for a guest whose node is offline or too old to check it: only the texts are known. */
final class UncheckedGuest {
  private UncheckedGuest() {}

  /**
   * The configuration to write.
   *
   * @param present empty if the guest has none
   * @throws Refused if it could disturb an operation, or give the guest outdated disks or memory
   */
  static String text(String saved, String present, boolean force) {
    if (isLocked(present)) {
      throw new Refused(Message.of("config-restore.locked", "it is locked"));
    }
    if (isLocked(saved) && !force) {
      throw new Refused(
          Message.of(
              "config-restore.saved-locked",
              "it was saved during an operation: restore another change, or add --force"));
    }
    if (!force && !disks(present).isEmpty() && !disks(present).equals(disks(saved))) {
      throw new Refused(
          Message.of(
              "config-restore.disks-changed",
              "its disks or snapshots have changed, and its node cannot check them. --force restores the configuration anyway"));
    }
    return saved;
  }

  private static boolean isLocked(String config) {
    return config
        .lines()
        .takeWhile(line -> !OptionLine.isHeader(line))
        .anyMatch(line -> line.startsWith("lock:"));
  }

  /** The volumes with their keys, also those of snapshots. */
  private static List<String> disks(String config) {
    return config
        .lines()
        .flatMap(line -> OptionLine.read(line).stream())
        .filter(option -> DriveKeys.VOLUME_REFERENCE.matcher(option.key()).matches())
        .filter(option -> !option.value().contains("media=cdrom"))
        .map(option ->
            option.key() + " " + option.value().replaceAll(",(?!file=|volume=)[\\w-]+=[^,]*", ""))
        .sorted()
        .toList();
  }
}
