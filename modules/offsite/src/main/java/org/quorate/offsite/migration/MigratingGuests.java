package org.quorate.offsite.migration;

import java.io.IOException;
import java.util.Optional;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.edit.LxcVolumes;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.Ownership;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.removal.GuestRemoval;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.QemuVolumes;

/** What both sides of a remote migration use of one type of guest on this node. */
public final class MigratingGuests<C extends EditableConfig<C>> {
  final GuestVolumes<C> volumes;
  final VolumeTransport<C> transport;
  final GuestDriver driver;
  final GuestRemoval<C> removal;
  final Ownership ownership;
  final BootQueue bootQueue;

  private MigratingGuests(
      GuestVolumes<C> volumes,
      VolumeTransport<C> transport,
      GuestDriver driver,
      GuestRemoval<C> removal,
      Ownership ownership,
      BootQueue bootQueue) {
    this.volumes = volumes;
    this.transport = transport;
    this.driver = driver;
    this.removal = removal;
    this.ownership = ownership;
    this.bootQueue = bootQueue;
  }

  public static MigratingGuests<VmConfig> ofVms(
      QemuVolumes vms,
      DiskCopy copy,
      GuestDriver driver,
      GuestRemoval<VmConfig> removal,
      Ownership ownership,
      BootQueue bootQueue) {
    return new MigratingGuests<>(
        vms, new DiskTransport(vms, copy), driver, removal, ownership, bootQueue);
  }

  public static MigratingGuests<ContainerConfig> ofContainers(
      LxcVolumes containers,
      ContainerVolumes volumes,
      GuestDriver driver,
      GuestRemoval<ContainerConfig> removal,
      Ownership ownership,
      BootQueue bootQueue) {
    return new MigratingGuests<>(
        containers, new TreeTransport(containers, volumes), driver, removal, ownership, bootQueue);
  }

  public GuestType type() {
    return driver.type();
  }

  ConfigStore<C> store() {
    return volumes.store();
  }

  Journal journal() {
    return volumes.context().journal();
  }

  NodeName node() {
    return volumes.context().settings().node();
  }

  /** Nothing is decided from files that may be outdated. */
  void requireQuorum(VmId vmid) {
    ownership.requirePresent(
        Message.of("guest.cannot-migrate", "cannot migrate {guest}", volumes.label(vmid)));
  }

  /** Whether the configuration has the lock, and exactly the volumes that the record has. */
  boolean isRecorded(Operation record, C config, String lock) {
    return config.get("lock").equals(Optional.of(lock)) && hasVolumesOf(record, config);
  }

  boolean hasVolumesOf(Operation record, C config) {
    return transport.copied(config).values().stream()
        .map(VolumeId::toString)
        .toList()
        .equals(record.allocated());
  }

  /**
   * Destroys a locked guest, whose lock the caller does not hold.
   *
   * @param intended asked under that lock: whether it is still the guest that the caller means
   */
  void remove(
      VmId vmid, Uninterruptible.Work<Boolean> intended, GuestRegistry registry, Progress progress)
      throws IOException, InterruptedException {
    GuestRemoval.BeforeRemoval deregistration = registry.deregistration(type(), vmid, progress);
    GuestRemoval.BeforeRemoval checked =
        new GuestRemoval.BeforeRemoval() {
          @Override
          public void run() throws IOException, InterruptedException {
            if (!intended.run()) {
              throw new IOException(volumes.label(vmid) + " was changed, and is not removed");
            }
            deregistration.run();
          }

          @Override
          public void beforeIdIsFree() throws IOException, InterruptedException {
            deregistration.beforeIdIsFree();
          }
        };
    removal.destroy(vmid, false, true, false, checked, progress);
  }
}
