package org.quorate.offsite.migration;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.moving.records.RemoteMigrationRecords;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.VolumeId;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.GuestOwnership.Role;

/**
 * Migrates the guests of one type to other clusters, and ends these migrations, in their task or
 * after a crash. The record and the guest's claim decide how; no timeout does:
 *
 * <pre>
 * | phase     | claim             | action
 * | sending   | any               | roll back, unlock; the target frees its volumes
 * | releasing | owner             | the same
 * | releasing | released          | ask the target, until it answers or the claim is ended
 * | releasing | the other cluster | end the process, leave HA, lock the source permanently
 * | returned  | any               | exchange the claim, which supersedes an accepted copy
 * | moved     | owner             | the same, and keep the source
 * | moved     | any other         | record the target's answer; remove the source, if requested
 * | ended     | any               | remove the claim and the endpoint
 * </pre>
 */
public final class RemoteDepartures<C extends EditableConfig<C>> {
  enum Stage {
    STAYED,
    UNDECIDED,
    MOVED
  }

  /**
   * @param problem why the task fails although the guest has not stayed
   */
  record Result(Stage stage, Optional<String> problem) {}

  private final MigratingGuests<C> guests;
  private final RemoteServices services;
  private final Optional<GuestSender> live;

  /**
   * @param live sends running guests; empty for containers
   */
  public RemoteDepartures(
      MigratingGuests<C> guests, RemoteServices services, Optional<GuestSender> live) {
    this.guests = guests;
    this.services = services;
    this.live = live;
  }

  /** Makes the refusals of {@link #migrate} that take no time. */
  public void check(RemoteMigrationRequest request) throws IOException {
    var unused = new OutgoingMigration<>(guests, services, this, request, Progress.SILENT).check();
  }

  /** After a failure the guest is on this node as before, unless the error says otherwise. */
  public void migrate(RemoteMigrationRequest request, Progress progress)
      throws IOException, InterruptedException {
    new OutgoingMigration<>(guests, services, this, request, progress).run();
  }

  /** The storages whose bandwidth limits apply. */
  public List<StorageId> storages(VmId vmid) throws IOException {
    return guests.transport.copied(guests.store().require(vmid)).values().stream()
        .map(VolumeId::storage)
        .distinct()
        .toList();
  }

  GuestSender liveSender() {
    return live.orElseThrow(() ->
        new Refused(
            Message.of(
                "remote-migration.not-live",
                "this guest cannot be migrated live to another cluster: shut it down first")));
  }

  /** Whether the record is of this type of guest. */
  public boolean handles(Operation record) {
    return new Departure(record).type() == guests.type();
  }

  /** Recovers {@link RemoteMigrationRecords#OUTGOING}. */
  public Outcome recover(Operation record, Progress progress)
      throws IOException, InterruptedException {
    Ending ending = new Ending(record, () -> {}, progress);
    ending.run();
    ending.problem.ifPresent(progress::warn);
    return Outcome.DONE;
  }

  /**
   * Makes the task's attempt; the journal repeats what fails.
   *
   * @param stayed runs without the guest's lock, as soon as the guest may start here again
   */
  Result end(RunningOperation operation, Uninterruptible.Action stayed, Progress progress)
      throws InterruptedException {
    Ending ending = new Ending(operation.operation(), stayed, progress);
    try {
      ending.run();
    } catch (IOException | Refused | InvalidInput later) {
      String rest =
          "%s. The migration is completed or rolled back in the background: see 'quorate operations'"
              .formatted(ErrorText.describe(later));
      if (ending.stage == Stage.UNDECIDED) {
        return new Result(Stage.UNDECIDED, Optional.of(rest));
      }
      if (ending.departure.isIn(RemoteMigrationRecords.MOVED)
          && ending.departure.answer().isEmpty()) {
        return new Result(
            ending.stage,
            Optional.of(
                "the other cluster owns the guest, but has not confirmed its arrival: " + rest));
      }
      progress.warn(rest);
    }
    return new Result(ending.stage, ending.problem);
  }

  /** One attempt to end a migration. It removes the record when nothing is left. */
  private final class Ending {
    private final Uninterruptible.Action stayed;
    private final Progress progress;
    private final VmId vmid;

    /** As it was last written. */
    private Departure departure;

    /** What is known so far. */
    private Stage stage;

    /** Set if the target reports that the guest does not run. */
    private Optional<String> problem = Optional.empty();

    Ending(Operation record, Uninterruptible.Action stayed, Progress progress) {
      this.stayed = stayed;
      this.progress = progress;
      departure = new Departure(record);
      vmid = departure.vmid();
      stage =
          departure.isIn(RemoteMigrationRecords.SENDING)
                  || departure.isIn(RemoteMigrationRecords.RETURNED)
              ? Stage.STAYED
              : Stage.UNDECIDED;
    }

    void run() throws IOException, InterruptedException {
      if (departure.isIn(RemoteMigrationRecords.RELEASING)) {
        stage = decide();
        if (stage == Stage.MOVED) {
          leave();
        }
      }
      if (stage == Stage.STAYED) {
        if (!departure.isIn(RemoteMigrationRecords.RETURNED)) {
          rollBack();
        }
        withdraw();
      } else if (departure.isIn(RemoteMigrationRecords.MOVED)) {
        if (services.isOwner(departure.identity())) {
          withdraw();
        } else {
          complete();
        }
      }
      // The claim of a source that could not be locked stays, and keeps it from starting.
      services.claims().forget(departure.identity());
      services.remotes().forget(departure.remote());
      guests.journal().remove(RemoteMigrationRecords.OUTGOING, departure.record().subject());
    }

    private void advance(String phase) throws IOException {
      write(departure.record().inPhase(phase));
    }

    private void write(Operation next) throws IOException {
      guests.journal().write(next);
      departure = new Departure(next);
    }

    private GuestSender sender() {
      return departure.method().equals(OfflineTransfer.INSTANCE.method())
          ? OfflineTransfer.INSTANCE
          : liveSender();
    }

    private Optional<Role> role() throws IOException {
      return services.claims().of(departure.identity()).map(GuestOwnership.Claim::role);
    }

    private Stage decide() throws IOException, InterruptedException {
      guests.requireQuorum(vmid);
      Optional<Role> role = role();
      if (role.isEmpty() && !guests.driver.exists(vmid)) {
        return Stage.STAYED; // it was destroyed, so there is nothing to resume
      }
      if (role.equals(Optional.of(Role.OWNER))) {
        // A release whose outcome was unknown takes effect before this write, or never.
        try (GuestLocks.Held held = guests.volumes.locker().lock(vmid)) {
          Optional<C> config = guests.store().read(vmid);
          if (config.isPresent()) {
            guests.store().write(vmid, config.get());
          }
        }
      }
      return switch (services.claims().settle(departure.identity())) {
        case HERE -> Stage.STAYED;
        case THERE -> Stage.MOVED;
        case UNKNOWN -> {
          if (role().isPresent()) {
            throw undecided();
          }
          yield Stage.STAYED; // an administrator has ended the claim, so no answer can come
        }
      };
    }

    private Refused undecided() {
      return new Refused(
          Message.of(
              "remote-migration.undecided",
              "{guest} cannot run here until the other cluster answers whether it has accepted it. Restore the link, or check that it does not run there and use 'quorate remote resolve {vmid} --keep here'",
              departure.label(),
              vmid));
    }

    private void rollBack() throws IOException, InterruptedException {
      try (GuestLocks.Held held = guests.volumes.locker().lock(vmid)) {
        sender().rollBack(vmid, progress);
        guests.requireQuorum(vmid);
        boolean released = departure.isIn(RemoteMigrationRecords.RELEASING);
        if (!released) {
          services.stopWaiting(departure.identity());
          services.claims().forget(departure.identity());
        }
        Optional<C> locked = guests.store().read(vmid).filter(ConfigLock::isMigrating);
        if (locked.isPresent()) {
          guests.store().write(vmid, locked.get().without("lock"));
        }
        advance(released ? RemoteMigrationRecords.RETURNED : RemoteMigrationRecords.ENDED);
      }
      progress.line("the migration was aborted: " + departure.label() + " stays in this cluster");
      stayed.run();
    }

    /**
     * Tells the other cluster that the guest stays here. An administrator may have decided that
     * after it was accepted there, so the claim ends only when that cluster has heard of it.
     */
    private void withdraw() throws IOException, InterruptedException {
      Optional<GuestOwnership.Claim> claim = services.claims().of(departure.identity());
      if (claim.isPresent() && !departure.isIn(RemoteMigrationRecords.ENDED)) {
        services.claims().exchange(claim.get());
      }
      try {
        if (tellTarget(true).accepted() && guests.driver.exists(vmid)) {
          progress.warn(
              "the other cluster had already accepted %s, and may run it as %s: stop that copy, save what you need from it, and run '%s' there"
                  .formatted(
                      departure.label(),
                      departure.targetLabel(),
                      guests.type().command("destroy", departure.targetId())));
        }
      } catch (IOException | Refused | InvalidInput byItself) {
        progress.line(
            "the other cluster removes its copy automatically, unless it has accepted it: "
                + ErrorText.describe(byItself));
      }
      advance(RemoteMigrationRecords.ENDED);
    }

    private Arrivals.Ended tellTarget(boolean acknowledged)
        throws IOException, InterruptedException {
      Optional<NodeName> node = departure.node();
      return node.isEmpty()
          ? Arrivals.Ended.NOT_ACCEPTED
          : new TargetCluster(services.remotes().api(departure.remote()), departure.identity())
              .end(node.get(), acknowledged);
    }

    /** Afterwards the source cannot start, even without its claim. */
    private void leave() throws IOException, InterruptedException {
      try (GuestLocks.Held held = guests.volumes.locker().lock(vmid)) {
        sender().leave(vmid, progress);
        // Without its claim, the source may have been destroyed, and its ID used again.
        if (role().isPresent() || hasSource(ConfigLock.MIGRATE)) {
          lockPermanently();
        }
        advance(RemoteMigrationRecords.MOVED);
      }
      progress.line("the other cluster owns the guest now, as " + departure.targetLabel());
    }

    private void lockPermanently() throws IOException {
      guests.bootQueue.settle(vmid);
      services.registry().leaveHa(guests.type(), vmid, progress);
      takeBack();
      Optional<C> config = guests.store().read(vmid);
      if (config.isPresent()) {
        C kept = config.get().without("onboot").with("lock", ConfigLock.MIGRATED);
        guests.store().write(vmid, kept);
      } else if (guests.driver.exists(vmid)) {
        progress.warn(
            "%s has failed over to another node, where it cannot start: remove it with '%s'"
                .formatted(departure.label(), guests.type().command("destroy", vmid)));
      }
    }

    /**
     * Only its own node may lock or remove a source that has failed over. It has not run since its
     * release if the claim is a standby's; one that is in use or was changed is left where it is.
     */
    private void takeBack() throws IOException {
      NodeName home = guests.store().everywhere().get(vmid);
      if (home != null
          && !home.equals(guests.node())
          && role().equals(Optional.of(Role.STANDBY))
          && guests
              .store()
              .read(home, vmid)
              .filter(config -> config.get("lock").isEmpty())
              .filter(config -> guests.hasVolumesOf(departure.record(), config))
              .isPresent()) {
        guests.store().handOver(vmid, home, guests.node());
        progress.line(
            "moved %s back from node '%s', to which it had failed over"
                .formatted(departure.label(), home));
      }
    }

    /** The target forgets its answer only when it is recorded here. */
    private Arrivals.Ended answer() throws IOException, InterruptedException {
      try {
        if (departure.answer().isEmpty()) {
          write(departure.answered(tellTarget(false)));
        }
        var repeated = tellTarget(true);
      } catch (IOException | Refused failed) {
        guests.requireQuorum(vmid);
        if (role().isPresent()) { // otherwise an administrator has ended the claim
          throw failed;
        }
      }
      return departure.answer().orElse(Arrivals.Ended.NOT_ACCEPTED);
    }

    private void complete() throws IOException, InterruptedException {
      Arrivals.Ended ended = answer();
      String there = departure.targetLabel();
      problem =
          ended.accepted()
              ? ended
                  .problem()
                  .map(why -> there + " has arrived in the other cluster, but does not run: " + why)
              : Optional.of(
                  "the other cluster has not confirmed that it has " + there + ": check it there");
      guests.requireQuorum(vmid);
      if (isKept()) {
        if (departure.deletes() && problem.isEmpty() && !services.isOwner(departure.identity())) {
          remove();
        } else {
          progress.line(
              "%s is kept here: %s"
                  .formatted(departure.label(), ConfigLock.keptSourceRemedy(guests.type(), vmid)));
        }
      }
      advance(RemoteMigrationRecords.ENDED);
    }

    /** False once an administrator has unlocked it, or another guest has its ID. */
    private boolean isKept() throws IOException {
      return hasSource(ConfigLock.MIGRATED);
    }

    private boolean hasSource(String lock) throws IOException {
      return guests
          .store()
          .read(vmid)
          .filter(config -> guests.isRecorded(departure.record(), config, lock))
          .isPresent();
    }

    private void remove() throws IOException, InterruptedException {
      guests.remove(vmid, this::isKept, services.registry(), progress);
      progress.line("removed " + departure.label() + " from this cluster");
    }
  }
}
