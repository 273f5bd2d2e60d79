package org.quorate.container.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.ContainerNet;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.launch.ContainerNetwork;
import org.quorate.container.launch.HostPath;
import org.quorate.container.launch.HostSupport;
import org.quorate.container.launch.LxcHost;
import org.quorate.guest.ClusterClaims;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.StartObstacle.Kind;
import org.quorate.guest.StartVerdict;
import org.quorate.guest.volume.NodeReplicas;
import org.quorate.guest.volume.VolumeCheck;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeProbe;
import org.quorate.storage.process.BoundedQueries;

/**
 * Lists what prevents a container of any node from starting on this node now. It has no side
 * effects, and returns even if a storage hangs. An error in the container's own configuration is no
 * obstacle: waiting would not help, and the start reports it.
 */
public final class ContainerStartCheck {
  /** How long storages, and then the sources of bind mounts, get to answer. */
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** Quorum, the lock, the hook script twice, and the wait of ext4's multi-mount protection. */
  private static final Duration PREPARATION = Duration.ofSeconds(270);

  private final NodeReplicas replicas;
  private final ContainerStore store;
  private final Storages storages;
  private final ContainerProcesses processes;
  private final ContainerNetwork network;
  private final ClusterClaims claims;
  private final BoundedQueries<List<HostPath>, List<HostPath>> paths = new BoundedQueries<>();

  public ContainerStartCheck(
      NodeReplicas replicas,
      ContainerStore store,
      Storages storages,
      ContainerProcesses processes,
      ContainerNetwork network,
      ClusterClaims claims) {
    this.replicas = replicas;
    this.store = store;
    this.storages = storages;
    this.processes = processes;
    this.network = network;
    this.claims = claims;
  }

  /** Checks the container with its pending changes; refused if no node has it. */
  public StartVerdict of(VmId vmid) throws IOException, InterruptedException {
    return of(vmid, store.requireOnAnyNode(vmid));
  }

  /** As {@link #of(VmId)}, for this configuration. */
  public StartVerdict of(VmId vmid, ContainerConfig config)
      throws IOException, InterruptedException {
    Set<StartObstacle> found = new LinkedHashSet<>();
    try {
      if (!processes.isRunning(vmid)) {
        claims.obstacle(vmid, store.isSeenHere(vmid)).ifPresent(found::add);
        ContainerConfig next = withPending(config);
        found.addAll(new VolumeCheck(storages, replicas).obstacles(vmid, volumes(next)));
        found.addAll(host(vmid, next, false));
        firewall(vmid, next).ifPresent(found::add);
      }
    } catch (InvalidInput misconfigured) {
      // The start reports it.
    }
    return new StartVerdict(List.copyOf(found), PREPARATION.plus(ContainerStart.LAUNCH_LIMIT));
  }

  /** As {@code StartCheck.ofArriving}. */
  public List<StartObstacle> ofArriving(VmId vmid, ContainerConfig config)
      throws IOException, InterruptedException {
    try {
      return host(vmid, config, false);
    } catch (InvalidInput misconfigured) {
      return List.of(); // it is the same in the other cluster
    }
  }

  /** What would make the start after a shutdown fail, apart from the volumes. */
  public List<Message> rebootObstacles(VmId vmid) throws IOException, InterruptedException {
    ContainerConfig next = withPending(store.require(vmid));
    List<Message> obstacles = new ArrayList<>(next.invalidOptions());
    if (obstacles.isEmpty() && next.get("hookscript").isEmpty()) {
      // A physical interface is in the container now, and returns to the host at its stop.
      ofHost(vmid, next).stream()
          .filter(obstacle -> !obstacle.name().startsWith("lxc.net."))
          .forEach(obstacle -> obstacles.add(obstacle.message()));
    }
    firewall(vmid, next).map(StartObstacle::message).ifPresent(obstacles::add);
    return obstacles;
  }

  private Optional<StartObstacle> firewall(VmId vmid, ContainerConfig config)
      throws IOException, InterruptedException {
    return network.taps().filter().obstacle(config.type(), vmid, config.values());
  }

  private static ContainerConfig withPending(ContainerConfig config) {
    return config.withValues(new TreeMap<>(config.pending().over(config.values())));
  }

  /** Every volume that a start opens. */
  public static Map<VolumeId, VolumeProbe.Access> volumes(ContainerConfig config) {
    Map<VolumeId, VolumeProbe.Access> needed = new LinkedHashMap<>();
    for (MountPoint mount : config.mountPoints()) {
      VolumeProbe.Access access =
          mount.readOnly() ? VolumeProbe.Access.READ : VolumeProbe.Access.WRITE;
      mount.volume().ifPresent(volume -> needed.put(volume, access));
    }
    config
        .get("hookscript")
        .map(VolumeId::parse)
        .ifPresent(script -> needed.put(script, VolumeProbe.Access.READ));
    return needed;
  }

  /**
   * For a start that is in progress. The volumes are probed only to complete the list: otherwise
   * their mount reports what is wrong, and a start should not wait for a probe.
   */
  List<StartObstacle> beforeMount(VmId vmid, ContainerConfig config)
      throws IOException, InterruptedException {
    List<StartObstacle> found = new ArrayList<>(ofHost(vmid, config));
    if (!found.isEmpty()) {
      found.addAll(0, new VolumeCheck(storages, replicas).obstacles(vmid, volumes(config)));
    }
    return found.stream().distinct().toList();
  }

  /** Everything but the volumes, from fresh answers. */
  private List<StartObstacle> ofHost(VmId vmid, ContainerConfig config)
      throws IOException, InterruptedException {
    return host(vmid, config, true);
  }

  private List<StartObstacle> host(VmId vmid, ContainerConfig config, boolean fresh)
      throws IOException, InterruptedException {
    List<StartObstacle> found = new ArrayList<>(HostSupport.THIS_HOST.obstacles(config));
    for (ContainerNet net : config.nets()) {
      network
          .refusal(vmid, net)
          .ifPresent(
              why -> found.add(new StartObstacle(Kind.BRIDGE, net.bridge().orElse(""), why)));
    }
    List<HostPath> needs = HostPath.in(config, LxcHost.read(processes.cgroups()));
    if (needs.isEmpty()) {
      return found;
    }
    if (fresh) {
      paths.forget(needs);
    }
    Optional<List<HostPath>> absent =
        paths
            .start(needs, needs, LIMIT, () -> needs.stream().filter(HostPath::isMissing).toList())
            .get();
    if (absent.isPresent()) {
      absent
          .get()
          .forEach(need ->
              found.add(
                  need.obstacle(Message.of("ct.host.path.absent", "does not exist on this node"))));
    } else {
      found.add(
          needs
              .getFirst()
              .obstacle(
                  Message.of(
                      "ct.host.path.silent",
                      "or another host path of the container does not respond")));
    }
    return found;
  }
}
