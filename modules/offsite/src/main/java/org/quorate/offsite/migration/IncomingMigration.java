package org.quorate.offsite.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LoggedProgress;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.files.GuestRulesFile;
import org.quorate.guest.moving.records.RemoteMigrationRecords;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.Tags;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.storage.node.WrittenVolume;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;

/**
 * One migration on its target. Only {@link #commit} accepts the guest, so until then the target may
 * give up by itself:
 *
 * <pre>
 * | phase      | when                               | action
 * | allocating | a failure, or a new daemon         | discard
 * | receiving  | the source is gone, or a new daemon| discard
 * | accepting  | the claim is the standby's         | discard
 * | accepting  | it lets the guest start            | activate, add to the pool, unlock
 * | accepting  | it is superseded                   | end its process, add to the pool, unlock
 * | starting   | the claim is not in doubt          | start a container that ran before
 * | arrived    | the source has recorded the answer | remove the claim
 * | discarding |                                    | remove the guest, its volumes and its claim
 * </pre>
 */
final class IncomingMigration<C extends EditableConfig<C>> {
  /** Held for every call but {@link #isFrom}. The guest's lock is taken inside it. */
  final ReentrantLock turn = new ReentrantLock();

  private final MigratingGuests<C> guests;
  private final RemoteServices services;
  private final GuestReceiver receiver;
  private final VmId vmid;
  private final RemoteName from;
  private final GuestIdentity identity;
  private final Progress log;

  /** As it was last written, or is about to be. */
  private Arrival arrival;

  /** False before the first record and after its removal. */
  private boolean recorded = true;

  /** From the preparation until the guest is accepted or discarded. */
  private @Nullable IncomingSession<C> session;

  /** The volumes as they were allocated; like the session, they are not needed after a restart. */
  private List<WrittenVolume> written = List.of();

  IncomingMigration(
      MigratingGuests<C> guests, RemoteServices services, GuestReceiver receiver, Arrival arrival) {
    this.guests = guests;
    this.services = services;
    this.receiver = receiver;
    this.arrival = arrival;
    vmid = arrival.vmid();
    from = arrival.from();
    identity = arrival.identity();
    log = new LoggedProgress(guests.type(), vmid);
  }

  boolean isFrom(Peer peer) {
    return from.equals(peer.name());
  }

  boolean isRecorded() {
    return recorded;
  }

  static Refused givenUp() {
    return new Refused(
        Message.of(
            "remote-migration.given-up",
            "the target has given the migration up, because its daemon was restarted or the link was interrupted: try again"));
  }

  private void write(Operation record) throws IOException {
    recorded = true;
    guests.journal().write(record);
    arrival = new Arrival(record);
  }

  private void advance(String phase) throws IOException {
    write(arrival.record().inPhase(phase));
  }

  /** A migration keeps a guest's tags, and the admission omits those that are restricted here. */
  private void requireAllTags(C sent, C admitted) {
    List<String> omitted = new ArrayList<>(Tags.split(sent.get(Tags.KEY).orElse("")));
    omitted.removeAll(Tags.split(admitted.get(Tags.KEY).orElse("")));
    if (!omitted.isEmpty()) {
      throw new Refused(
          Refused.Reason.FORBIDDEN,
          Message.of(
              "admission.tag",
              "the receiving cluster does not let users set the tag '{tag}': remove it from the guest, and set it there afterwards",
              Quoted.of(omitted.getFirst())));
    }
  }

  Arrivals.Prepared prepare(Peer peer, MigrationOffer offer)
      throws IOException, InterruptedException {
    recorded = false;
    guests.requireQuorum(vmid);
    GuestDefinition admitted =
        services
            .admission()
            .admit(peer, offer.guest(), vmid, guests.node(), offer.mappings(), Set.of());
    C config = guests.store().parse(admitted.config());
    requireAllTags(guests.store().parse(offer.guest().config()), config);
    if (config.isTemplate()
        || !guests.transport.copied(config).keySet().equals(offer.volumes().keySet())
        || services.claims().of(identity).isPresent()) {
      throw MigrationOffer.invalid();
    }
    Optional<FileText> rules =
        admitted.firewall().map(text -> FileText.of(text.getBytes(StandardCharsets.UTF_8)));
    CollectedLog report = new CollectedLog();
    ArrivalCheck.Risks risks = services.arrivals().risks(admitted);
    // A running VM's process starts here before its source gives it up.
    Optional<Message> refusal = risks.refusal(offer.start(), offer.allowUnfiltered());
    if (refusal.isPresent()) {
      throw new Refused(refusal.get());
    }
    risks.all().forEach(risk -> report.line("WARN: " + risk));
    boolean prepared = false;
    try (GuestLocks.Held held = guests.volumes.locker().lock(vmid)) {
      requireFreeId(rules);
      write(arrival.record());
      C locked = allocate(config, offer, rules, report);
      SortedMap<String, MigratedVolume> volumes = new TreeMap<>();
      guests
          .transport
          .copied(locked)
          .forEach((key, id) -> {
            long bytes = Objects.requireNonNull(offer.volumes().get(key)).bytes();
            volumes.put(key, new MigratedVolume(id, bytes));
            report.line(key + " is stored as '" + id + "'");
          });

      IncomingGuest guest = new IncomingGuest(identity, vmid, volumes, offer.details());
      GuestReceiver.Reception reception = receiver.open(guest, report);
      IncomingSession<C> opened =
          new IncomingSession<>(
              guests, locked, guest, reception, server -> services.tunnels().offer(peer, server));
      session = opened;
      prepared = true;
      return new Arrivals.Prepared(
          guests.node(), opened.ticket(), reception.answer(), report.lines());
    } finally {
      if (!prepared && recorded) {
        tryToDiscard();
      }
    }
  }

  private void requireFreeId(Optional<FileText> rules) throws IOException {
    if (guests.store().everywhere().containsKey(vmid) || services.claims().of(vmid).isPresent()) {
      throw taken();
    }
    GuestRulesFile file = guests.store().rules(vmid);
    if (file.read().isPresent() && !file.read().equals(rules)) {
      throw new Refused(
          Message.of(
              "remote-migration.rules-exist",
              "the target cluster has other firewall rules for the ID {vmid}: remove {file} there, or choose another target VMID",
              vmid,
              file.name()));
    }
  }

  private Refused taken() {
    return new Refused(
        Message.of(
            "remote-migration.id-taken",
            "the ID {vmid} is in use in the target cluster, by a guest or by a replica (see 'quorate remote replicas' there): choose another target VMID",
            vmid));
  }

  /** Returns the configuration that it has written. */
  private C allocate(C admitted, MigrationOffer offer, Optional<FileText> rules, Progress report)
      throws IOException, InterruptedException {
    RecordedVolumes<C> allocated;
    try {
      allocated = guests.volumes.reserve(vmid, vmid);
    } catch (FileAlreadyExistsException meanwhile) {
      throw taken();
    }
    boolean named = false;
    try {
      var claim = services.claims().expect(identity, vmid, from, offer.generation());
      C config =
          guests
              .transport
              .allocate(vmid, admitted, offer.volumes(), allocated, report)
              .with("lock", ConfigLock.MIGRATE);
      allocated.copyRules(rules, report);
      write(
          arrival
              .record()
              .inPhase(RemoteMigrationRecords.RECEIVING)
              .withAllocated(guests.transport.copied(config).values())
              .with(Arrival.DIGEST, Arrival.digest(config)));
      allocated.name(config);
      guests.store().identities().arrived(vmid, offer.guest().sender().guest());
      named = true;
      written = allocated.written();
      return config;
    } finally {
      if (named) {
        allocated.keep();
      } else {
        allocated.undoEvenIfCancelled();
      }
    }
  }

  void commit(long generation) throws IOException, InterruptedException {
    if (recorded && arrival.isIn(RemoteMigrationRecords.RECEIVING)) {
      accept(generation);
    }
    if (!recorded || !complete()) {
      throw givenUp();
    }
  }

  private void accept(long generation) throws IOException, InterruptedException {
    IncomingSession<C> open = session;
    if (open == null) {
      throw givenUp();
    }
    try (GuestLocks.Held held = guests.volumes.locker().lock(vmid)) {
      if (!guests.isRecorded(arrival.record(), guests.store().require(vmid), ConfigLock.MIGRATE)) {
        throw new Refused(
            Message.of(
                "migration.config-changed",
                "the configuration of {guest} was changed during its migration: try again",
                arrival.label()));
      }
      open.requireComplete();
      for (WrittenVolume volume : written) {
        if (receiver instanceof OfflineTransfer) {
          volume.require(guests.volumes.storages(), volume.id());
        } else {
          volume.requireWhileOpen(guests.volumes.storages());
        }
      }
      advance(RemoteMigrationRecords.ACCEPTING);
      var claim = services.claims().accept(identity, from, generation);
    }
  }

  /** Takes an accepted guest as far as it goes without the source; false for any other. */
  private boolean complete() throws IOException, InterruptedException {
    if (arrival.isIn(RemoteMigrationRecords.ACCEPTING)) {
      guests.requireQuorum(vmid);
      try (GuestLocks.Held held = guests.volumes.locker().lock(vmid)) {
        if (!isAccepted()) {
          return false;
        }
        activate();
      }
    }
    if (arrival.isIn(RemoteMigrationRecords.STARTING)) {
      start();
    }
    return arrival.isIn(RemoteMigrationRecords.ARRIVED);
  }

  private boolean isAccepted() throws IOException {
    if (hasOwned()) {
      return true;
    }
    // An acceptance whose outcome was unknown takes effect before this write, or never.
    Optional<C> config = guests.store().read(vmid);
    if (config.isPresent()) {
      guests.store().write(vmid, config.get());
    }
    var refusedIfUnreadable = services.claims().of(vmid);
    return hasOwned();
  }

  /** The guest may have run here, whatever has become of its claim since. */
  private boolean hasOwned() throws IOException {
    return services
        .claims()
        .last(identity)
        .filter(claim -> claim.role() != GuestOwnership.Role.STANDBY)
        .isPresent();
  }

  private void activate() throws IOException, InterruptedException {
    Operation record = arrival.record();
    if (guests.store().read(vmid).filter(ConfigLock::isMigrating).isPresent()) {
      if (guests.ownership.claims().isAway(vmid)) {
        receiver.discard(vmid, log);
      } else {
        receiver.activate(vmid, log);
      }
      closeSession();
      services.registry().register(guests.type(), vmid, from, log);
      guests.store().write(vmid, guests.store().require(vmid).without("lock"));
    }
    if (!(receiver instanceof OfflineTransfer) && !guests.driver.running(vmid)) {
      record = record.with(Arrival.PROBLEM, "its process has ended, start it there");
    }
    write(record.inPhase(RemoteMigrationRecords.STARTING));
    log.line("it has arrived from remote '" + from + "'");
  }

  /** A failed start is not repeated, unless it lacked quorum or the claim's confirmation. */
  private void start() throws IOException, InterruptedException {
    Operation record = arrival.record();
    boolean starts = arrival.starts() && !guests.ownership.claims().isAway(vmid);
    try {
      if (starts && !guests.driver.running(vmid)) {
        guests.driver.startAfterShutdown(vmid, log);
      }
    } catch (IOException | Refused | InvalidInput failed) {
      guests.requireQuorum(vmid);
      log.warn("its start after the migration failed: " + ErrorText.describe(failed));
      record = record.with(Arrival.PROBLEM, ErrorText.describe(failed));
    }
    write(record.inPhase(RemoteMigrationRecords.ARRIVED));
  }

  Arrivals.Ended end(boolean acknowledged) throws IOException, InterruptedException {
    // A source that has taken the guest back has exchanged its claim before this request.
    services.stopWaiting(identity);
    if (recorded && complete()) {
      if (acknowledged) {
        forget();
      }
    } else if (recorded) {
      discard();
    }
    return new Arrivals.Ended(arrival.isIn(RemoteMigrationRecords.ARRIVED), arrival.problem());
  }

  /** Does what the source may never ask for. */
  void supervise() throws IOException, InterruptedException {
    boolean receiving =
        arrival.isIn(RemoteMigrationRecords.RECEIVING) && session != null && !session.isAbandoned();
    if (!recorded || receiving) {
      return;
    }
    if (!complete()) {
      discard();
    } else if (guests.ownership.isPresent() && services.claims().of(identity).isEmpty()) {
      forget(); // an administrator has ended the claim
    }
  }

  private void tryToDiscard() throws InterruptedException {
    try {
      discard();
    } catch (IOException | Refused | InvalidInput later) {
      log.warn("cannot remove its incomplete copy, will retry: " + ErrorText.describe(later));
    }
  }

  private void discard() throws IOException, InterruptedException {
    if (!arrival.isIn(RemoteMigrationRecords.DISCARDING)) {
      advance(RemoteMigrationRecords.DISCARDING);
    }
    closeSession();
    boolean present;
    try (GuestLocks.Held held = guests.volumes.locker().lock(vmid)) {
      present = isIncompleteCopy();
      if (present) {
        receiver.discard(vmid, log);
        guests.transport.release(vmid);
        guests.store().write(vmid, guests.store().require(vmid).without("protection"));
      }
    }
    guests.requireQuorum(vmid);
    if (present) {
      guests.remove(vmid, this::isIncompleteCopy, services.registry(), log);
      log.line("removed the copy of the aborted migration from remote '" + from + "'");
    }
    forget();
  }

  /** A guest with only a lock is left to the recovery of its allocation. */
  private boolean isIncompleteCopy() throws IOException {
    String digest = arrival.record().details().get(Arrival.DIGEST);
    return digest != null
        && guests
            .store()
            .read(vmid)
            .filter(config ->
                Arrival.digest(config).equals(digest)
                    || guests.isRecorded(arrival.record(), config, ConfigLock.MIGRATE))
            .isPresent();
  }

  private void closeSession() throws IOException, InterruptedException {
    if (session != null) {
      session.close();
      session = null;
    }
  }

  private void forget() throws IOException, InterruptedException {
    closeSession();
    services.claims().forget(identity);
    guests.journal().remove(RemoteMigrationRecords.INCOMING, arrival.record().subject());
    recorded = false;
  }
}
