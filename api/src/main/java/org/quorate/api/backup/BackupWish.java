package org.quorate.api.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.Retention;

/**
 * What vzdump is told, by a caller or by a job of {@code jobs.cfg} (vzdump(1)).
 *
 * @param guests empty for {@code all}, or for those of the pool
 * @param pool whose guests are saved; empty for none
 * @param retention what stays afterwards; empty for the storage's own rules
 * @param notes with {@code {{vmid}}} and others in it
 */
record BackupWish(
    List<VmId> guests,
    String pool,
    List<VmId> exclude,
    StorageId storage,
    boolean stopped,
    String compression,
    long bytesPerSecond,
    Optional<Retention> retention,
    boolean prune,
    String notes,
    boolean kept) {
  /** The storage that every node has. */
  private static final String DEFAULT_STORAGE = "local";

  private static final int KIB = 1024;

  /**
   * Reads the options as they stand in a call or in a job.
   *
   * @throws InvalidInput naming the one that is wrong
   */
  static BackupWish of(Map<String, String> options) {
    for (String place : List.of("dumpdir", "tmpdir", "script", "stdout")) {
      if (options.containsKey(place)) {
        throw new InvalidInput(
            place + ": backups go to a storage: give --storage, see 'pvesm status'");
      }
    }
    List<VmId> guests = ids(options.getOrDefault("vmid", ""));
    String pool = options.getOrDefault("pool", "");
    if (guests.isEmpty() && pool.isEmpty() && !isSet(options, "all", false)) {
      throw new InvalidInput("say which guests: their numbers, --all 1 or --pool NAME");
    }
    return new BackupWish(
        guests,
        pool,
        ids(options.getOrDefault("exclude", "")),
        new StorageId(options.getOrDefault("storage", DEFAULT_STORAGE)),
        options.getOrDefault("mode", "snapshot").equals("stop"),
        compression(options.getOrDefault("compress", "0")),
        bytesPerSecond(options.getOrDefault("bwlimit", "0")),
        Optional.ofNullable(options.get("prune-backups")).map(Retention::parse),
        isSet(options, "remove", true),
        options.getOrDefault("notes-template", "{{guestname}}"),
        isSet(options, "protected", false));
  }

  private static boolean isSet(Map<String, String> options, String key, boolean otherwise) {
    String value = options.get(key);
    return value == null ? otherwise : Flag.isOn(value);
  }

  /** A job may have been written by hand. */
  private static long bytesPerSecond(String kib) {
    if (!kib.matches("[0-9]{1,10}")) {
      throw new InvalidInput("bwlimit: '" + Quoted.of(kib) + "' is no number of KiB/s");
    }
    return Long.parseLong(kib) * KIB;
  }

  /** Of the disks in the archive, as QEMU names it. */
  private static String compression(String word) {
    return switch (word) {
      case "0" -> "";
      case "zstd", "lzo" -> "zstd"; // what lzo is asked for is speed
      default -> "zlib";
    };
  }

  private static List<VmId> ids(String text) {
    List<VmId> ids = new ArrayList<>();
    for (String word : text.split("[,;\\s\\x00]+")) {
      if (!word.isEmpty()) {
        ids.add(VmId.parse(word));
      }
    }
    return ids;
  }

  /** What is written down about the backup of one guest. */
  String notes(Map<String, String> names) {
    String text = notes.replace("\\n", "\n").replace("\\\\", "\\");
    for (Map.Entry<String, String> name : names.entrySet()) {
      text = text.replace("{{" + name.getKey() + "}}", name.getValue());
    }
    return text;
  }
}
