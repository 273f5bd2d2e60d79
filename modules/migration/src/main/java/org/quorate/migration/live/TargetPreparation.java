package org.quorate.migration.live;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.blocks.tls.TlsDirectory;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.StreamOptions;
import org.quorate.migration.disks.VmReceiver;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.DiskRequest;
import org.quorate.migration.nodes.StreamAddress;
import org.quorate.migration.nodes.TransferNetworks;
import org.quorate.migration.qmp.ReceivingQemu;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.vm.cloudinit.CloudInit;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.lifecycle.GuestStart;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.qemu.RunningHardware;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.MigrationRecords.Entry;
import org.quorate.vm.runtime.QemuProcesses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares this node for an incoming migration: the guest's disks and its QEMU. */
public final class TargetPreparation {
  private static final Logger log = LoggerFactory.getLogger(TargetPreparation.class);

  /** Starts tracking the source's heartbeats. */
  public interface Expected {
    void hear(MigrationId id) throws IOException;
  }

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final MigrationRecords migrationRecords;
  private final CloudInit cloudInit;
  private final GuestStart start;
  private final ClusterPeers cluster;
  private final VmReceiver disks;
  private final IncomingQemu awaited;
  private final Expected expected;

  /**
   * @param expected notified of each migration whose QEMU is waiting, before the source is
   */
  public TargetPreparation(
      GuestSettings settings,
      VmConfigStore store,
      GuestLocker locker,
      QemuProcesses processes,
      MigrationRecords migrationRecords,
      CloudInit cloudInit,
      GuestStart start,
      ClusterPeers cluster,
      VmReceiver disks,
      IncomingQemu awaited,
      Expected expected) {
    this.settings = settings;
    this.store = store;
    this.locker = locker;
    this.processes = processes;
    this.migrationRecords = migrationRecords;
    this.cloudInit = cloudInit;

    this.start = start;
    this.cluster = cluster;
    this.disks = disks;
    this.awaited = awaited;
    this.expected = expected;
  }

  /** The configuration of a guest that its source sends here. */
  private VmConfig leaving(Migration migration) throws IOException {
    VmId vmid = migration.vmid();
    VmConfig config =
        store
            .read(migration.source(), vmid)
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "migration.not-on-source",
                        "VM {vmid} is not on node '{source}'",
                        vmid,
                        migration.source())));
    if (migration.source().equals(settings.node())
        || config.get("lock").filter(ConfigLock.MIGRATE::equals).isEmpty()) {
      throw new Refused(
          Message.of(
              "migration.not-in-progress",
              "VM {vmid} is not being migrated from '{source}'",
              vmid,
              migration.source()));
    }
    return config;
  }

  /** Allocates empty disks for the source's local disks. */
  void allocateDisks(Migration migration, SortedMap<String, DiskRequest> rooms, boolean confirms)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    VmConfig config = leaving(migration);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      awaited.endFormer(vmid);
      disks.allocateDisks(migration, config, rooms, confirms);
      if (disks.in(vmid, migration.id(), config).stream().anyMatch(Drive::isSeed)) {
        cloudInit.write(vmid, disks.named(vmid, migration.id(), config));
      }
    }
  }

  /** Exports the disks to the source and returns the port. */
  int openDisks(Migration migration, Optional<String> network)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    VmConfig config = leaving(migration);
    Optional<Entry> mark = migrationRecords.incoming(vmid);
    if (mark.isEmpty()) {
      return disks.open(
          migration, config, TransferNetworks.localAddress(settings.node(), cluster, network));
    }
    if (!mark.get().id().equals(migration.id())) {
      throw new Refused(Message.of("migration.unknown", "no such migration"));
    }
    try (TlsDirectory identity = settings.identity();
        QmpClient qmp = processes.qmp(vmid)) {
      identity.offer(qmp, Mirrors.TLS, "server");
      int port =
          new ReceivingQemu(qmp)
              .openDisks(
                  Mirrors.TLS,
                  disks.in(vmid, migration.id(), config).stream()
                      .filter(drive -> drive.bus() != Drive.Bus.TPMSTATE && !drive.cdrom())
                      .map(Drive::key)
                      .toList());
      processes.blocks(vmid).answerAtOnce(port);
      return port;
    }
  }

  /** Starts a QEMU that waits for the guest's state; when this fails, none is left. */
  StreamAddress prepare(Migration migration, RunningHardware hardware, StreamOptions options)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    VmConfig config = disks.named(vmid, migration.id(), leaving(migration));
    String address = TransferNetworks.localAddress(settings.node(), cluster, options.network());
    try (GuestLocks.Held held = locker.lock(vmid)) {
      awaited.endFormer(vmid);
      disks.expectLive(migration);
      Entry mark =
          new Entry(
              migration.source(), migration.id(), MigrationRecords.Phase.WAITING, options.paused());
      boolean listens = false;
      try {
        QemuProcess process =
            start.await(vmid, config, hardware, () -> migrationRecords.writeIncoming(vmid, mark));
        expected.hear(migration.id());
        awaited.expect(vmid, options);
        StreamAddress streamAddress = listen(vmid, address, options);
        processes.blocks(vmid).answerAtOnce(streamAddress.port());
        listens = true;
        log.info(
            "VM {}: waiting for the incoming migration from {} on {} (PID {})",
            vmid,
            migration.source(),
            streamAddress.uri(),
            process.pid());
        return streamAddress;
      } finally {
        if (!listens) {
          start.undo(vmid);
        }
      }
    }
  }

  private StreamAddress listen(VmId vmid, String address, StreamOptions options)
      throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      ReceivingQemu qemu = new ReceivingQemu(qmp);
      if (!options.encrypted()) {
        return qemu.listen(address, Optional.empty(), options);
      }
      try (TlsDirectory identity = settings.identity()) {
        return qemu.listen(address, Optional.of(identity), options);
      }
    }
  }
}
