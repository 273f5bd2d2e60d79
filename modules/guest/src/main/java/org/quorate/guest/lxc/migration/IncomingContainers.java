package org.quorate.guest.lxc.migration;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LoggedProgress;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.nodes.Cidr;
import org.quorate.guest.migration.nodes.ContainerTarget;
import org.quorate.guest.migration.nodes.VolumeRequest;
import org.quorate.guest.snapshot.LostSnapshots;
import org.quorate.guest.stream.StreamEndpoint;
import org.quorate.guest.stream.StreamServer;
import org.quorate.guest.stream.Transfer;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;

/**
 * The target's side of containers' migrations: it serves the calls of {@link ContainerTarget}, and
 * finishes or discards a migration whose source does not call again.
 */
public final class IncomingContainers {
  /** The source's rename is acknowledged by a majority, which need not include this node. */
  private static final Duration FILE_WAIT = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(20);

  private final MigrationContext node;
  private final VolumeTransfers transfers;

  /** The servers that sources write to; changed with the container's lock held. */
  private final Map<VmId, StreamServer> servers = new ConcurrentHashMap<>();

  public IncomingContainers(MigrationContext node) {
    this.node = node;
    this.transfers = new VolumeTransfers(node.volumes());
  }

  private Optional<Arrival> read(VmId vmid) throws IOException {
    return node.journal().find(Arrival.KIND, vmid.toString()).map(Arrival::of);
  }

  private Optional<Arrival> read(Migration migration) throws IOException {
    return read(migration.vmid()).filter(arrival -> arrival.migration().equals(migration));
  }

  private Arrival require(Migration migration) throws IOException {
    return read(migration)
        .orElseThrow(
            () ->
                new Refused(
                    Message.of(
                        "ct.migration.unexpected",
                        "node '{node}' does not expect this migration of CT {vmid}",
                        node.name(),
                        migration.vmid())));
  }

  /** As {@link ContainerTarget#allocate}. */
  public void allocate(Migration migration, List<VolumeRequest> requests)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config =
          node.store()
              .read(migration.source(), vmid)
              .filter(_ -> !migration.source().equals(node.name()))
              .orElseThrow(
                  () ->
                      new Refused(
                          Message.of(
                              "ct.migration.wrong-source",
                              "CT {vmid} is not on node '{source}'",
                              vmid,
                              migration.source())));
      for (VolumeRequest request : requests) {
        if (!request.volume().owner().equals(Optional.of(vmid))
            || config.volumes().stream().noneMatch(request.volume()::isSameAs)) {
          throw new Refused(
              Message.of(
                  "ct.migration.foreign-volume",
                  "'{volume}' is not a volume of CT {vmid}",
                  request.volume(),
                  vmid));
        }
      }
      Optional<Arrival> earlier = read(vmid);
      if (earlier.isPresent()) {
        discard(earlier.get());
      }
      Arrival arrival =
          new Arrival(
              migration,
              new CopyNames(node.storages(), node.name()).choose(migration, requests),
              false);
      node.journal().write(arrival.toOperation());
      for (Arrival.Copy copy : arrival.copies()) {
        transfers.allocate(copy.request(), copy.temporary());
      }
    }
  }

  /** As {@link ContainerTarget#open}. */
  public StreamEndpoint open(Migration migration, Optional<String> network)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      Arrival arrival = require(migration);
      if (arrival.complete() || servers.containsKey(vmid)) {
        throw new Refused(
            Message.of(
                "ct.migration.already-sent", "the volumes of CT {vmid} were already sent", vmid));
      }
      List<Transfer> receivers = new ArrayList<>();
      for (Arrival.Copy copy : arrival.copies()) {
        receivers.add(transfers.receiver(vmid, copy.request(), copy.temporary()));
      }
      StreamServer server =
          new StreamServer(
              node.cluster().streams(),
              node.name(),
              Cidr.localAddress(node.name(), node.cluster(), network),
              receivers);
      servers.put(vmid, server);
      return server.endpoint();
    }
  }

  /** As {@link ContainerTarget#confirm}. */
  public void confirm(Migration migration) throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(migration.vmid())) {
      Arrival arrival = require(migration);
      boolean received = stopReceiving(migration.vmid());
      if (!received && !arrival.complete() && !arrival.copies().isEmpty()) {
        throw new Refused(
            Message.of(
                "ct.migration.incomplete",
                "not all volumes have arrived on node '{node}'",
                node.name()));
      }
      node.journal().write(new Arrival(migration, arrival.copies(), true).toOperation());
    }
  }

  /** Returns whether all volumes are durable. */
  private boolean stopReceiving(VmId vmid) throws IOException {
    StreamServer server = servers.get(vmid);
    if (server == null) {
      return false;
    }
    server.close(); // it stays listed while it may still write
    servers.remove(vmid);
    return server.isComplete();
  }

  /** As {@link ContainerTarget#arrive}. */
  public boolean arrive(Migration migration) throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    long end = System.nanoTime() + FILE_WAIT.toNanos();
    while (node.store().read(vmid).isEmpty()) {
      if (System.nanoTime() - end >= 0) {
        return false;
      }
      Thread.sleep(POLL);
    }
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      Optional<Arrival> arrival = read(migration);
      if (arrival.isPresent()) {
        settle(
            arrival.get(),
            node.store().require(vmid),
            new LoggedProgress(GuestType.CONTAINER, vmid));
      }
      return hasLocalVolumes(node.store().require(vmid));
    }
  }

  private boolean hasLocalVolumes(ContainerConfig config) throws IOException {
    StorageConfig known = node.storages().config();
    for (VolumeId volume : LostSnapshots.without(config).volumes()) {
      boolean shared =
          known.storage(volume.storage()).filter(StorageDefinition::shared).isPresent();
      if (!shared && node.storages().find(volume).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Ends the migration of a container whose file is here. */
  private void settle(Arrival arrival, ContainerConfig config, Progress progress)
      throws IOException {
    VmId vmid = arrival.migration().vmid();
    if (!arrival.complete()) {
      discard(arrival); // somebody else moved the file
      return;
    }
    if (ConfigLock.isMigrating(config)) {
      for (Arrival.Copy copy : arrival.copies()) {
        var named = node.storages().renamed(copy.temporary(), copy.end());
      }
      node.store().write(vmid, arrival.adoptedBy(config).without("lock"));
    } else {
      for (Arrival.Copy copy : arrival.copies()) {
        if (node.storages().find(copy.temporary()).isPresent()) {
          progress.warn(
              "CT %s was unlocked during its migration: the copy of '%s' is kept as '%s'"
                  .formatted(vmid, copy.request().volume(), copy.temporary()));
        }
      }
    }
    node.journal().remove(Arrival.KIND, vmid.toString());
  }

  /** As {@link ContainerTarget#drop}. */
  public void drop(Migration migration) throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(migration.vmid())) {
      Optional<Arrival> arrival = read(migration);
      if (arrival.isPresent() && node.store().read(migration.vmid()).isEmpty()) {
        discard(arrival.get());
      }
    }
  }

  private void discard(Arrival arrival) throws IOException {
    VmId vmid = arrival.migration().vmid();
    boolean unused = stopReceiving(vmid);
    node.volumes().mounts().releaseAbandoned(vmid);
    for (Arrival.Copy copy : arrival.copies()) {
      node.storages().free(copy.temporary());
    }
    node.journal().remove(Arrival.KIND, vmid.toString());
  }

  /** Recovers {@link Arrival#KIND}; it is also called while the migration runs. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = node.locks().take(vmid, Duration.ZERO)) {
      if (held == null || !node.cluster().quorate()) {
        return Outcome.RETRY;
      }
      Arrival arrival = read(vmid).orElse(null);
      if (arrival == null) {
        return Outcome.DONE;
      }
      // In this order, a file that is renamed meanwhile is seen at least once.
      if (node.store()
          .read(arrival.migration().source(), vmid)
          .filter(ConfigLock::isMigrating)
          .isPresent()) {
        return Outcome.RETRY;
      }
      Optional<ContainerConfig> here = node.store().read(vmid);
      if (here.isPresent()) {
        node.replicas().takeOver(vmid);
        settle(arrival, node.store().require(vmid), progress);
      } else {
        discard(arrival);
        progress.line("removed the copies of the aborted migration of CT " + vmid);
      }
      return Outcome.DONE;
    }
  }
}
