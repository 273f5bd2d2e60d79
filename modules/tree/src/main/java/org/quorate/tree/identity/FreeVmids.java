package org.quorate.tree.identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.Mount;

/**
 * Limits the records of VMIDs that no guest has. A guest whose record is gone still returns with a
 * backup that names it.
 *
 * @param etcPve normally {@code /etc/pve}
 */
record FreeVmids(Path etcPve) {
  /** About 400 KB of {@code /etc/pve}. */
  static final int RECORDS_MAX = 1000;

  /** Keeps a removal short where many records have gathered. */
  private static final int REMOVALS_MAX = 20;

  private static final List<String> DIRECTORIES =
      List.of(GuestIdentities.DIRECTORY, FormerGuests.DIRECTORY);

  /** Whether a VMID without a record may have had a guest. */
  boolean mayBeForgotten() throws IOException {
    return recorded().size() >= RECORDS_MAX;
  }

  private Set<String> recorded() throws IOException {
    Set<String> vmids = new HashSet<>();
    for (String directory : DIRECTORIES) {
      vmids.addAll(Mount.listNames(etcPve.resolve(directory)));
    }
    vmids.removeIf(name -> !VmId.isValid(name));
    return vmids;
  }

  /** Removes the oldest records beyond the limit. */
  void trim() throws IOException {
    Set<String> free = recorded();
    if (free.size() <= RECORDS_MAX) {
      return;
    }
    for (Path node : Mount.list(etcPve.resolve("nodes"))) {
      for (String type : GuestType.directories()) {
        Mount.listNames(node.resolve(type)).forEach(name -> free.remove(name.replace(".conf", "")));
      }
    }
    if (free.size() < RECORDS_MAX + REMOVALS_MAX) {
      return;
    }
    Map<String, FileTime> changed = new HashMap<>();
    for (String vmid : free) {
      for (String directory : DIRECTORIES) {
        Mount.read(etcPve.resolve(directory).resolve(vmid), Files::getLastModifiedTime)
            .ifPresent(time -> changed.putIfAbsent(vmid, time));
      }
    }
    for (var oldest :
        changed.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .limit(REMOVALS_MAX)
            .toList()) {
      if (GuestIdentities.config(etcPve, VmId.parse(oldest.getKey()))
          .isEmpty()) { // it may have moved
        for (String directory : DIRECTORIES) {
          Files.deleteIfExists(etcPve.resolve(directory).resolve(oldest.getKey()));
        }
      }
    }
  }
}
