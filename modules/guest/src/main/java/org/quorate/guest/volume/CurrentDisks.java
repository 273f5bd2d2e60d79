package org.quorate.guest.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local disks that each VM has had on this node, until it migrates away or is destroyed. If its
 * configuration is moved without them, this tells them from other volumes of the same names. A disk
 * without a record is never taken over, so no start or allocation fails with the record's write.
 */
public record CurrentDisks(GuestSettings settings, Storages storages) {
  private static final Logger log = LoggerFactory.getLogger(CurrentDisks.class);

  private Path file(VmId vmid) {
    return settings.state().resolve("current-disks").resolve(vmid.toString());
  }

  public boolean contains(VmId vmid, VolumeId volume) throws IOException {
    return read(vmid).contains(volume.own().toString());
  }

  private SortedSet<String> read(VmId vmid) throws IOException {
    try {
      return new TreeSet<>(ReadLimit.DEFAULT.readString(file(vmid)).lines().toList());
    } catch (NoSuchFileException none) {
      return new TreeSet<>();
    }
  }

  /** Adds volumes that were allocated for the VM, have arrived with it, or that it runs on. */
  public void add(VmId vmid, Collection<VolumeId> volumes) {
    try {
      SortedSet<String> all = read(vmid);
      boolean changed = false;
      for (VolumeId volume : volumes) {
        if (storages.config().storage(volume.storage()).filter(one -> !one.shared()).isPresent()) {
          changed |= all.add(volume.own().toString());
        }
      }
      if (changed) {
        DurableFile.writeUnsynced(file(vmid), List.copyOf(all));
      }
    } catch (IOException failed) {
      log.warn("VM {}: cannot record its local disks: {}", vmid, ErrorText.describe(failed));
    }
  }

  /** The VM has left this node in a migration, or is destroyed. */
  public void forget(VmId vmid) throws IOException {
    if (Files.exists(file(vmid))) {
      Files.delete(file(vmid));
    }
  }
}
