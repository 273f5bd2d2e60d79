package org.quorate.guest.lxc.clone;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerProcesses;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.process.Uninterruptible;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;

/** Converts containers to templates, which can be cloned but not started. */
public record ContainerTemplates(
    ContainerStore store,
    Storages storages,
    GuestLocker locker,
    Journal journal,
    ContainerProcesses processes,
    ContainerMounts mounts) {
  /** The subject is the container's ID. The state is in the configuration: see {@link #begun}. */
  public static final OperationKind KIND =
      OperationKind.persistent("container-template", "converting")
          .retriedEvery(Duration.ofSeconds(10));

  private static final String LOCK = "lock";
  private static final String CREATE = "create";

  /** Refuses what {@link #convert} would refuse, without doing anything. */
  public void check(VmId vmid) throws IOException {
    ContainerConfig config = store.require(vmid);
    ConfigLock.requireUnlocked(vmid, config, false);
    processes.requireStopped(vmid, "cannot convert CT " + vmid + " to a template");
    if (!config.snapshots().isEmpty()) {
      throw new Refused(
          "CT " + vmid + " has snapshots: delete them first, see 'pct listsnapshot " + vmid + "'");
    }
    for (VolumeId volume : config.mountedVolumes().values()) {
      if (isOrdinary(vmid, volume)) {
        new VolumeChains(storages).require(VolumeChains.Operation.TEMPLATE, volume);
      }
    }
  }

  /** Converts a stopped container. For an existing template, converts the volumes added since. */
  public void convert(VmId vmid, Progress progress) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      check(vmid);
      try (TrackedOperation tracked = journal.track(KIND.of(vmid.toString()))) {
        complete(vmid, store.require(vmid), progress);
      }
    }
  }

  /** The configuration during a conversion, by which a starting daemon detects one. */
  public static ContainerConfig begun(ContainerConfig config) {
    return config.with("template", Flag.text(true)).with(LOCK, CREATE);
  }

  /** The conversion that has left this configuration locked, if there is one. */
  public static Optional<Operation> detect(VmId vmid, ContainerConfig config) {
    return config
        .get(LOCK)
        .filter(lock -> lock.equals(CREATE) && config.isTemplate())
        .map(_ -> KIND.of(vmid.toString()));
  }

  /** Completes an interrupted conversion. Call with quorum and the container's lock. */
  public void recover(VmId vmid, ContainerConfig config, Progress progress)
      throws IOException, InterruptedException {
    if (detect(vmid, config).isPresent()) {
      complete(vmid, config.without(LOCK), progress);
    }
  }

  private void complete(VmId vmid, ContainerConfig config, Progress progress)
      throws IOException, InterruptedException {
    mounts.requireReleased(vmid);
    List<MountPoint> converted = config.mountPoints();
    List<VolumeId> bases = new ArrayList<>();
    ContainerConfig template = begun(config);
    store.write(vmid, template);
    boolean done = false;
    try {
      for (MountPoint mount : converted) {
        VolumeId volume = mount.volume().filter(one -> isOrdinary(vmid, one)).orElse(null);
        if (volume != null && storages.links(volume.storage())) {
          bases.add(volume.asBase()); // also when this is ended in the middle
          template = renamed(template, mount, storages.toBase(volume).id());
        }
      }
      done = true;
    } finally {
      if (!done) {
        Uninterruptible.run(() -> revert(bases));
      }
      store.writeWithRetry(vmid, done ? template.without(LOCK) : config);
    }
    progress.line("CT " + vmid + " is a template");
  }

  private void revert(List<VolumeId> bases) throws IOException {
    for (VolumeId base : bases) {
      if (storages.find(base).isPresent()) {
        storages.toDisk(base);
      }
    }
  }

  /** A pending change may name the volume too. */
  private static ContainerConfig renamed(ContainerConfig config, MountPoint mount, VolumeId base) {
    PendingChanges pending = config.pending();
    SortedMap<String, String> values = new TreeMap<>(pending.values());
    for (MountPoint next : MountPoint.in(pending.values())) {
      if (next.volume().equals(mount.volume())) {
        values.put(next.key(), next.withVolume(base).toString());
      }
    }
    return config
        .with(mount.withVolume(base))
        .withPending(new PendingChanges(values, pending.deletes(), pending.forced()));
  }

  private static boolean isOrdinary(VmId vmid, VolumeId volume) {
    return !volume.isBase() && volume.owner().filter(vmid::equals).isPresent();
  }
}
