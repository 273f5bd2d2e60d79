package org.quorate.validation.survey;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.observed.NodeObservation;
import org.quorate.ha.observed.NodeObservation.Identity;
import org.quorate.ha.observed.NodeObservation.Lack;
import org.quorate.ha.observed.StorageComparison;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.StorageId;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.replication.LocalDisks;

/** Publishes this node's {@link NodeObservation}. It reads, and creates only a storage's marker. */
public final class NodeSurvey {
  public static final Duration PERIOD = Duration.ofSeconds(15);

  /** While a difference is yet to be confirmed, or a volume may return. */
  private static final Duration IN_DOUBT = Duration.ofSeconds(3);

  /**
   * The volumes that a start opens. An operation may be creating or removing those of a locked
   * guest.
   */
  private static final StoredGuest.Fact<List<VolumeId>> VOLUMES =
      guest ->
          guest.config().get("lock").isPresent()
              ? List.of()
              : LocalDisks.of(guest.file().text(), _ -> false).disks().stream()
                  .filter(disk ->
                      disk.use() == LocalDisks.Use.DRIVE || disk.use() == LocalDisks.Use.EXCLUDED)
                  .flatMap(disk -> parse(disk.volume()))
                  .toList();

  /** Sets a status value of this node. */
  @FunctionalInterface
  public interface Publisher {
    void publish(String key, byte[] value) throws IOException;
  }

  private record Needed(StoredGuest guest, VolumeId volume) {}

  private final NodeName self;
  private final HaFiles files;
  private final ClusterView cluster;
  private final Storages storages;
  private final Publisher publisher;
  private final HostFingerprints host = new HostFingerprints();
  private final IdentitySurvey identities;
  private final VolumeSurvey volumes;

  public NodeSurvey(
      NodeName self,
      HaFiles files,
      ClusterView cluster,
      Storages storages,
      Publisher publisher,
      LongSupplier nanos) {
    this.self = self;
    this.files = files;
    this.cluster = cluster;
    this.storages = storages;
    this.publisher = publisher;
    identities = new IdentitySurvey(storages, nanos);
    volumes = new VolumeSurvey(storages, nanos);
  }

  /** Returns when to run again. */
  public synchronized Duration run() throws IOException, InterruptedException {
    List<NodeName> nodes =
        Stream.concat(cluster.info().nodes().stream().map(ClusterNode::name), Stream.of(self))
            .distinct()
            .toList();
    SortedMap<NodeName, NodeObservation> all = NodeObservation.of(nodes, cluster::published);
    NodeObservation before = all.remove(self);
    List<StorageDefinition> shared =
        storages.config().storages().stream()
            .filter(storage ->
                storage.shared()
                    && storage.isSupported()
                    && storage.refusal(self).isEmpty()
                    && users(storage, nodes).size() > 1)
            .toList();
    List<Needed> needed = needed(shared);
    Map<String, Identity> own = new TreeMap<>(identities.read(shared, Map.copyOf(all)));
    Set<String> compared =
        needed.stream().map(one -> identityKey(one.volume())).collect(Collectors.toSet());
    own.keySet().removeIf(id -> id.contains(":") && !compared.contains(id));
    for (String id : withoutOwnVolumes(needed, own)) {
      own.computeIfPresent(id, (_, read) -> new Identity(read.value(), read.despite(), true));
    }
    all.put(self, new NodeObservation(own, Map.of(), List.of(), Map.of()));

    NodeObservation now =
        new NodeObservation(
            own, isolated(shared, nodes, all), lacks(needed, all), fingerprints(shared));
    if (!now.equals(before)) {
      publisher.publish(NodeObservation.KEY, CompressedJson.codedBytes(now));
    }
    return volumes.hasDoubts()
            || own.keySet().stream().anyMatch(id -> isUnsettled(StorageComparison.of(id, all)))
        ? IN_DOUBT
        : PERIOD;
  }

  /** The disputed identities under which a volume of this node's own HA guests is not found. */
  private Set<String> withoutOwnVolumes(List<Needed> needed, Map<String, Identity> own)
      throws IOException, InterruptedException {
    Set<String> disputed = new HashSet<>(own.keySet());
    disputed.removeIf(id -> Objects.requireNonNull(own.get(id)).despite().isEmpty());
    return volumes
        .unconfirmed(
            needed.stream()
                .filter(one -> one.guest().node().equals(self))
                .map(Needed::volume)
                .filter(volume -> disputed.contains(identityKey(volume)))
                .collect(Collectors.toSet()))
        .stream()
        .map(NodeSurvey::identityKey)
        .collect(Collectors.toSet());
  }

  private boolean isUnsettled(StorageComparison comparison) {
    return comparison.values().size() > 1 && comparison.deviants().isEmpty();
  }

  private static List<NodeName> users(StorageDefinition storage, List<NodeName> nodes) {
    return nodes.stream().filter(node -> storage.refusal(node).isEmpty()).toList();
  }

  private static Stream<VolumeId> parse(String volume) {
    try {
      return Stream.of(VolumeId.parse(volume));
    } catch (InvalidInput reportedByTheStart) {
      return Stream.empty();
    }
  }

  /** The volumes of all HA guests on these storages. */
  private List<Needed> needed(List<StorageDefinition> shared) throws IOException {
    if (shared.isEmpty()) {
      return List.of();
    }
    Set<StorageId> ids = shared.stream().map(StorageDefinition::id).collect(Collectors.toSet());
    Set<ServiceId> managed = files.resources().managed().keySet();
    List<Needed> needed = new ArrayList<>();
    for (StoredGuest guest :
        managed.isEmpty() ? List.<StoredGuest>of() : files.tree().guests().all()) {
      if (managed.contains(guest.service())) {
        guest.get(VOLUMES).stream()
            .filter(volume -> ids.contains(volume.storage()))
            .forEach(volume -> needed.add(new Needed(guest, volume)));
      }
    }
    return needed;
  }

  /** A LUN has an identity of its own; its name may end with the device's ID. */
  private static String identityKey(VolumeId volume) {
    Matcher lun = Pattern.compile("(lun[0-9]+|0\\.0\\.[0-9]+)(\\..*)?").matcher(volume.name());
    return lun.matches() ? volume.storage() + ":" + lun.group(1) : volume.storage().value();
  }

  private Map<String, List<NodeName>> isolated(
      List<StorageDefinition> shared, List<NodeName> nodes, Map<NodeName, NodeObservation> all) {
    Map<String, List<NodeName>> isolated = new TreeMap<>();
    for (StorageDefinition storage : shared) {
      List<NodeName> users = users(storage, nodes);
      if (storage.holdsVolumes()
          && StorageComparison.of(storage.id().value(), all).isIsolated(self, users)) {
        isolated.put(
            storage.id().value(), users.stream().filter(node -> !node.equals(self)).toList());
      }
    }
    return isolated;
  }

  private List<Lack> lacks(List<Needed> needed, Map<NodeName, NodeObservation> all)
      throws IOException, InterruptedException {
    List<Lack> lacks = new ArrayList<>();
    List<Needed> sought = new ArrayList<>();
    Map<String, StorageComparison> comparisons = new HashMap<>();
    for (Needed one : needed) {
      NodeName home = one.guest().node();
      if (comparisons
          .computeIfAbsent(identityKey(one.volume()), id -> StorageComparison.of(id, all))
          .excludes(self, home)) {
        lacks.add(new Lack(one.guest().service(), one.volume().toString(), Optional.of(home)));
      } else if (!home.equals(self)) {
        sought.add(one);
      }
    }
    Set<VolumeId> missing =
        volumes.missing(sought.stream().map(Needed::volume).collect(Collectors.toSet()));
    sought.stream()
        .filter(one -> missing.contains(one.volume()))
        .forEach(one ->
            lacks.add(new Lack(one.guest().service(), one.volume().toString(), Optional.empty())));
    Set<ServiceId> named = new HashSet<>();
    return lacks.stream()
        .filter(lack -> named.add(lack.guest()))
        .limit(NodeObservation.LACKS_MAX)
        .toList();
  }

  /** A storage has changed if its definition locates or connects it differently. */
  private Map<String, String> fingerprints(List<StorageDefinition> shared) {
    Map<String, String> all = host.read();
    for (StorageDefinition storage : shared) {
      List<Optional<String>> location =
          Stream.of(
                  "path",
                  "server",
                  "export",
                  "share",
                  "subdir",
                  "options",
                  "portal",
                  "target",
                  "vgname",
                  "base",
                  "pool",
                  "namespace",
                  "monhost",
                  "fs-name",
                  "krbd")
              .map(storage::option)
              .toList();
      all.put(
          NodeObservation.storageKey(storage.id().value()),
          HostFingerprints.digest(storage.type() + location + storage.holdsImages()));
    }
    return all;
  }
}
