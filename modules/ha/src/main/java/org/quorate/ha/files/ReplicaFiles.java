package org.quorate.ha.files;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.placement.ReplicaAgeRule;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.placement.ReplicatedGuest;
import org.quorate.ha.situation.GuestText;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.situation.StorageText;
import org.quorate.ha.status.LrmStatus;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.StoredGuests;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaLookup;
import org.quorate.tree.replication.ReplicaTimes;
import org.quorate.tree.replication.ReplicationJob;
import org.quorate.tree.replication.SuspectReplicas;

/**
 * Asks {@link ReplicaLookup} about the HA guests. An instance keeps each answer until {@link
 * #changed} names a file that it came from, so that a round does not read two files for each guest.
 */
public final class ReplicaFiles {
  private static final String MAX_AGE = "max-replica-age";
  private static final String STORAGES = "storage.cfg";
  private static final StoredGuest.Fact<List<Situation.Disk>> DISKS =
      guest -> List.copyOf(GuestText.disks(guest.config()));

  /** The files that an answer about one guest comes from. */
  private static final Pattern SOURCES =
      Pattern.compile(
          "(replicas|" + SuspectReplicas.DIRECTORY + ")/[0-9]+|nodes/[^/]+/(replicas|.*\\.conf)");

  private static final Pattern LOCAL_DATA = Pattern.compile("nodes/[^/]+/local-data");

  /** The files that concern every guest. */
  private record Texts(String jobs, String storages, String resources) {}

  /**
   * The parsed content of those files.
   *
   * @param maxMinutes of each HA guest that has a job
   */
  private record Settings(
      Texts texts,
      ReplicaLookup lookup,
      Map<String, Situation.Storage> storages,
      Map<ServiceId, OptionalInt> maxMinutes) {}

  private final HaFiles files;
  private final StoredGuests alreadyRead;

  /** Replaced when one of its files differs; null before the first reading. */
  private @Nullable Settings settings;

  /** The last answers, also of guests that need no replica; emptied with new settings. */
  private final Map<ServiceId, ReplicatedGuest> answers = new HashMap<>();

  /** The files read in this reading; emptied at its start. */
  private final Map<String, Optional<String>> texts = new HashMap<>();

  /** Paths that changed since the last reading; any thread adds, the next reading takes all. */
  private final Set<String> changed = ConcurrentHashMap.newKeySet();

  public ReplicaFiles(HaFiles files) {
    this(files, StoredGuests.NONE);
  }

  /** For one reading, which takes these guests instead of reading their files again. */
  ReplicaFiles(HaFiles files, StoredGuests alreadyRead) {
    this.alreadyRead = alreadyRead;
    this.files = files;
  }

  /** A file changed; any file, if the path is empty. From any thread. */
  public void changed(String path) {
    if (LOCAL_DATA.matcher(path).matches()) {
      changed.add("");
    } else if (path.isEmpty() || SOURCES.matcher(path).matches()) {
      changed.add(path);
    }
  }

  /** The next reading does not rely on earlier answers about the guests of this node. */
  public void reread(NodeName owner) {
    changed(ReplicaTimes.path(owner));
  }

  /** A guest with replication jobs, under HA or not. */
  public record Route(ServiceId guest, NodeName source, Set<NodeName> targets) {}

  /** Where each guest is replicated from and to. */
  public static List<Route> routes(HaFiles files) throws IOException {
    if (files.isBesideProxmoxVe() || files.tree().read(ReplicationJob.FILE).orElse("").isBlank()) {
      return List.of();
    }
    ReplicaLookup lookup = new ReplicaLookup(files.tree()::read);
    List<Route> routes = new ArrayList<>();
    files
        .homes()
        .forEach((sid, home) -> {
          if (VmId.isValid(sid.name())) {
            routes.add(
                new Route(sid, home, jobs(lookup.jobs(VmId.parse(sid.name())), home).keySet()));
          }
        });
    routes.removeIf(route -> route.targets().isEmpty());
    return routes;
  }

  /** Reads only {@code replication.cfg} if there are no jobs. From one thread at a time. */
  public ReplicaPlacement read() throws IOException {
    forgetChanged();
    texts.clear();
    String jobs = files.isBesideProxmoxVe() ? "" : text(ReplicationJob.FILE).orElse("");
    if (jobs.isBlank()) {
      return ReplicaPlacement.NONE;
    }
    Settings now =
        settings(new Texts(jobs, text(STORAGES).orElse(""), text(HaFiles.RESOURCES).orElse("")));
    Map<ServiceId, ReplicatedGuest> guests = new HashMap<>();
    Map<NodeName, Optional<LrmStatus>> statuses = new HashMap<>();
    Map<ServiceId, NodeName> homes = now.maxMinutes().isEmpty() ? Map.of() : files.homes();
    for (Map.Entry<ServiceId, OptionalInt> service : now.maxMinutes().entrySet()) {
      ServiceId sid = service.getKey();
      NodeName owner = homes.get(sid);
      Optional<ReplicatedGuest> guest = owner == null ? Optional.empty() : guest(now, sid, owner);
      if (guest.isEmpty()) {
        guests.put(sid, staying(now, sid, owner));
      } else if (guest.get().replicas().needsReplica()) {
        Optional<LrmStatus> lrm = lrmStatus(guest.get().owner(), statuses);
        if (!isReplicatedByProxmoxVe(guest.get(), lrm)) {
          guests.put(sid, guest.get().with(ageRule(service.getValue(), lrm)));
        }
      }
    }
    return new ReplicaPlacement(guests, Instant.now().getEpochSecond(), NodeMemory.UNKNOWN);
  }

  private Optional<LrmStatus> lrmStatus(NodeName node, Map<NodeName, Optional<LrmStatus>> known)
      throws IOException {
    try {
      if (!known.containsKey(node)) {
        known.put(node, files.lrmStatus(node));
      }
    } catch (InvalidInput broken) {
      known.put(node, Optional.empty());
    }
    return known.getOrDefault(node, Optional.empty());
  }

  private static ReplicaAgeRule ageRule(OptionalInt maxMinutes, Optional<LrmStatus> owner) {
    return owner
        .map(lrm -> new ReplicaAgeRule(maxMinutes, lrm.lastSeenSeconds(), lrm.isGoingDown()))
        .orElseGet(() -> ReplicaAgeRule.of(maxMinutes));
  }

  private void forgetChanged() {
    Set<String> paths = Set.copyOf(changed);
    changed.removeAll(paths);
    if (!paths.isEmpty()) {
      answers
          .values()
          .removeIf(guest ->
              paths.contains("")
                  || paths.contains(HaFiles.guestPath(guest.sid(), guest.owner()))
                  || paths.contains(ReplicaCatalog.path(VmId.parse(guest.sid().name())))
                  || paths.contains(SuspectReplicas.path(VmId.parse(guest.sid().name())))
                  || paths.contains(ReplicaTimes.path(guest.owner())));
    }
  }

  private Optional<String> text(String path) throws IOException {

    Optional<String> text = texts.containsKey(path) ? texts.get(path) : files.tree().read(path);
    texts.put(path, text);
    return text;
  }

  private Settings settings(Texts read) throws IOException {
    Settings last = settings;
    if (last != null && last.texts().equals(read)) {
      return last;
    }
    ReplicaLookup lookup = new ReplicaLookup(this::text, alreadyRead);
    Map<ServiceId, OptionalInt> maxMinutes = new HashMap<>();
    for (Section section : SectionConfig.parse(read.resources()).sections()) {
      if (Arrays.stream(GuestType.values())
              .anyMatch(type -> type.serviceType().equals(section.type()))
          && VmId.isValid(section.id())
          && !lookup.jobs(VmId.parse(section.id())).isEmpty()) {
        OptionalInt age =
            section.get(MAX_AGE).filter(text -> text.matches("[0-9]{1,7}")).stream()
                .mapToInt(Integer::parseInt)
                .findAny();
        maxMinutes.put(new ServiceId(section.type(), section.id()), age);
      }
    }
    Settings now = new Settings(read, lookup, StorageText.parse(read.storages()), maxMinutes);
    answers.clear();
    settings = now;
    return now;
  }

  /** Empty if its configuration has just left that node. */
  private Optional<ReplicatedGuest> guest(Settings now, ServiceId sid, NodeName owner)
      throws IOException {
    ReplicatedGuest known = answers.get(sid);
    if (known != null && known.owner().equals(owner)) {
      return Optional.of(known);
    }
    answers.remove(sid);
    VmId vmid = VmId.parse(sid.name());
    GuestReplicas replicas = now.lookup().of(vmid, owner).orElse(null);
    if (replicas == null) {
      return Optional.empty();
    }

    ReplicatedGuest guest =
        new ReplicatedGuest(
            sid,
            replicas,
            ReplicaAgeRule.DEFAULT,
            jobs(now.lookup().jobs(vmid), owner),
            missingStorages(
                disks(HaFiles.guestPath(sid, owner)),
                replicas.replicas().keySet(),
                now.storages()));
    answers.put(sid, guest);
    return Optional.of(guest);
  }

  /** A guest whose configuration moved during the reading is not placed until the next reading. */
  private static ReplicatedGuest staying(Settings now, ServiceId sid, @Nullable NodeName listed) {
    NodeName owner =
        listed != null ? listed : now.lookup().jobs(VmId.parse(sid.name())).getFirst().target();
    GuestReplicas none = new GuestReplicas(owner, now.lookup().disks(""), new TreeMap<>());
    return new ReplicatedGuest(sid, none, ReplicaAgeRule.DEFAULT, Map.of(), Map.of());
  }

  /** A job whose target is the guest's node is about to be reversed. */
  private static Map<NodeName, String> jobs(List<ReplicationJob> jobs, NodeName owner) {
    Map<NodeName, String> byNode = new HashMap<>();
    for (ReplicationJob job : jobs) {
      (job.target().equals(owner) ? job.source() : Optional.of(job.target()))
          .filter(node -> !node.equals(owner))
          .ifPresent(node -> byNode.putIfAbsent(node, job.id()));
    }
    return byNode;
  }

  private List<Situation.Disk> disks(String path) throws IOException {
    Optional<StoredGuest> stored = alreadyRead.at(path);
    return stored.isPresent()
        ? stored.get().get(DISKS)
        : GuestText.disks(GuestSummary.parse(text(path).orElse("")));
  }

  private static Map<NodeName, String> missingStorages(
      List<Situation.Disk> disks, Set<NodeName> nodes, Map<String, Situation.Storage> storages) {
    Map<NodeName, String> missing = new HashMap<>();
    for (Situation.Disk disk : disks) {
      Situation.Storage storage = storages.get(disk.storage());
      for (NodeName node : nodes) {
        if (storage != null && !storage.isOn(node)) {
          missing.putIfAbsent(node, disk.storage());
        }
      }
    }
    return missing;
  }

  /**
   * Proxmox VE runs the same jobs and publishes nothing about their replicas, so their absence
   * proves nothing: such a guest is placed by its rules alone.
   */
  private boolean isReplicatedByProxmoxVe(ReplicatedGuest guest, Optional<LrmStatus> owner)
      throws IOException {
    if (!guest.replicas().replicas().isEmpty()) {
      return false;
    }
    return owner.filter(lrm -> !lrm.isByQuorate()).isPresent()
        && text(ReplicaCatalog.path(VmId.parse(guest.sid().name()))).isEmpty();
  }
}
