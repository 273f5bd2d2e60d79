package org.quorate.container.edit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerOption;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerStore;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;

/**
 * Applies one {@link ConfigChange}. A change to a running container is first recorded as pending,
 * then made, then moved to the current options, so that after any failure the file shows what is in
 * effect and what is pending.
 */
public record ContainerChange(
    ContainerStore store,
    GuestLocker locker,
    LiveEditor hotplug,
    VolumeAllocator disks,
    NewVolumes.Factory newVolumes,
    ContainerEdit edit) {
  private enum Moment {
    RUNNING,
    STOPPED,
    STARTING
  }

  /** Changes the configuration. What cannot be applied to a running container stays pending. */
  public void set(VmId vmid, ConfigChange wanted, Progress progress)
      throws IOException, InterruptedException {
    set(vmid, wanted, () -> {}, progress);
  }

  /**
   * As {@link #set(VmId, ConfigChange, Progress)}.
   *
   * @param check runs while the lock is held, and throws to refuse
   */
  public void set(VmId vmid, ConfigChange wanted, Uninterruptible.Action check, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ContainerConfig stored = store.require(vmid);
      check.run();
      ConfigChange.requireDigest(stored, wanted.digest());
      ConfigLock.requireUnlocked(vmid, stored, wanted.ignoreLock());
      ConfigChange change = checked(vmid, wanted);
      boolean running = hotplug.isRunning(vmid);
      ChangeRules.require(vmid, stored, change, running);
      ContainerConfig planned = queued(stored, change, change.set());
      ChangeRules.requireNoConflict(planned.pending().over(planned.values()), pendingAgain(change));
      NewVolumes fresh = newVolumes.of(vmid);
      write(vmid, stored, change, running ? Moment.RUNNING : Moment.STOPPED, fresh, progress);
      fresh.keepAndFree(progress);
      if (running) {
        carryOut(vmid, store.require(vmid), change, progress);
      }
    }
  }

  /**
   * Applies the pending changes of a stopped container, whose lock is held, and gives a MAC address
   * to each interface that was written without one.
   *
   * @return the configuration as it was written
   */
  public ContainerConfig applyPending(VmId vmid, ContainerConfig stored, Progress progress)
      throws IOException, InterruptedException {
    ContainerConfig applied =
        PendingOptions.keys(stored).isEmpty() ? stored : writePending(vmid, stored, progress);
    // LXC would choose another address at each start, and the container would lose its DHCP lease.
    ContainerConfig addressed =
        applied.invalidOptions().isEmpty() ? applied.withMacs(edit::newMac, false) : applied;
    if (!addressed.values().equals(applied.values())) {
      store.write(vmid, addressed);
    }
    return addressed;
  }

  private ContainerConfig writePending(VmId vmid, ContainerConfig stored, Progress progress)
      throws IOException, InterruptedException {
    NewVolumes fresh = newVolumes.of(vmid);
    write(vmid, stored, ConfigChange.set(Map.of()), Moment.STARTING, fresh, progress);
    try {
      fresh.keepAndFree(progress);
    } catch (IOException keptAsUnused) { // the container does not need it to start
      progress.line("WARN: " + ErrorText.describe(keptAsUnused));
    }
    return store.require(vmid);
  }

  /** The change with its values in their stored form, and the empty ones as removals. */
  private ConfigChange checked(VmId vmid, ConfigChange wanted) throws IOException {
    SortedMap<String, String> values = edit.checked(vmid, wanted.set());
    List<String> delete = new ArrayList<>(wanted.delete());
    values.keySet().stream().filter(key -> "".equals(values.get(key))).forEach(delete::add);
    values.values().removeIf(String::isEmpty);
    return new ConfigChange(
        values, delete, wanted.revert(), wanted.digest(), wanted.ignoreLock(), wanted.force());
  }

  /** A reverted removal brings an option back, so it can conflict like a new value. */
  private static List<String> pendingAgain(ConfigChange change) {
    return Stream.concat(change.set().keySet().stream(), change.revert().stream()).toList();
  }

  private static ContainerConfig queued(
      ContainerConfig stored, ConfigChange change, Map<String, String> values) {
    ContainerConfig config = stored;
    for (String key : change.revert()) {
      config = PendingOptions.reverted(config, key);
    }
    for (String key : change.delete()) {
      config = PendingOptions.deleting(config, key, change.force());
    }
    for (Map.Entry<String, String> value : values.entrySet()) {
      config = PendingOptions.setting(config, value.getKey(), value.getValue());
    }
    return config;
  }

  /** Allocates the volumes, and writes the file with what takes effect without hotplug. */
  private void write(
      VmId vmid,
      ContainerConfig stored,
      ConfigChange change,
      Moment moment,
      NewVolumes fresh,
      Progress progress)
      throws IOException, InterruptedException {
    boolean running = moment == Moment.RUNNING;
    boolean written = false;
    try {
      Map<String, String> values = new TreeMap<>(change.set());
      ContainerConfig planned = queued(stored, change, values);
      List<String> due = running ? immediate(planned) : applicable(planned, progress);
      for (String key : due) {
        // Proxmox VE leaves STORAGE:SIZE in a pending mount point until it is applied.
        PendingOptions.value(planned, key)
            .filter(value -> !running && isUnallocated(key, value))
            .ifPresent(value -> values.put(key, ContainerOption.normal(key, value)));
      }
      ContainerConfig queued =
          queued(stored, change, edit.withAllocations(vmid, stored, values, fresh, progress));
      AppliedChanges applied =
          AppliedChanges.of(vmid, stored, queued, running ? immediate(queued) : due);
      if (moment != Moment.STARTING) { // after a failover, the storage may not be on this node
        disks.requireFreeable(applied.freed());
      }
      fresh.replace(applied.freed());
      List<VolumeId> gained =
          ContainerConfig.volumesIn(change.set()).values().stream()
              .filter(volume -> !stored.volumes().contains(volume))
              .toList();
      fresh.name(applied.config(), stored, gained);
      written = true;
      applied.notes().forEach(progress::line);
    } finally {
      if (!written) {
        fresh.undo();
      }
    }
  }

  private static boolean isUnallocated(String key, String value) {
    return MountPoint.of(key, value).flatMap(MountPoint::newVolume).isPresent();
  }

  private static List<String> immediate(ContainerConfig config) {
    return PendingOptions.keys(config).stream()
        .filter(key -> Effect.of(config, key) == Effect.IMMEDIATE)
        .toList();
  }

  /** An invalid value stays pending: it must not replace a valid one, and prevent the start. */
  private static List<String> applicable(ContainerConfig config, Progress progress) {
    List<String> keys = new ArrayList<>();
    for (String key : PendingOptions.keys(config)) {
      try {
        if (ContainerOption.of(key).isPresent()) {
          PendingOptions.value(config, key).ifPresent(value -> ContainerOption.normal(key, value));
        }
        keys.add(key);
      } catch (InvalidInput invalid) {
        progress.line(
            "WARN: the change of '%s' stays pending: %s"
                .formatted(key, ErrorText.describe(invalid)));
      }
    }
    return keys;
  }

  /** Makes the changes of this request that a running container can take, and names the others. */
  private void carryOut(VmId vmid, ContainerConfig written, ConfigChange change, Progress progress)
      throws IOException, InterruptedException {
    ContainerConfig config = written;
    SortedSet<String> waiting = new TreeSet<>();
    for (String key : PendingOptions.keys(written)) {
      if (change.set().containsKey(key) || change.delete().contains(key)) {
        ContainerConfig after = AppliedChanges.of(vmid, config, config, List.of(key)).config();
        if (Effect.of(config, key) == Effect.HOTPLUG
            && isMade(vmid, key, config, after, progress)) {
          store.writeWithRetry(vmid, after);
          config = after;
        } else {
          waiting.add(key);
        }
      }
    }
    if (!waiting.isEmpty()) {
      progress.line(
          String.join(", ", waiting)
              + (waiting.size() == 1 ? " takes" : " take")
              + " effect at the next start of the container");
    }
  }

  private boolean isMade(
      VmId vmid, String key, ContainerConfig before, ContainerConfig after, Progress progress)
      throws InterruptedException {
    Optional<String> obstacle;
    try {
      obstacle = hotplug.change(vmid, key, before, after, progress);
    } catch (IOException | InvalidInput | Refused failed) {
      obstacle = Optional.of(ErrorText.describe(failed));
    }
    obstacle.ifPresent(why -> progress.line(key + ": cannot hot-plug this change: " + why));
    return obstacle.isEmpty();
  }
}
