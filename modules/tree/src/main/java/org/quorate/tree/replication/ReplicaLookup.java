package org.quorate.tree.replication;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.CalendarEvent;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.config.StorageTrait;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.StoredGuests;

/** Reads {@link GuestReplicas} from the cluster's files. Jobs and storages are read once. */
public final class ReplicaLookup {
  /** The files below {@code /etc/pve}. */
  @FunctionalInterface
  public interface Files {
    /** Empty if the file does not exist. */
    Optional<String> read(String path) throws IOException;
  }

  private static final StoredGuest.DependentFact<Set<String>, LocalDisks> DISKS =
      (guest, shared) -> LocalDisks.of(guest.file().text(), shared::contains);

  private record Parsed(String text, LocalData data) {}

  /** Every guest asks for the same few files; an entry is replaced when its text differs. */
  private final Map<NodeName, Parsed> parsed = new ConcurrentHashMap<>();

  private final Files files;
  private final StoredGuests alreadyRead;
  private final Map<VmId, List<ReplicationJob>> jobs = new HashMap<>();
  private final Set<String> shared = new HashSet<>();

  /** By job ID; the default for one that cannot be read. */
  private final Map<String, CalendarEvent> schedules = new HashMap<>();

  public ReplicaLookup(Files files) throws IOException {
    this(files, StoredGuests.NONE);
  }

  /** For one reading, which takes these guests instead of parsing their files again. */
  public ReplicaLookup(Files files, StoredGuests alreadyRead) throws IOException {
    this.alreadyRead = alreadyRead;
    this.files = files;
    for (Section section : sections(ReplicationJob.FILE)) {
      try {
        // An option that cannot be read stops the job, but its replica is still there.
        ReplicationJob job =
            ReplicationJob.of(section.without("schedule").without("rate").without("disable"));
        if (job.removal() == ReplicationJob.Removal.NONE) {
          jobs.computeIfAbsent(job.guest(), _ -> new ArrayList<>()).add(job);
          schedules.put(job.id(), schedule(section).orElse(job.schedule()));
        }
      } catch (InvalidInput notAJob) {
        continue;
      }
    }
    for (Section storage : sections("storage.cfg")) {
      if (storage
          .get("shared")
          .flatMap(Flag::parse)
          .orElse(StorageTrait.SHARED.appliesTo(storage.type()))) {
        shared.add(storage.id());
      }
    }
  }

  private static Optional<CalendarEvent> schedule(Section job) {
    try {
      return job.get("schedule").map(CalendarEvent::parse);
    } catch (InvalidInput unreadable) {
      return Optional.empty();
    }
  }

  private List<Section> sections(String file) throws IOException {
    return SectionConfig.parse(files.read(file).orElse("")).sections();
  }

  /** The guest's jobs that are not being removed; without their schedules and rates. */
  public List<ReplicationJob> jobs(VmId vmid) {
    return List.copyOf(jobs.getOrDefault(vmid, List.of()));
  }

  /** The IDs of the storages whose volumes are not local disks. */
  public Set<String> sharedStorages() {
    return Set.copyOf(shared);
  }

  public LocalDisks disks(String config) {
    return LocalDisks.of(config, shared::contains);
  }

  private Optional<LocalDisks> disks(VmId vmid, NodeName owner) throws IOException {
    for (GuestType type : GuestType.values()) {
      Optional<StoredGuest> stored = alreadyRead.at(type.configPath(owner, vmid));
      if (stored.isPresent()) {
        try {
          return Optional.of(stored.get().get(DISKS, shared));
        } catch (NoSuchFileException removed) {
          return Optional.empty();
        }
      }
    }
    return config(files, owner, vmid).map(this::disks);
  }

  /**
   * The replicas that the guest's jobs maintain.
   *
   * @return empty if the guest has no job or is not on that node
   */
  public Optional<GuestReplicas> of(VmId vmid, NodeName owner) throws IOException {
    List<ReplicationJob> own = jobs(vmid);
    LocalDisks disks = own.isEmpty() ? null : disks(vmid, owner).orElse(null);
    if (disks == null) {
      return Optional.empty();
    }
    Optional<ReplicaCatalog> catalog =
        files.read(ReplicaCatalog.path(vmid)).map(ReplicaCatalogText::parse);
    SortedMap<NodeName, ReplicaState> replicas =
        catalog.isPresent() && !isSuperseded(vmid, catalog.get())
            ? listed(vmid, owner, catalog.get(), own, disks)
            : uncatalogued(owner, own, disks);
    replicas.remove(owner);
    Map<NodeName, Long> overdue = new HashMap<>();
    for (ReplicaState replica : replicas.values()) {
      Optional<RecoveryPoint> point = catalog.flatMap(all -> all.replica(replica.node()));
      SyncTiming timing = point.flatMap(RecoveryPoint::timing).orElseGet(SyncTiming::assumed);
      for (ReplicationJob job : own) {
        if (job.target().equals(replica.node())
            || point.filter(one -> one.job() == job.number()).isPresent()) {
          CalendarEvent schedule = schedules.getOrDefault(job.id(), job.schedule());
          overdue.merge(
              replica.node(), timing.overdueSeconds(schedule, replica.seconds()), Math::min);
        }
      }
    }
    return Optional.of(new GuestReplicas(owner, disks, replicas, overdue));
  }

  /** The configuration of a guest of any type; empty if it is not on that node. */
  public static Optional<String> config(Files files, NodeName owner, VmId vmid) throws IOException {
    Optional<String> vm = files.read(GuestType.VM.configPath(owner, vmid));
    return vm.isPresent() ? vm : files.read(GuestType.CONTAINER.configPath(owner, vmid));
  }

  /** Whether a node of 0.2.0, which keeps no catalog, has synced the guest since. */
  public boolean isSuperseded(VmId vmid, ReplicaCatalog catalog) throws IOException {
    long newest =
        catalog.points().stream().mapToLong(RecoveryPoint::seconds).max().orElse(Long.MAX_VALUE);
    for (ReplicationJob job : jobs(vmid)) {
      Optional<NodeName> source =
          job.source().filter(node -> !Optional.of(node).equals(catalog.owner()));
      if (source.isPresent()
          && ReplicaTimes.parse(files.read(ReplicaTimes.path(source.get())).orElse("")).stream()
              .anyMatch(told -> told.job().equals(job.id()) && told.seconds() > newest)) {
        return true;
      }
    }
    return false;
  }

  /** A recovery point as far as its node still has it, whether or not a job maintains it. */
  public ReplicaState state(
      VmId vmid, ReplicaCatalog catalog, RecoveryPoint point, LocalDisks disks) throws IOException {
    LocalData there = localData(point.node());
    Optional<ReplicaState.Reason> suspect =
        SuspectReplicas.read(files, vmid).contains(point.id())
            ? Optional.of(ReplicaState.Reason.SUSPECT)
            : Optional.empty();
    return GuestReplicas.state(
        catalog, point, disks, volume -> there.lack(vmid, point, volume).or(() -> suspect));
  }

  /** The disks that a guest needs, and that its node has reported as lost or unavailable. */
  public List<LocalData.Disk> lostDisks(VmId vmid, NodeName owner) throws IOException {
    List<LocalData.Disk> lost =
        localData(owner).disks(vmid).stream().filter(disk -> !disk.isPresent()).toList();
    if (lost.isEmpty()) {
      return lost;
    }
    LocalDisks disks = disks(config(files, owner, vmid).orElse(""));
    Map<String, String> identities =
        ReplicaCatalogText.parse(files.read(ReplicaCatalog.path(vmid)).orElse(""))
            .following(disks)
            .disks();
    return lost.stream()
        .filter(
            disk -> disks.required().stream().anyMatch(one -> one.volume().equals(disk.volume())))
        .filter(disk ->
            disk.identity().equals(identities.getOrDefault(disk.volume(), LocalData.UNKNOWN)))
        .toList();
  }

  public LocalData localData(NodeName node) throws IOException {
    String text = files.read(LocalData.path(node)).orElse("");
    return parsed
        .compute(
            node,
            (_, last) ->
                last != null && last.text().equals(text)
                    ? last
                    : new Parsed(text, LocalData.parse(text)))
        .data();
  }

  /** The replica that a migration left counts before its job is reversed, too. */
  private SortedMap<NodeName, ReplicaState> listed(
      VmId vmid,
      NodeName owner,
      ReplicaCatalog catalog,
      List<ReplicationJob> jobs,
      LocalDisks disks)
      throws IOException {
    SortedMap<NodeName, ReplicaState> replicas = new TreeMap<>();
    for (RecoveryPoint point : catalog.points()) {
      if (point.complete()
          && jobs.stream()
              .anyMatch(job ->
                  job.number() == point.job()
                      && (job.target().equals(point.node()) || job.target().equals(owner)))) {
        replicas.put(point.node(), state(vmid, catalog, point, disks));
      }
    }
    return replicas;
  }

  /** What a node published before there were catalogs, unless it predates the guest. */
  private SortedMap<NodeName, ReplicaState> uncatalogued(
      NodeName owner, List<ReplicationJob> jobs, LocalDisks disks) throws IOException {
    SortedMap<NodeName, ReplicaState> replicas = new TreeMap<>();
    for (ReplicationJob job : jobs) {
      // The guest's former node, until the job has run on its present one.
      for (NodeName source : List.of(job.source().orElse(owner), owner)) {
        for (var told : ReplicaTimes.parse(files.read(ReplicaTimes.path(source)).orElse(""))) {
          if (told.job().equals(job.id())
              && told.node().equals(job.target())
              && told.seconds() >= disks.createdSeconds()) {
            replicas.put(
                told.node(), GuestReplicas.uncatalogued(told.node(), told.seconds(), disks));
          }
        }
      }
    }
    return replicas;
  }
}
