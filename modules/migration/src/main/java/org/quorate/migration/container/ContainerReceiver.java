package org.quorate.migration.container;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.blocks.stream.StreamEndpoint;
import org.quorate.blocks.stream.StreamServer;
import org.quorate.blocks.stream.Transfer;
import org.quorate.container.config.ContainerConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.moving.Migration;
import org.quorate.linux.process.Deadline;
import org.quorate.migration.arrival.CopyState;
import org.quorate.migration.arrival.IncomingCopies;
import org.quorate.migration.arrival.IncomingCopies.Copy;
import org.quorate.migration.arrival.VolumeReceiver;
import org.quorate.migration.nodes.ContainerTarget;
import org.quorate.migration.nodes.TransferNetworks;
import org.quorate.migration.nodes.VolumeRequest;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.vm.snapshot.LostSnapshots;

/**
 * Receives the volumes of containers over streams; it serves the calls of {@link ContainerTarget}.
 */
public final class ContainerReceiver extends VolumeReceiver<ContainerConfig> {
  /** The source's rename is acknowledged by a majority, which need not include this node. */
  private static final Duration FILE_WAIT = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(20);

  private final MigrationContext context;
  private final VolumeTransfers transfers;

  /** The servers that sources write to, from their opening until they are stopped. */
  private final Map<VmId, StreamServer> servers = new ConcurrentHashMap<>();

  public ContainerReceiver(MigrationContext context) {
    super(
        new Node<>(
            context.name(),
            context.store(),
            context.storages(),
            context.cluster(),
            context.journal(),
            context.locks()));
    this.context = context;
    this.transfers = new VolumeTransfers(context.volumes());
  }

  public MigrationContext context() {
    return context;
  }

  /** As {@link ContainerTarget#allocate}. */
  public void allocate(Migration migration, List<VolumeRequest> requests)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    try (GuestLocks.Held held = context.locker().lock(vmid)) {
      ContainerConfig config =
          node.store()
              .read(migration.source(), vmid)
              .filter(_ -> !migration.source().equals(node.name()))
              .orElseThrow(() ->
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
      supersede(migration);
      List<Copy> copies = new CopyNames(node.storages(), node.name()).choose(migration, requests);
      begin(
          new IncomingCopies(GuestType.CONTAINER, migration, copies, CopyState.RECEIVING, false),
          copy -> transfers.allocate(copy.request().orElseThrow(), copy.temporary()));
    }
  }

  /** As {@link ContainerTarget#open}. */
  public StreamEndpoint open(Migration migration, Optional<String> network)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    try (GuestLocks.Held held = context.locker().lock(vmid)) {
      IncomingCopies incoming = require(migration);
      if (incoming.state() != CopyState.RECEIVING || servers.containsKey(vmid)) {
        throw new Refused(
            Message.of(
                "ct.migration.already-sent", "the volumes of CT {vmid} were already sent", vmid));
      }
      List<Transfer> receivers = new ArrayList<>();
      for (Copy copy : incoming.copies()) {
        receivers.add(transfers.receiver(vmid, copy.request().orElseThrow(), copy.temporary()));
      }
      StreamServer server =
          new StreamServer(
              node.cluster().streams(),
              node.name(),
              TransferNetworks.localAddress(node.name(), node.cluster(), network),
              receivers);
      servers.put(vmid, server);
      return server.endpoint();
    }
  }

  @Override
  protected boolean finishReceiving(IncomingCopies incoming) throws IOException {
    return stopReceiving(incoming.vmid()) || incoming.copies().isEmpty();
  }

  @Override
  protected boolean stopReceiving(VmId vmid) throws IOException {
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
    Deadline deadline = Deadline.after(FILE_WAIT);
    while (node.store().read(vmid).isEmpty()) {
      if (deadline.hasPassed()) {
        return false;
      }
      Thread.sleep(POLL);
    }
    try (GuestLocks.Held held = context.locker().lock(vmid)) {
      if (has(vmid, migration.id())) {
        settle(vmid);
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

  /** As {@link ContainerTarget#drop}. */
  public void drop(Migration migration) throws IOException, InterruptedException {
    try (GuestLocks.Held held = context.locker().lock(migration.vmid())) {
      drop(migration.vmid(), migration.id());
    }
  }

  @Override
  protected void release(VmId vmid) throws IOException {
    context.volumes().mounts().releaseAbandoned(vmid);
  }

  @Override
  protected void takeOverReplica(VmId vmid) throws IOException, InterruptedException {
    context.replicas().takeOver(vmid);
  }

  @Override
  protected List<StartObstacle> obstacles(NodeName other, VmId vmid)
      throws IOException, InterruptedException {
    return node.cluster().containers(other).obstacles(vmid);
  }

  @Override
  protected Optional<VolumeId> original(ContainerConfig config, Copy copy) {
    return config.volumes().stream()
        .filter(copy.request().orElseThrow().volume()::isSameAs)
        .findFirst();
  }

  @Override
  protected boolean isAttached(ContainerConfig config, VolumeId original) {
    return ContainerConfig.volumesIn(config.values()).entrySet().stream()
        .anyMatch(one -> !one.getKey().startsWith("unused") && one.getValue().isSameAs(original));
  }

  @Override
  protected ContainerConfig adopt(VmId vmid, ContainerConfig config, Copy copy, Volume named) {
    return replaced(config, copy);
  }

  /** The configuration with the copy in place of its original, in all of its sections. */
  static ContainerConfig replaced(ContainerConfig config, Copy copy) {
    ContainerConfig changed = config;
    for (Map.Entry<String, String> option : renamed(config.values(), copy).entrySet()) {
      changed = changed.with(option.getKey(), option.getValue());
    }
    for (Map.Entry<String, String> option : renamed(config.pending().values(), copy).entrySet()) {
      changed = changed.withPending(changed.pending().with(option.getKey(), option.getValue()));
    }
    for (String snapshot : config.snapshots()) {
      for (Map.Entry<String, String> option :
          renamed(config.snapshot(snapshot).orElseThrow(), copy).entrySet()) {
        changed = changed.withSnapshotOption(snapshot, option.getKey(), option.getValue());
      }
    }
    return changed;
  }

  private static Map<String, String> renamed(Map<String, String> values, Copy copy) {
    VolumeId original = copy.request().orElseThrow().volume();
    Map<String, String> changed = new TreeMap<>();
    ContainerConfig.volumesIn(values)
        .forEach((key, volume) -> {
          if (volume.isSameAs(original) && !volume.equals(copy.end())) {
            String value = values.getOrDefault(key, "");
            changed.put(key, value.replace(volume.toString(), copy.end().toString()));
          }
        });
    return changed;
  }
}
