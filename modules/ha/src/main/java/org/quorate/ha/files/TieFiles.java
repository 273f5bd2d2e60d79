package org.quorate.ha.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.ha.situation.GuestConstraints;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.situation.StorageText;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.StoredGuests;
import org.quorate.tree.replication.ReplicaLookup;
import org.quorate.tree.replication.ReplicationJob;

/**
 * Reads what ties HA guests to nodes. An instance keeps each answer until {@link #changed} names
 * the guest's file, so that a round does not read every configuration.
 */
public final class TieFiles {
  /** The files that concern every guest. */
  record Texts(String storages, String jobs, FirewallSupport firewall) {}

  private record Answer(HostConstraints ties, Set<Facility> needs) {}

  private final HaFiles files;

  /** Replaced by each {@link #read}. */
  private Map<ServiceId, Set<Facility>> needs = Map.of();

  /** By the path of the guest's configuration; emptied when {@link #texts} differ. */
  private final Map<String, Answer> answers = new HashMap<>();

  /** Paths that changed since the last reading; any thread adds, the next reading takes all. */
  private final Set<String> changed = ConcurrentHashMap.newKeySet();

  private Texts texts = new Texts("", "", FirewallSupport.UNRESTRICTED);

  /** The parsed content of {@link #texts}. */
  private Map<String, Situation.Storage> storages = StorageText.parse("");

  private final StoredGuests alreadyRead;

  /**
   * The services for which the last reading needed more than {@link #alreadyRead} and the texts.
   */
  private final Set<ServiceId> unversioned = new HashSet<>();

  public TieFiles(HaFiles files) {
    this(files, StoredGuests.NONE);
  }

  /** For one reading, which takes these guests instead of reading their files again. */
  public TieFiles(HaFiles files, StoredGuests alreadyRead) {
    this.files = files;
    this.alreadyRead = alreadyRead;
  }

  /** A file changed; any file, if the path is empty. From any thread. */
  public void changed(String path) {
    if (path.isEmpty() || path.startsWith(MappingConstraints.DIRECTORY)) {
      changed.add("");
    } else if (path.startsWith("nodes/") && path.endsWith(".conf")) {
      changed.add(path);
    }
  }

  /**
   * The ties of those services that have any. From one thread at a time.
   *
   * @param reread whether to re-read the guests of a node: a failover must not rely on cached
   *     answers
   */
  public Map<ServiceId, HostConstraints> read(
      Map<ServiceId, ServiceConfig> services, Predicate<NodeName> reread) throws IOException {
    Set<String> paths = Set.copyOf(changed);
    changed.removeAll(paths);
    answers.keySet().removeAll(paths);
    if (services.isEmpty() || paths.contains("")) {
      answers.clear();
    }
    if (services.isEmpty()) {
      needs = Map.of();
      return Map.of();
    }
    return read(services, texts(services), reread);
  }

  Texts texts(Map<ServiceId, ServiceConfig> services) throws IOException {

    return new Texts(
        text("storage.cfg"),
        text(ReplicationJob.FILE),
        FirewallSupport.read(files, services.keySet()));
  }

  Map<ServiceId, HostConstraints> read(
      Map<ServiceId, ServiceConfig> services, Texts now, Predicate<NodeName> reread)
      throws IOException {
    unversioned.clear();
    if (!now.equals(texts)) {
      answers.clear();
      texts = now;
      storages = StorageText.parse(now.storages());
    }
    return ties(services, reread);
  }

  /** The storages and uplinks of the services of the last {@link #read}. */
  public Map<ServiceId, Set<Facility>> needs() {
    return needs;
  }

  Set<ServiceId> unversioned() {
    return Set.copyOf(unversioned);
  }

  /** Re-reads the ties of one guest, without counting replicas as copies of its disks. */
  HostConstraints withoutReplicas(ServiceId sid, NodeName home) throws IOException {
    return ties(
            sid,
            home,
            StorageText.parse(text("storage.cfg")),
            false,
            FirewallSupport.read(files, Set.of(sid)),
            new MappingConstraints(files.tree()::read))
        .ties();
  }

  private Answer ties(
      ServiceId sid,
      NodeName home,
      Map<String, Situation.Storage> known,
      boolean replicated,
      FirewallSupport firewall,
      MappingConstraints mappings)
      throws IOException {
    String path = HaFiles.guestPath(sid, home);
    StoredGuest stored = alreadyRead.at(path).orElse(null);
    PlacementFacts facts =
        stored != null
            ? stored.get(PlacementFacts.KEPT)
            : PlacementFacts.of(sid, home, GuestSummary.parse(text(path)));
    if (stored == null || !facts.mappings().isEmpty()) {
      unversioned.add(sid);
    }
    List<HostConstraints.Tie> all =
        new ArrayList<>(GuestConstraints.of(facts.guest(), known, replicated).ties());
    all.addAll(mappings.of(facts.mappings()));

    if (facts.firewall()) {
      all.addAll(firewall.ties(sid));
    }
    return new Answer(new HostConstraints(home, all), facts.needs());
  }

  private Map<ServiceId, HostConstraints> ties(
      Map<ServiceId, ServiceConfig> services, Predicate<NodeName> reread) throws IOException {

    ReplicaLookup lookup =
        new ReplicaLookup(path ->
            path.equals(ReplicationJob.FILE) ? Optional.of(texts.jobs()) : files.tree().read(path));
    MappingConstraints mappings = new MappingConstraints(files.tree()::read);
    Map<ServiceId, HostConstraints> tied = new HashMap<>();
    Map<ServiceId, Set<Facility>> needed = new HashMap<>();
    for (Map.Entry<ServiceId, ServiceConfig> service : services.entrySet()) {
      ServiceId sid = service.getKey();
      NodeName home = service.getValue().home();
      String path = HaFiles.guestPath(sid, home);
      Answer answer = reread.test(home) ? null : answers.get(path);
      if (answer == null) {
        boolean replicated =
            !texts.jobs().isBlank() && !lookup.jobs(VmId.parse(sid.name())).isEmpty();
        answer = ties(sid, home, storages, replicated, texts.firewall(), mappings);
        answers.put(path, answer);
      }
      needed.put(sid, answer.needs());
      if (!answer.ties().ties().isEmpty()) {
        tied.put(sid, answer.ties());
      }
    }
    needs = Map.copyOf(needed);
    return tied;
  }

  private String text(String path) throws IOException {
    return files.tree().read(path).orElse("");
  }
}
