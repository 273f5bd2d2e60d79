package org.quorate.offsite.migration;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.ShutdownOptions;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.moving.records.RemoteMigrationRecords;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Mappings;
import org.quorate.tree.remote.RemoteApi;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.SenderState;
import org.quorate.vm.config.Drive;

/**
 * One migration on its source, in its task. The guest's lock is held until the target was asked to
 * accept it, except during a container's shutdown. {@link RemoteDepartures} then ends it.
 */
final class OutgoingMigration<C extends EditableConfig<C>> {
  private final MigratingGuests<C> guests;
  private final RemoteServices services;
  private final RemoteDepartures<C> departures;
  private final RemoteMigrationRequest request;
  private final Progress progress;
  private final VmId vmid;
  private final String label;

  /** Null while this migration does not hold the guest's lock. */
  private GuestLocks.@Nullable Held held;

  /** Set before the shutdown of a running container. */
  private @Nullable PendingRestart restart;

  /** Set once the journal has the migration. */
  private @Nullable RunningOperation operation;

  OutgoingMigration(
      MigratingGuests<C> guests,
      RemoteServices services,
      RemoteDepartures<C> departures,
      RemoteMigrationRequest request,
      Progress progress) {
    this.guests = guests;
    this.services = services;
    this.departures = departures;
    this.request = request;
    this.progress = progress;
    vmid = request.vmid();
    label = guests.volumes.label(vmid);
  }

  /** The refusals that need neither a storage nor the other cluster. */
  C check() throws IOException {
    C config = guests.volumes.unlocked(vmid, Optional.empty(), false);
    guests.driver.requireNotHeld(vmid);
    Optional<Message> obstacle = obstacle(config);
    if (obstacle.isPresent()) {
      throw new Refused(
          Message.of(
              "remote-migration.refused",
              "cannot migrate {guest} to another cluster: {reason}",
              label,
              obstacle.get()));
    }
    if (request.delete()) {
      ProtectionOption.requireOff(
          vmid, config, Message.of("guest.protected.destroy", "destroy it"));
    }
    return config;
  }

  private Optional<Message> obstacle(C config) throws IOException {
    GuestType type = guests.type();
    Optional<GuestOwnership.Claim> claim = services.claims().of(vmid);
    Message reason = null;
    if (config.isTemplate()) {
      reason =
          Message.of(
              "remote-migration.template", "it is a template. Migrate a clone of it instead");
    } else if (!config.snapshots().isEmpty()) {
      reason =
          Message.of(
              "remote-migration.snapshots",
              "it has snapshots ({names}). Remove them with '{command} NAME'",
              config.snapshots(),
              type.command("delsnapshot", vmid));
    } else if (!config.file().pending().isEmpty() || !config.file().pendingRawLines().isEmpty()) {
      reason =
          Message.of(
              "remote-migration.pending",
              "it has pending changes (see '{command}'). Reboot it, or revert them",
              type.command("pending", vmid));
    } else if (!guests.store().catalogs().lookup().jobs(vmid).isEmpty()) {
      reason =
          Message.of(
              "remote-migration.replicated",
              "it has replication jobs. Remove them with 'pvesr delete'");
    } else if (claim.isPresent()) {
      reason =
          Message.of(
              "remote-migration.claimed",
              "it is replicated to remote '{remote}', or its last migration has not ended. Move it with 'quorate recovery switchover', or end its replication: remove its job, and run 'quorate remote forget {vmid}'",
              claim.get().remote(),
              vmid);
    } else if (request.delete() && !uncopied(config).isEmpty()) {
      reason =
          Message.of(
              "remote-migration.not-copied",
              "--delete would free {volumes}, and CD images are not copied. Omit --delete, or remove them from the guest",
              uncopied(config));
    } else if (guests.driver.running(vmid) && !request.whileRunning()) {
      reason =
          Message.of(
              "remote-migration.running",
              "it is running. Add {option}, or shut it down",
              type == GuestType.VM ? "--online" : "--restart");
    }
    return Optional.ofNullable(reason);
  }

  /** The guest's own volumes whose content the target does not get. */
  private List<VolumeId> uncopied(C config) {
    Collection<VolumeId> copied = guests.transport.copied(config).values();
    return guests.volumes.owned(vmid, config).stream()
        .filter(volume -> !copied.contains(volume) && !Drive.isSeedVolume(volume))
        .toList();
  }

  void run() throws IOException, InterruptedException {
    try {
      try {
        held = guests.volumes.locker().lock(vmid);
        migrate();
      } catch (IOException | InterruptedException | RuntimeException failed) {
        unlock();
        if (operation == null) {
          throw failed;
        }
        RemoteDepartures.Result result = end();
        if (result.stage() == RemoteDepartures.Stage.STAYED) {
          throw failed;
        }
        progress.line("the handover was interrupted: " + ErrorText.describe(failed));
        requireMoved(result);
        return;
      }
      unlock();
      requireMoved(end());
    } finally {
      unlock();
      if (restart != null) {
        restart.close();
      }
      if (operation != null) {
        operation.close();
      }
    }
  }

  private void migrate() throws IOException, InterruptedException {
    guests.requireQuorum(vmid);
    C config = check();
    boolean running = guests.driver.running(vmid);
    boolean restarts = running && guests.type() == GuestType.CONTAINER;
    boolean live = running && !restarts;
    if (!running) {
      guests.transport.requireReleased(vmid);
    }
    GuestSender sender = live ? departures.liveSender() : OfflineTransfer.INSTANCE;
    Map<String, String> details = sender.describe(vmid);
    SortedMap<String, VolumeId> copied = guests.transport.copied(config);
    SortedMap<String, OfferedVolume> offered = new TreeMap<>();
    SortedMap<String, MigratedVolume> volumes = new TreeMap<>();
    for (Map.Entry<String, VolumeId> volume : copied.entrySet()) {
      guests.volumes.storages().requireExclusive(VolumeAction.MIGRATE, volume.getValue(), vmid);
      OfferedVolume offer = guests.transport.offer(volume.getValue());
      offered.put(volume.getKey(), offer);
      volumes.put(volume.getKey(), new MigratedVolume(volume.getValue(), offer.bytes()));
    }
    GuestDefinition definition = definition(config);

    RemoteName remote = services.remotes().endpoint(request.endpoint());
    RemoteApi api;
    MigrationOffer offer;
    try {
      api = services.remotes().api(remote);
      Mappings stored = services.remotes().mappings(remote);
      offer =
          new MigrationOffer(
              new GuestIdentity(ReplicaCatalogs.random()),
              0,
              definition,
              request.targetId().isPresent()
                  ? request.targetId().get()
                  : services.remotes().targetId(remote, vmid),
              new Mappings(
                  request.storages().orElse(stored.storages()),
                  request.bridges().orElse(stored.bridges())),
              offered,
              sender.method(),
              details,
              restarts,
              request.allowUnfiltered());
      operation =
          guests.journal().begin(Departure.of(offer, remote, copied.values(), request.delete()));
    } finally {
      if (operation == null) {
        services.remotes().forget(remote);
      }
    }
    RunningOperation recorded = operation;
    guests.store().write(vmid, config.with("lock", ConfigLock.MIGRATE));
    GuestIdentity identity = offer.identity();
    long generation = services.claims().own(vmid, identity, remote).generation();

    TargetCluster target = new TargetCluster(api, identity);
    TargetCluster.Prepared prepared = target.prepare(offer.inGeneration(generation), progress);
    recorded.update(record -> record.with(Departure.NODE, prepared.node()));
    progress.line(
        "migrating %s to %s on node '%s' of the other cluster"
            .formatted(label, guests.volumes.label(offer.vmid()), prepared.node()));
    if (services.registry().isResource(guests.type(), vmid)) {
      // Now, because the migration may end after its task.
      progress.warn(
          "the HA resource and rules of %s are not migrated: once it has arrived, run 'ha-manager add %s --state %s' in the other cluster, unless HA by default covers it"
              .formatted(
                  label, guests.type().service(offer.vmid()), running ? "started" : "stopped"));
    }
    try (OutgoingSession<C> session =
        new OutgoingSession<>(guests, request, config, volumes, api, prepared, progress)) {
      session.begin();
      if (restarts) {
        shutDown();
      }
      sender.send(session);
      if (!live) {
        guests.transport.requireReleased(vmid);
      }
      requireUnchanged(recorded.operation());
      if (!definition.firewall().equals(firewall())) {
        progress.warn(
            "the firewall rules were changed during the migration: change them there too");
      }
      recorded.advance(RemoteMigrationRecords.RELEASING);
      target.commit(prepared.node(), services.claims().release(identity).generation());
    }
  }

  private GuestDefinition definition(C config) throws IOException {
    return new GuestDefinition(
        guests.type(),
        vmid,
        config.file().mainPart().text(),
        firewall(),
        services.registry().isManaged(guests.type(), vmid),
        SenderState.ofMigration(services.filter().guards(vmid, config))
            .of(Optional.of(guests.store().identities().require(vmid))));
  }

  private Optional<String> firewall() throws IOException {
    return guests.store().rules(vmid).read().map(FileText::text);
  }

  /** HA leaves a locked guest alone, and still fails it over. */
  private void shutDown() throws IOException, InterruptedException {
    restart =
        PendingRestart.beforeShutdown(
            guests.journal(), vmid, Instant.now().plus(request.timeout()));
    progress.line("shutting down " + label);
    unlock();
    guests.driver.shutdown(
        vmid, new ShutdownOptions(request.timeout(), true, true, true), progress);
    held = guests.volumes.locker().lock(vmid);
    guests.transport.requireReleased(vmid);
  }

  private void requireUnchanged(Operation record) throws IOException {
    guests.requireQuorum(vmid);
    if (!guests.isRecorded(record, guests.store().require(vmid), ConfigLock.MIGRATE)) {
      throw new Refused(
          Message.of(
              "migration.config-changed",
              "the configuration of {guest} was changed during its migration: try again",
              label));
    }
  }

  /** Also ends a cancelled task's migration. */
  private RemoteDepartures.Result end() throws IOException {
    RunningOperation recorded = Objects.requireNonNull(operation);
    return Uninterruptible.get(() -> departures.end(recorded, this::startAgain, progress));
  }

  /** After a failure, the recovery of the {@link PendingRestart} tries again. */
  private void startAgain() throws InterruptedException {
    try {
      if (restart == null || restart.isCancelled() || guests.driver.running(vmid)) {
        return;
      }
      if (services.registry().isManaged(guests.type(), vmid)) {
        progress.line(label + " is managed by HA, which starts it again");
      } else {
        progress.line("starting " + label + " again on this node");
        guests.driver.startAfterShutdown(vmid, progress);
      }
      restart.finish();
    } catch (IOException | Refused | InvalidInput failed) {
      progress.warn(label + " did not start, will retry: " + ErrorText.describe(failed));
    }
  }

  private void requireMoved(RemoteDepartures.Result result) throws IOException {
    if (result.stage() == RemoteDepartures.Stage.STAYED) {
      throw new IOException("the other cluster did not accept " + label + ", so it stays here");
    }
    if (result.problem().isPresent()) {
      throw new IOException(result.problem().get());
    }
    progress.line("migrated " + label + " to the other cluster");
  }

  private void unlock() {
    GuestLocks.Held lock = held;
    held = null;
    if (lock != null) {
      lock.close();
    }
  }
}
