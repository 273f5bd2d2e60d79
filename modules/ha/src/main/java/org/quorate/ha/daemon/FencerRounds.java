package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.Loss;
import org.quorate.ha.fencing.StorageFencing;
import org.quorate.ha.fencing.driver.Fencer;
import org.quorate.ha.fencing.driver.GuardedDisks;
import org.quorate.ha.fencing.driver.StorageAgent;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.locks.LockStore;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.watch.Links;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives the fencer on a dedicated thread, because nothing is more urgent. */
final class FencerRounds implements Rounds.Round {
  private static final Duration AGAIN = Duration.ofSeconds(2);
  private static final Logger LOG = LoggerFactory.getLogger("fencer");

  private final Node node;
  private final CrmRounds crm;
  private final SelfFencingRounds selfFencing;
  private final BooleanSupplier leasesCount;
  private final Runnable wake;
  private final LogOnce once = new LogOnce(LOG);

  /**
   * The data read about each lost node since its loss; an entry is removed when the node rejoins.
   */
  private final Map<NodeName, Fencer.LostNodeFacts> told = new ConcurrentHashMap<>();

  /** fence.cfg and the devices' checks as last read; kept while they cannot be read. */
  private final AtomicReference<FenceStates> states = new AtomicReference<>(FenceStates.NONE);

  /**
   * The disks of lost nodes' guests, for guests whose disks are all on storage that supports
   * storage fencing; an entry is removed when the node rejoins.
   */
  private final Map<NodeName, Map<ServiceId, Set<StorageAgent.Disk>>> disks =
      new ConcurrentHashMap<>();

  private final Links links = new Links();

  /** Has its own connection to Corosync, because the fencer's thread uses it. */
  private final OrderlyDepartures departures = new OrderlyDepartures(new Links()::to);

  /** The nodes' sites as last read; kept while the file cannot be read. */
  private volatile Sites sites = Sites.NONE;

  FencerRounds(
      Node node,
      CrmRounds crm,
      SelfFencingRounds selfFencing,
      BooleanSupplier leasesCount,
      Runnable wake) {
    this.selfFencing = selfFencing;
    this.node = node;
    this.crm = crm;
    this.leasesCount = leasesCount;
    this.wake = wake;
  }

  @Override
  public Duration run() {
    Optional<ClusterInfo> info = node.cluster().info().filter(ClusterInfo::clustered);
    Set<NodeName> linked = info.map(now -> departures.among(now.nodes())).orElse(Set.of());
    Map<NodeName, Map<LockName, String>> locks = info.map(this::locks).orElse(Map.of());
    FenceStates devices = states();
    Map<NodeName, Map<ServiceId, Set<StorageAgent.Disk>>> fenceable = Map.copyOf(disks);
    return node.fencer()
        .round(
            new Fencer.Reading(
                info,
                crm.status(),
                crm.unwanted(),
                locks,
                leasesCount.getAsBoolean(),
                Map.copyOf(told),
                linked,
                withStorages(devices.config(), fenceable, locks),
                fenceable.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().keySet())),
                devices,
                sites,
                selfFencing.answers()));
  }

  FenceStates states() {
    return Objects.requireNonNull(states.get());
  }

  /**
   * Adds storage fencing, which allows recovery of a lost node's guests if they are all on such
   * storage.
   */
  private FenceConfig withStorages(
      FenceConfig devices,
      Map<NodeName, Map<ServiceId, Set<StorageAgent.Disk>>> fenceable,
      Map<NodeName, Map<LockName, String>> locks) {
    FenceConfig all = devices;
    for (Map.Entry<NodeName, Map<ServiceId, Set<StorageAgent.Disk>>> lost : fenceable.entrySet()) {
      Map<ServiceId, Set<StorageAgent.Disk>> its = lost.getValue();
      Set<LockName> held = locks.getOrDefault(lost.getKey(), Map.of()).keySet();
      if (StorageFencing.suffices(lost.getKey(), crm.status(), held, its::containsKey)) {
        Set<StorageAgent.Disk> theirs =
            its.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        for (FenceSwitch refusal : StorageAgent.of(lost.getKey(), theirs)) {
          all = all.with(lost.getKey(), refusal);
        }
      }
    }
    return all;
  }

  /**
   * Reads fence.cfg, the checks and the sites. Runs outside the fencer's rounds, since file access
   * may be slow.
   *
   * @param changed called when {@link #states} has changed
   */
  Duration readDevices(Runnable changed) {
    FenceStates before = states();
    FenceStates read = new Reader(once).read(HaFiles.FENCE, () -> FenceStates.read(node.files()));
    if (read != null && !read.equals(states.getAndSet(read))) {
      wake.run();
      changed.run();
    }
    FenceConfig fresh = states().config();
    if (!fresh.equals(before.config())) {
      fresh.problems().forEach(problem -> LOG.warn("ha/fence.cfg {}", problem));
      fresh
          .switches()
          .forEach((name, switches) -> LOG.info("fence devices of {}: {}", name, switches));
      Set<NodeName> hadDevices = before.config().switches().keySet();
      node.fencer().learn(fresh);
      hadDevices.stream()
          .filter(name -> !fresh.switches().containsKey(name))
          .forEach(name -> LOG.info("fence devices of {}: none", name));
    }
    Sites now = new Reader(once).read(Sites.PATH, () -> new PlacementFiles(node.files()).sites());
    if (now != null) {
      sites = now;
    }
    return Duration.ofSeconds(10);
  }

  /**
   * Prepares the storages for storage fencing. Runs outside the fencer's rounds, since a storage
   * may be unreachable.
   */
  Duration prepareStorages() {
    if (node.cluster().info().filter(ClusterInfo::quorate).isPresent()) {
      try {
        node.fencer().prepareStorages();
        once.over("storages");
      } catch (IOException | InvalidInput problem) {
        once.warn(
            "storages",
            "storage fencing is unavailable on at least one storage: "
                + ErrorText.describe(problem));
      }
    }
    return Duration.ofSeconds(10);
  }

  /** Reads the published leases and the ledgers of lost nodes. Runs outside the fencer's rounds. */
  Duration readLosses() {
    Optional<ClusterInfo> info = node.cluster().info().filter(now -> now.quorate() && now.synced());
    if (info.isEmpty()) {
      return AGAIN;
    }
    boolean missing = false;
    for (ClusterNode other : info.get().nodes()) {
      LinkReachability reach = links.to(other.nodeid()); // members too: the first query is slow
      if (other.member()) {
        told.remove(other.name());
        disks.remove(other.name());
      } else {
        missing = true;
        readLoss(other.name(), reach);
      }
    }
    if (missing) {
      wake.run();
    }
    return missing ? AGAIN : Duration.ofSeconds(10);
  }

  private void readLoss(NodeName lost, LinkReachability now) {
    Fencer.LostNodeFacts before = told.get(lost);
    LinkReachability reach =
        before == null || before.reach() == LinkReachability.UNKNOWN ? now : before.reach();
    long beganMs = node.monotonicMs().getAsLong();
    if (before == null) {
      rereadChecks(lost);
    }
    Optional<LrmStatus> status =
        new Reader(once).read(HaFiles.lrmPath(lost), () -> node.files().lrmStatus(lost));
    if (status != null) {
      told.put(
          lost,
          new Fencer.LostNodeFacts(
              status.map(LrmStatus::promise).orElse(OptionalLong.empty()),
              status.filter(LrmStatus::unguarded).isPresent(),
              proof(lost),
              reach,
              beganMs));
      readDisks(lost, status);
    }
  }

  /**
   * On Proxmox VE hosts no event signals that another node has found a device to report a false
   * state.
   */
  private void rereadChecks(NodeName lost) {
    FenceStates known = states();
    FenceStates fresh =
        new Reader(once).read(HaFiles.FENCE, () -> known.reread(node.files(), lost));
    if (fresh != null) {
      states.compareAndSet(known, fresh);
    }
  }

  /** Applies only to Quorate nodes: no other node lifts storage fencing when it returns. */
  private void readDisks(NodeName lost, Optional<LrmStatus> status) {
    if (status.filter(LrmStatus::rechecks).isEmpty()) {
      return;
    }
    Map<ServiceId, Set<StorageAgent.Disk>> found =
        new Reader(once).read("the disks of " + lost + "'s guests", () -> disks(lost));
    if (found == null) {
      disks.remove(lost);
    } else if (!found.isEmpty()) {
      disks.put(lost, found);
    }
  }

  private Map<ServiceId, Set<StorageAgent.Disk>> disks(NodeName lost) throws IOException {
    GuardedDisks guarded = new GuardedDisks(node.files());
    Map<ServiceId, Set<StorageAgent.Disk>> found = new TreeMap<>();
    if (guarded.any()) {
      for (Map.Entry<ServiceId, NodeName> home : node.files().homes().entrySet()) {
        ServiceRecord service = crm.status().services().get(home.getKey());
        if (service != null && (service.node().equals(lost) || lost.equals(service.target()))) {
          guarded
              .of(home.getKey(), home.getValue())
              .ifPresent(its -> found.put(home.getKey(), its));
        }
      }
    }
    return found;
  }

  /** An unreadable ledger counts as having no proof. */
  private Optional<Loss.PastProof> proof(NodeName lost) {
    LedgerFile ledger =
        new Reader(once).read(LedgerFile.path(lost), () -> node.files().ledger(lost));
    return Optional.ofNullable(ledger)
        .map(LedgerFile::proven)
        .map(proof -> new Loss.PastProof(proof.scope(), proof.locks(), proof.wallMs()));
  }

  /** The manager lock and agent locks that lost nodes hold. */
  private Map<NodeName, Map<LockName, String>> locks(ClusterInfo info) {
    Map<NodeName, Map<LockName, String>> locks = new TreeMap<>();
    for (ClusterNode other : info.nodes()) {
      if (!other.member()) {
        Map<LockName, String> held = new TreeMap<>();
        for (LockName lock : List.of(LockName.agent(other.name()), LockName.MANAGER)) {
          digest(lock, other).ifPresent(digest -> held.put(lock, digest));
        }
        locks.put(other.name(), held);
      }
    }
    return locks;
  }

  /** An unreadable lock counts as held, with a digest that matches no earlier one. */
  private Optional<String> digest(LockName lock, ClusterNode other) {
    try {
      return node.locks()
          .owner(lock)
          .filter(owner -> owner.nodeid() == other.nodeid())
          .map(LockStore.Owner::digest);
    } catch (IOException unknown) {
      once.warn(
          lock.directory(),
          "cannot determine which node holds an HA lock: " + ErrorText.describe(unknown));
      return Optional.of(Loss.UNKNOWN_DIGEST);
    }
  }
}
