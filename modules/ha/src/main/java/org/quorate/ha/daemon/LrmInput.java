package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.NodeReading;
import org.quorate.ha.files.ClusterShutdownMark;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.Resources;
import org.quorate.ha.guestcalls.Guests;
import org.quorate.ha.lrm.FinishedJob;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.round.ActiveGuests;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RecoveryProof;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.watch.Cluster;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** Reads the input of the LRM's rounds from the cluster's files and this node's guests. */
final class LrmInput {
  private final Node node;
  private final HaSettings settings;
  private final Guests guests;
  private final StartOrders orders;
  private final Supplier<Set<ServiceId>> blocked;
  private final RemedyQueue remedies;
  private final LockedGuests lockedGuests;
  private final LogOnce once;

  /** The master's status as last read, for other threads too; null = not yet, or unreadable. */
  private volatile @Nullable ManagerStatus seen;

  /** The HA guests; kept while the resources are unreadable, since those guests may still run. */
  private Set<ServiceId> known = Set.of();

  /** From this node's published status; kept while that is damaged, so it is published again. */
  private boolean toldUnguarded;

  /**
   * @param blocked guests that cannot start on this node
   */
  LrmInput(
      Node node,
      HaSettings settings,
      Guests guests,
      StartOrders orders,
      Supplier<Set<ServiceId>> blocked,
      RemedyQueue remedies,
      LogOnce once) {
    this.node = node;
    this.settings = settings;
    this.guests = guests;
    this.orders = orders;
    this.blocked = blocked;
    this.remedies = remedies;
    this.once = once;
    this.lockedGuests =
        new LockedGuests(node.files(), node.self(), settings.run().resolve("ha-locks"));
  }

  /**
   * Reads the whole input.
   *
   * @param finished gives the jobs that have ended; asked before the guests are looked at
   * @param leftLock see {@link LrmReading}
   */
  LrmReading read(
      Supplier<List<FinishedJob>> finished,
      @Nullable ShutdownRequest shutdown,
      BooleanSupplier leftLock,
      Set<ServiceId> held) {
    Reader reader = new Reader(once);
    HaFiles files = node.files();
    // First: if this fails, the master's status is unknown too, and the LRM publishes nothing.
    readOwnStatus(reader);
    ManagerStatus status = reader.read(HaFiles.MANAGER_STATUS, files::managerStatus);
    seen = status;
    List<FinishedJob> ends = finished.get();
    Resources resources = reader.read(HaFiles.RESOURCES, files::resources);
    if (resources != null) {
      known = resources.managed().keySet();
    } else if (status != null) {
      known = new HashSet<>(known);
      known.addAll(status.services().keySet());
    }
    Reader processes = new Reader(once); // they are visible also while the files are not
    Set<ServiceId> running = processes.read("running guests", () -> guests.running(known));
    Set<ServiceId> active =
        ActiveGuests.of(
            running == null ? Set.of() : running, guests.attached(known), status, node.self());
    Set<ServiceId> locked = reader.read("guests", () -> inOtherHands(own(resources)));
    Workers workers = reader.read(HaFiles.DATACENTER, files::workers);
    orders.look(
        reader,
        status,
        resources == null ? Map.of() : resources.managed(),
        running == null ? Set.of() : running);

    Set<ServiceId> waiting = new HashSet<>(orders.waiting());
    waiting.addAll(blocked.get());
    return new LrmReading(
        node.monotonicMs().getAsLong(),
        Instant.now().getEpochSecond(),
        node.self(),
        node.quorate(),
        node.synced() && reader.fresh() && processes.fresh(),
        status,
        resources == null ? null : resources.managed(),
        active,
        ends,
        shutdown,
        workers == null ? Workers.of(Workers.DEFAULT) : workers,
        node.cluster().info().filter(now -> !now.foreign()).isPresent(),
        waiting,
        true,
        toldUnguarded,
        remedies.open(),
        leftLock.getAsBoolean(),
        locked == null ? Set.of() : locked,
        missing(),
        held);
  }

  private Set<NodeName> missing() {
    return node.cluster().info().map(Cluster::nodes).orElse(List.of()).stream()
        .filter(other -> !other.member())
        .map(NodeReading::name)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** During a shutdown of the cluster quorate-api stops the guests, and they stay stopped. */
  private Set<ServiceId> inOtherHands(Set<ServiceId> own) throws IOException {
    return new ClusterShutdownMark(settings.run(), node.monotonicMs()).isSet()
        ? own
        : lockedGuests.among(own);
  }

  private Set<ServiceId> own(@Nullable Resources resources) {
    return resources == null
        ? Set.of()
        : resources.managed().entrySet().stream()
            .filter(service -> service.getValue().home().equals(node.self()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
  }

  private void readOwnStatus(Reader reader) {
    Optional<LrmStatus> own =
        reader.read(HaFiles.lrmPath(node.self()), () -> node.files().lrmStatus(node.self()));
    if (own != null) {
      toldUnguarded = own.filter(LrmStatus::unguarded).isPresent();
    }
  }

  /** The proof with which the master has recovered the service, as last read. */
  Optional<RecoveryProof> proof(ServiceId sid) {
    ManagerStatus status = seen;
    ServiceRecord record = status == null ? null : status.services().get(sid);
    return record == null ? Optional.empty() : record.proof();
  }

  /** See {@link MigrationWrites}. A round notes the master's status before it reads the locks. */
  boolean isWriteOfMigration(String path, Predicate<ServiceId> hasJob) {
    ManagerStatus status = seen;
    return status != null && MigrationWrites.include(path, node.self(), status, hasJob);
  }

  /** Called when a file has changed. */
  void changed(String path) {
    lockedGuests.changed(path);
  }

  /**
   * The manager status changes with every job result, if only in its uids. Running a round for each
   * change would make CRM and LRM wake each other endlessly.
   */
  boolean hasNewOrders() {
    ManagerStatus before = seen;
    try {
      return before == null || !node.files().managerStatus().ordersSameAs(before);
    } catch (IOException | InvalidInput unreadable) {
      return true;
    }
  }
}
