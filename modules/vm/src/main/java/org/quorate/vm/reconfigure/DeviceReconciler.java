package org.quorate.vm.reconfigure;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.config.PendingChanges;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.edit.GuestEdit;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.hotplug.HotplugPlanner;
import org.quorate.vm.hotplug.HotplugStep;
import org.quorate.vm.hotplug.LiveDevices;
import org.quorate.vm.hotplug.qmp.DeviceInventory;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ActiveVolumes;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.NewDisks;

/**
 * Keeps the current options of a running VM equal to what its QEMU has. A guest releases a device
 * whenever it likes, and QEMU's events are lost without a connection, so this compares states. A
 * disk leaves the current options only after QEMU has closed it. Call with the guest's lock held.
 */
public record DeviceReconciler(
    VmConfigStore store,
    QemuProcesses processes,
    Journal journal,
    HotPlug hotPlug,
    GuestEdit edit,
    NewDisks.Factory newDisks,
    ActiveVolumes activeVolumes) {
  /**
   * The subject is the VM ID; the record names QEMU's PID and the options that are being applied.
   */
  public static final OperationKind KIND = OperationKind.untilReboot("hotplug", "applying");

  /** A hung QEMU delays every operation on its guest by this, except a stop. */
  private static final Duration CHECK_LIMIT = Duration.ofSeconds(2);

  /**
   * Records that these options are about to be applied. Call it before they are written as pending
   * changes, or a daemon that dies in between leaves them to the VM's next start.
   */
  void announce(VmId vmid, QemuProcess process, Collection<String> keys) throws IOException {
    if (!keys.isEmpty()) {
      journal.write(
          KIND.of(vmid.toString())
              .with("pid", process.pid())
              .with("options", String.join(",", keys)));
    }
  }

  /** Takes {@link #announce} back, because nothing was written. */
  void withdraw(VmId vmid) throws IOException {
    journal.remove(KIND, vmid.toString());
  }

  /**
   * Applies the pending changes of these options; those that are refused stay pending.
   *
   * @throws IOException if QEMU has exited, or if the outcome is unknown until {@link
   *     #finishInterrupted}
   */
  void apply(VmId vmid, QemuProcess process, Collection<String> keys, Progress progress)
      throws IOException, InterruptedException {
    if (keys.isEmpty()) {
      return;
    }
    try {
      run(vmid, process, keys, false, progress);
    } catch (IOException | InvalidInput | Refused failed) {
      if (process.awaitEnd(QemuProcesses.PROOF_LIMIT)) {
        journal.remove(KIND, vmid.toString());
        throw new IOException(
            "the QEMU process of VM "
                + vmid
                + " exited during the change of "
                + String.join(", ", keys)
                + ": see the cluster log",
            failed);
      }
      throw new IOException(
          "the change of VM %s is incomplete and will be retried: %s"
              .formatted(vmid, ErrorText.describe(failed)),
          failed);
    }
  }

  /** Repeats the changes whose outcome is unknown, unless their QEMU has exited. */
  void finishInterrupted(VmId vmid, Progress progress) throws IOException, InterruptedException {
    Operation record = journal.find(KIND, vmid.toString()).orElse(null);
    if (record == null) {
      return;
    }
    Optional<QemuProcess> process =
        processes.find(vmid).filter(one -> record.detail("pid").equals(String.valueOf(one.pid())));
    if (process.isEmpty()) {
      journal.remove(KIND, vmid.toString());
      return;
    }
    Set<String> keys = new LinkedHashSet<>(List.of(record.detail("options").split(",")));
    keys.addAll(follow(vmid, process.get(), progress));
    run(vmid, process.get(), keys, true, progress);
  }

  /** Fails if the guest has a QEMU that does not answer. Needs no lock. */
  void requireNotStalled(VmId vmid) throws IOException, InterruptedException {
    if (processes.isRecorded(vmid)) {
      processes.qmp(vmid, CHECK_LIMIT).close();
    }
  }

  /** Whether {@link #reconcile} has anything to do. Needs no lock. */
  boolean differs(VmId vmid, QemuProcess process, VmConfig config)
      throws IOException, InterruptedException {
    return !devices(vmid, process, CHECK_LIMIT).differences(config).isEmpty();
  }

  /** Records what the guest has released, and completes the replacements that waited for that. */
  void reconcile(VmId vmid, QemuProcess process, Progress progress)
      throws IOException, InterruptedException {
    apply(vmid, process, follow(vmid, process, progress), progress);
  }

  private void run(
      VmId vmid, QemuProcess process, Collection<String> keys, boolean repeated, Progress progress)
      throws IOException, InterruptedException {
    List<String> left = new ArrayList<>(keys);
    while (!left.isEmpty()) {
      announce(vmid, process, left);
      String key = left.removeFirst();
      VmConfig config = store.require(vmid);
      Optional<String> wanted = wanted(config, key);
      Optional<List<HotplugStep>> steps = HotplugPlanner.of(config.values(), key, wanted);
      if (config.pending().concerns(key) && steps.isPresent()) {
        Optional<String> obstacle = hotPlug.change(vmid, config.values(), steps.get(), repeated);
        left.addAll(0, follow(vmid, process, progress));
        if (obstacle.isPresent()) {
          progress.line(key + ": cannot hot-plug this change: " + obstacle.get());
        } else if (store.require(vmid).get(key).equals(config.get(key))) {
          record(vmid, key, wanted, progress);
        }
      }
    }
    processes.requireResponding(vmid); // fails if QEMU has not survived the change
    journal.remove(KIND, vmid.toString());
  }

  /** Records QEMU's state; returns the devices that were unplugged on request but are to exist. */
  private List<String> follow(VmId vmid, QemuProcess process, Progress progress)
      throws IOException, InterruptedException {
    try {
      return follow(vmid, devices(vmid, process, QemuProcesses.QMP_LIMIT), progress);
    } catch (InvalidInput unreadable) { // must not block the change that corrects the option
      progress.line(
          "cannot compare the VM's devices with its options: " + ErrorText.describe(unreadable));
      return List.of();
    }
  }

  private List<String> follow(VmId vmid, LiveDevices live, Progress progress)
      throws IOException, InterruptedException {
    List<String> replugged = new ArrayList<>();
    for (var actual : live.differences(store.require(vmid)).entrySet()) {
      String key = actual.getKey();
      VmConfig config = store.require(vmid);
      boolean stays = wanted(config, key).isPresent();
      boolean replug = stays && live.unplugging().contains(key);
      if (LiveDevices.isOption(key)) {
        try (QmpClient qmp = processes.qmp(vmid)) {
          hotPlug.release(vmid, config.values(), key, !replug, qmp);
        }
      }
      record(vmid, key, actual.getValue(), progress);
      Optional<VolumeId> closed =
          config
              .get(key)
              .flatMap(value -> ConfiguredDisks.drive(key, value))
              .flatMap(Drive::volume);
      activeVolumes.release(vmid, closed.stream().toList());
      if (replug) {
        replugged.add(key);
      } else if (LiveDevices.isOption(key) ? stays : !config.pending().concerns(key)) {
        progress.warn(
            key
                + ": ejected by the guest OS, and pending until the next start of the VM"
                + (closed.isPresent() ? "; snapshots and clones omit it meanwhile" : ""));
      }
    }
    return replugged;
  }

  /** Writes the value that is in effect, and keeps what the next start would get. */
  private void record(VmId vmid, String key, Optional<String> actual, Progress progress)
      throws IOException, InterruptedException {
    VmConfig config = store.require(vmid);
    PendingChanges pending = config.pending();
    Optional<String> wanted = wanted(config, key);
    VmConfig changed =
        config.withPending(
            wanted.equals(actual)
                ? pending.without(key)
                : wanted
                    .map(value -> pending.with(key, value))
                    .orElseGet(() -> pending.deleting(key, false)));
    SortedSet<VolumeId> freed = new TreeSet<>();
    if (actual.isPresent()) {
      changed = edit.with(vmid, changed, key, actual.get());
    } else if (pending.forced().contains(key)) {
      changed = GuestEdit.freeing(vmid, changed, key, freed);
    } else {
      changed = edit.without(vmid, changed, key);
    }
    freed.removeAll(ConfiguredDisks.owned(vmid, changed));
    newDisks.drop(vmid, changed, freed, progress);
  }

  private static Optional<String> wanted(VmConfig config, String key) {
    return Optional.ofNullable(config.pending().over(config.values()).get(key));
  }

  private LiveDevices devices(VmId vmid, QemuProcess process, Duration limit)
      throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid, limit)) {
      return new DeviceInventory(qmp).read(process.argv());
    }
  }
}
