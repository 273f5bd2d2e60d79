package org.quorate.vm.reconfigure;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.OptionKind;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.config.VmOption;
import org.quorate.vm.disk.Disks;
import org.quorate.vm.edit.GuestEdit;
import org.quorate.vm.edit.OptionWarnings;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.hotplug.HotplugPlanner;
import org.quorate.vm.hotplug.HotplugStep;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ActiveVolumes;
import org.quorate.vm.volume.BorrowedVolumes;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.NewDisks;
import org.quorate.vm.volume.ProtectedDisks;

/**
 * Applies one {@link ConfigChange}. A change to a running guest is first recorded as pending, then
 * applied, then moved to the current options, so that after any failure the file shows what is in
 * effect and what is pending.
 */
public final class GuestChange {
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final DeviceReconciler devices;
  private final Disks nodeDisks;
  private final ActiveVolumes activeVolumes;
  private final VolumeAllocator disks;
  private final NewDisks.Factory newDisksFactory;
  private final GuestEdit edit;

  public GuestChange(
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      DeviceReconciler devices,
      Disks nodeDisks,
      ActiveVolumes activeVolumes,
      VolumeAllocator disks,
      NewDisks.Factory newDisksFactory,
      GuestEdit edit) {
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.processes = processes;
    this.devices = devices;
    this.nodeDisks = nodeDisks;
    this.activeVolumes = activeVolumes;
    this.disks = disks;
    this.newDisksFactory = newDisksFactory;

    this.edit = edit;
  }

  /**
   * Changes the configuration. What cannot be applied to a running guest stays pending until its
   * next start.
   */
  public void set(VmId vmid, ConfigChange wanted, Progress progress)
      throws IOException, InterruptedException {
    set(vmid, wanted, () -> {}, progress);
  }

  /**
   * As {@link #set(VmId, ConfigChange, Progress)}; {@code rights} runs under the guest's lock, and
   * throws to refuse.
   */
  public void set(VmId vmid, ConfigChange wanted, Uninterruptible.Action rights, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      devices.finishInterrupted(vmid, progress); // QEMU may have a pending disk open
      rights.run();
      apply(vmid, wanted, progress);
    }
  }

  private void apply(VmId vmid, ConfigChange wanted, Progress progress)
      throws IOException, InterruptedException {
    VmConfig config = store.require(vmid);
    ConfigChange.requireDigest(config, wanted.digest());
    ConfigLock.requireNoLock(vmid, config, wanted.ignoreLock());
    GuestEdit.requireKnown(config, wanted.delete());
    GuestEdit.requireKnown(config, wanted.revert());
    SortedMap<String, String> values = edit.checked(vmid, wanted.set());
    if (ConfigLock.isRestoring(config)
        && (concernsDisks(values, values.keySet())
            || concernsDisks(config.values(), values.keySet())
            || concernsDisks(config.values(), wanted.delete()))) {
      ConfigLock.requireRestored(vmid, config);
    }
    ProtectedDisks.requireDisksKept(vmid, config, wanted.delete(), values);
    boolean ofDisks =
        Stream.concat(wanted.delete().stream(), values.keySet().stream())
            .anyMatch(key -> isDrive(key) || key.startsWith("unused"));
    Optional<QemuProcess> process =
        ofDisks ? processes.findUnlessEnded(vmid) : processes.find(vmid);
    boolean running = process.isPresent();
    SortedSet<VolumeId> freed = new TreeSet<>();
    NewDisks fresh = newDisksFactory.of(vmid);
    Set<String> live = new LinkedHashSet<>();
    VmConfig before = config;
    VmConfig changed = reverted(config, wanted.revert());
    List<VolumeId> ordinary = new ArrayList<>();
    boolean written = false;
    boolean converts = config.isTemplate() && isOrdinary(wanted, values);
    List<VolumeId> renamed =
        ConfiguredDisks.owned(vmid, config).stream()
            .filter(disk -> converts && disk.isBase())
            .map(VolumeId::asDisk)
            .toList();
    try (VolumeReservations.Hold names =
        storages.reservations().hold(CurrentTask.upid(), renamed)) {
      if (converts) {
        before = nodeDisks.fromTemplate(vmid, config, ordinary);
        changed = reverted(before, wanted.revert());
      }
      for (String key : wanted.delete()) {
        changed =
            running && waits(changed, key, Optional.empty(), live)
                ? changed.withPending(changed.pending().deleting(key, wanted.force()))
                : deleted(vmid, changed, key, wanted.force(), freed);
      }
      for (Map.Entry<String, String> entry :
          edit.withAllocations(vmid, values, fresh, progress).entrySet()) {
        String key = entry.getKey();
        changed =
            running && waits(changed, key, Optional.of(entry.getValue()), live)
                ? changed.withPending(changed.pending().with(key, entry.getValue()))
                : settled(edit.with(vmid, changed, key, entry.getValue()), key);
      }
      changed = running ? changed : edit.pendingApplied(vmid, changed, freed);
      changed = keepDroppedDisks(vmid, before, changed, freed);
      disks.requireFreeable(freed);
      fresh.replace(freed);
      if (running) {
        devices.announce(vmid, process.orElseThrow(), live);
      }
      edit.write(vmid, values, changed, fresh);
      written = true;
    } finally {
      if (!written) {
        fresh.undo();
        for (VolumeId disk : fresh.isInDoubt() ? List.<VolumeId>of() : ordinary) {
          storages.toBase(disk);
        }
        if (running && !fresh.isInDoubt()) {
          devices.withdraw(vmid);
        }
      }
    }
    fresh.keepAndFree(progress);
    if (running) {
      devices.apply(vmid, process.orElseThrow(), live, progress);
    }
    VmConfig now = store.require(vmid);
    if (Stream.concat(values.keySet().stream(), wanted.delete().stream())
        .anyMatch(GuestChange::isDrive)) {
      activeVolumes.release(vmid);
      Set<VolumeId> returned = BorrowedVolumes.in(vmid, config.values());
      returned.removeAll(ConfiguredDisks.references(now));
      activeVolumes.release(vmid, returned);
    }
    tellWaiting(now, wanted, progress);
    OptionWarnings.tell(new TreeMap<>(now.pending().over(now.values())), values.keySet(), progress);
  }

  private static boolean isDrive(String key) {
    return VmOption.of(key).filter(option -> option.kind() instanceof OptionKind.Disk).isPresent();
  }

  /** Whether a template becomes a guest that can be started. */
  private static boolean isOrdinary(ConfigChange wanted, Map<String, String> values) {
    return wanted.delete().contains("template") || Flag.isOff(values.getOrDefault("template", ""));
  }

  /**
   * Whether the change needs more than a write of the file to take effect in a running guest.
   *
   * @param live receives the option if it can be hot-plugged
   */
  private static boolean waits(
      VmConfig config, String key, Optional<String> value, Set<String> live) {
    Optional<List<HotplugStep>> toTell = HotplugPlanner.of(config.values(), key, value);
    live.remove(key);
    if (toTell.isPresent() && !toTell.get().isEmpty()) {
      live.add(key);
    }
    return toTell.isEmpty() || !toTell.get().isEmpty();
  }

  private VmConfig deleted(
      VmId vmid, VmConfig config, String key, boolean force, SortedSet<VolumeId> freed) {
    boolean free = force || key.startsWith("unused");
    return settled(
        free ? GuestEdit.freeing(vmid, config, key, freed) : edit.without(vmid, config, key), key);
  }

  /** The configuration without a pending change for an option that already has its value. */
  private static VmConfig settled(VmConfig config, String key) {
    return config.withPending(config.pending().without(key));
  }

  /**
   * A disk that only a pending change referenced is kept as unused when that change is reverted.
   */
  public static VmConfig keepDroppedDisks(
      VmId vmid, VmConfig before, VmConfig after, SortedSet<VolumeId> freed) {
    Set<VolumeId> named = ConfiguredDisks.owned(vmid, after);
    freed.removeIf(volume -> named.stream().anyMatch(volume::isSameAs));
    VmConfig kept = after;
    for (VolumeId volume : new TreeSet<>(ConfiguredDisks.owned(vmid, before))) {
      boolean lost = named.stream().noneMatch(volume::isSameAs) && !freed.contains(volume);
      kept = lost ? ConfiguredDisks.withUnused(kept, volume) : kept;
    }
    return kept;
  }

  private static VmConfig reverted(VmConfig config, List<String> keys) {
    PendingChanges pending = config.pending();
    for (String key : keys) {
      pending = pending.without(key);
    }
    return config.withPending(pending);
  }

  /** Reports the changes that are still pending. */
  private static void tellWaiting(VmConfig config, ConfigChange wanted, Progress progress) {
    SortedSet<String> waiting = new TreeSet<>(wanted.set().keySet());
    waiting.addAll(wanted.delete());
    waiting.removeIf(key -> !config.pending().concerns(key.equals("cdrom") ? "ide2" : key));
    if (!waiting.isEmpty()) {
      progress.line(
          (String.join(", ", waiting) + (waiting.size() == 1 ? " takes" : " take"))
              + " effect at the next start of the VM");
    }
  }

  /** Whether one of these options is a disk or describes the disks. ISO images are none. */
  private static boolean concernsDisks(Map<String, String> options, Collection<String> keys) {
    return keys.stream()
        .filter(options::containsKey)
        .anyMatch(key ->
            key.matches("unused[0-9]+|template|vmstate|" + UnfinishedRestore.OPTION)
                || ConfiguredDisks.drive(key, options.getOrDefault(key, ""))
                    .filter(drive ->
                        !drive.cdrom() || drive.volume().flatMap(VolumeId::owner).isPresent())
                    .isPresent());
  }
}
