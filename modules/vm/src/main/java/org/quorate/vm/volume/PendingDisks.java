package org.quorate.vm.volume;

import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;

/** The disks that a VM's next start adds. One that the guest OS has ejected holds data. */
public final class PendingDisks {
  private PendingDisks() {}

  /** Their options. */
  public static SortedMap<String, String> of(VmId vmid, VmConfig config) {
    Set<VolumeId> attached = new HashSet<>();
    config
        .values()
        .forEach((key, value) ->
            ConfiguredDisks.drive(key, value).flatMap(Drive::volume).ifPresent(attached::add));
    SortedMap<String, String> pending = config.pending().values();
    SortedMap<String, String> added = new TreeMap<>();
    pending.forEach((key, value) -> {
      if (DriveKeys.VISIBLE_DRIVE.matcher(key).matches()
          && config.get(key).isEmpty()
          && ConfiguredDisks.disk(vmid, pending, key)
              .filter(disk -> !attached.contains(disk))
              .isPresent()) {
        added.put(key, value);
      }
    });
    return added;
  }

  /** Logs plain lines: clients treat a task that ends with warnings as failed. */
  public static void reportOmitted(VmId vmid, VmConfig config, Progress progress) {
    for (String key : of(vmid, config).keySet()) {
      progress.line("WARN: " + key + " is not included: it is pending until the VM's next start");
    }
  }
}
