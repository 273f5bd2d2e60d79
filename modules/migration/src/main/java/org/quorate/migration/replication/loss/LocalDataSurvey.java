package org.quorate.migration.replication.loss;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.files.ReplicaOrigins;
import org.quorate.migration.replication.files.ReplicaRecords;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.node.StorageContents;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Mount;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.RandomIdentity;
import org.quorate.tree.replication.RecoveryPoint;
import org.quorate.tree.replication.ReplicaLookup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's local storages with what the cluster expects on them, and publishes the
 * result as {@link LocalData}. It changes no volume and no catalog, so all that is on a storage
 * counts again when the storage returns.
 */
public final class LocalDataSurvey {
  private static final Logger LOG = LoggerFactory.getLogger(LocalDataSurvey.class);

  /** How long a lost replica can still count. */
  public static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Guests that no failover depends on are read only in one of this many rounds. */
  static final int FULL_EVERY = 6;

  private final GuestSettings settings;
  private final ReplicatedGuests store;
  private final Storages storages;
  private final GuestLocks locks;
  private final StorageReadings readings;

  /** Counted by {@link #run}, which one thread calls at a time. */
  private long rounds;

  /** That of the last round; replaced by {@link #run}. */
  private StorageReadings.Reading previous = StorageReadings.Reading.NONE;

  /** This node's guests without local disks; emptied when {@link #disklessInputs} change. */
  private final Set<VmId> diskless = new TreeSet<>();

  /** The version of the guests' configurations, and the shared storages; empty if unknown. */
  private Optional<?> disklessInputs = Optional.empty();

  public LocalDataSurvey(
      GuestSettings settings, ReplicatedGuests store, Storages storages, GuestLocks locks) {
    this(settings, store, storages, locks, new StorageReadings(storages));
  }

  LocalDataSurvey(
      GuestSettings settings,
      ReplicatedGuests store,
      Storages storages,
      GuestLocks locks,
      StorageReadings readings) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.locks = locks;
    this.readings = readings;
  }

  /** Counts a round as done if it would have nothing to compare. This needs no quorum. */
  public boolean skipRound() {
    try {
      LocalData before = store.catalogs().localData();
      if (rounds % FULL_EVERY == 0
          || !guests(before, false).isEmpty()
          || !installation().equals(before.installation())) {
        return false;
      }
    } catch (IOException | InvalidInput unknown) {
      return false;
    }
    rounds++;
    return true;
  }

  /** One round. Call only while /etc/pve is in sync with the cluster. */
  public void run(Instant now) throws IOException, InterruptedException {
    LocalData before = store.catalogs().localData();
    String installation = installation();
    boolean fresh = !installation.equals(before.installation());
    boolean full = rounds++ % FULL_EVERY == 0 || fresh;
    ReplicaLookup lookup = store.catalogs().lookup();
    Optional<?> inputs =
        Mount.guestsVersion(store.vms().root())
            .map(version -> List.of(version, lookup.sharedStorages()));
    if (inputs.isEmpty() || !inputs.equals(disklessInputs)) {
      diskless.clear();
      disklessInputs = inputs;
    }
    SortedSet<VmId> guests = guests(before, full);
    if (guests.isEmpty() && !full) {
      return;
    }
    Round round = new Round(before, lookup, guests, full);
    previous = round.reading;
    boolean reinstalled = fresh && !before.installation().equals(LocalData.UNKNOWN);
    LocalData after =
        round.result(
            installation, reinstalled ? now.getEpochSecond() : before.reinstalledSeconds());
    if (!after.equals(before) && store.catalogs().publish(before, after)) {
      logChanges(before, after);
    }
    round.saveOrigins();
  }

  private String installation() throws IOException {
    Path file = Files.createDirectories(settings.state()).resolve("installation");
    Optional<String> known = RandomIdentity.read(file);
    return known.isPresent() ? known.get() : RandomIdentity.create(file);
  }

  private SortedSet<VmId> guests(LocalData before, boolean full) throws IOException {
    SortedSet<VmId> guests = new TreeSet<>(store.catalogs().all());
    if (full) {
      store.local().stream().filter(guest -> !diskless.contains(guest)).forEach(guests::add);
    } else if (!guests.isEmpty()) {
      guests.retainAll(store.local());
    }
    guests.addAll(new ReplicaRecords(settings.replicas()).all());
    before.disks().forEach(disk -> guests.add(disk.guest()));
    before.gaps().forEach(gap -> guests.add(gap.guest()));
    return guests;
  }

  private static void logChanges(LocalData before, LocalData after) {
    for (LocalData.Disk disk : after.disks()) {
      if (!disk.isPresent() && !before.disks().contains(disk)) {
        LOG.warn("guest {}: its disk {}", disk.guest(), disk.problem());
      }
    }
    for (LocalData.Gap gap : after.gaps()) {
      if (!before.gaps().contains(gap)) {
        LOG.warn(
            "guest {}: its replica '{}' does not count: {}",
            gap.guest(),
            gap.volume(),
            gap.state());
      }
    }
  }

  /** One reading of the files and the storages. */
  private final class Round {
    private final LocalData before;
    private final ReplicaLookup lookup;
    private final List<ExpectedVolumes> expected = new ArrayList<>();
    private final Set<VmId> unreadable = new TreeSet<>();
    private final List<StorageId> local;
    private final StorageReadings.Reading reading;
    private final ReplicaOrigins originFile = new ReplicaOrigins(settings.replicas());
    private final Map<ReplicaOrigins.Copy, ReplicaOrigins.Origin> origins;

    Round(LocalData before, ReplicaLookup lookup, SortedSet<VmId> guests, boolean full)
        throws IOException, InterruptedException {
      this.before = before;
      this.lookup = lookup;
      origins = originFile.read();
      for (VmId guest : guests) {
        try {
          ExpectedVolumes one = ExpectedVolumes.read(settings, store, lookup, guest);
          expected.add(one);
          if (one.own().filter(own -> own.disks().isEmpty()).isPresent()) {
            diskless.add(guest);
          }
        } catch (IOException | InvalidInput failed) {
          unreadable.add(guest);
        }
      }
      local =
          storages.config().storages().stream()
              .filter(one ->
                  !one.shared() && one.holdsVolumes() && one.refusal(settings.node()).isEmpty())
              .map(StorageDefinition::id)
              .toList();
      reading =
          readings.read(
              expected.stream().flatMap(one -> one.volumes(before).stream()).toList(),
              full ? local : List.of(),
              previous);
    }

    LocalData result(String installation, long reinstalledSeconds) throws IOException {
      List<LocalData.Disk> disks = new ArrayList<>();
      List<LocalData.Gap> gaps = new ArrayList<>();
      for (ExpectedVolumes one : expected) {
        List<LocalData.Disk> own = disks(one);
        List<LocalData.Gap> lacking = gaps(one);
        boolean newLoss =
            !before.gaps(one.guest()).containsAll(lacking)
                || own.stream()
                    .anyMatch(disk -> !disk.isPresent() && !before.disks().contains(disk));
        boolean postponed = newLoss && mayHaveChanged(one);
        disks.addAll(postponed ? before.disks(one.guest()) : own);
        gaps.addAll(postponed ? before.gaps(one.guest()) : lacking);
      }
      for (VmId guest : unreadable) {
        disks.addAll(before.disks(guest));
        gaps.addAll(before.gaps(guest));
      }
      SortedMap<String, String> identities = new TreeMap<>(before.storages());
      reading
          .storages()
          .forEach((id, there) ->
              identities.put(id.value(), there.identity().orElse(LocalData.UNKNOWN)));
      identities.keySet().retainAll(local.stream().map(StorageId::value).toList());
      return new LocalData(installation, reinstalledSeconds, identities, disks, gaps);
    }

    /** Whether an operation explains a missing volume. None explains an unavailable storage. */
    private boolean mayHaveChanged(ExpectedVolumes one) throws IOException {
      return one.volumes(before).stream()
              .anyMatch(volume -> reading.of(volume).isPresent() || reading.isAwaited(volume))
          && (one.isChanging()
              || locks.holder(one.guest()).isPresent()
              || !one.equals(ExpectedVolumes.read(settings, store, lookup, one.guest())));
    }

    private List<LocalData.Disk> disks(ExpectedVolumes one) {
      return Stream.concat(
              one.disks(before).stream()
                  .map(disk ->
                      reading.isAwaited(disk.volume()) ? disk : reading.update(disk, before))
                  .filter(disk ->
                      one.isReplicated(disk)
                          || (disk.state() == LocalData.State.MISSING && one.isRequired(disk))),
              one.lostFormerDisks(before, reading).stream())
          .toList();
    }

    private List<LocalData.Gap> gaps(ExpectedVolumes one) {
      List<LocalData.Gap> gaps = new ArrayList<>();
      for (RecoveryPoint point : one.replica().stream().toList()) {
        for (String volume : point.disks().keySet()) {
          // The catalog already lists a point that is still being merged into the replica.
          Replica held = one.held().replica();
          boolean merging =
              held.phase() == Replica.Phase.COMPLETE
                  && held.arriving().filter(next -> next.id().equals(point.id())).isPresent();
          LocalData.State reachable =
              reading.of(volume).isPresent()
                  ? LocalData.State.PRESENT
                  : LocalData.State.UNAVAILABLE;
          LocalData.State state =
              merging
                  ? reachable
                  : one.copy(volume).map(this::state).orElse(LocalData.State.MISSING);
          if (state == LocalData.State.UNAVAILABLE && reading.isAwaited(volume)) {
            before.gaps(one.guest()).stream()
                .filter(gap -> gap.volume().equals(volume) && gap.point().equals(point.id()))
                .forEach(gaps::add);
          } else if (state != LocalData.State.PRESENT) {
            gaps.add(new LocalData.Gap(one.guest(), volume, point.id(), state));
          }
        }
      }
      return gaps;
    }

    /** A copy that is seen for the first time, also one of release 0.3.0, gets its origin. */
    private LocalData.State state(ReplicaOrigins.Copy copy) {
      StorageContents there = reading.of(copy.volume()).orElse(null);
      if (there == null) {
        return LocalData.State.UNAVAILABLE;
      }
      ReplicaOrigins.Origin origin = origins.get(copy);
      if (origin != null && origin.stateOn(there) != LocalData.State.PRESENT) {
        return origin.stateOn(there);
      }
      if (!reading.has(copy.volume())) {
        return LocalData.State.MISSING;
      }
      there
          .identity()
          .ifPresent(
              identity -> origins.put(copy, new ReplicaOrigins.Origin(identity, there.mount())));
      return LocalData.State.PRESENT;
    }

    void saveOrigins() throws IOException {
      Set<String> points =
          expected.stream()
              .flatMap(one -> one.held().replica().whole().stream())
              .map(SyncPoint::id)
              .collect(Collectors.toSet());
      origins.keySet().removeIf(copy -> unreadable.isEmpty() && !points.contains(copy.point()));
      if (!origins.equals(originFile.read())) {
        originFile.write(origins);
      }
    }
  }
}
