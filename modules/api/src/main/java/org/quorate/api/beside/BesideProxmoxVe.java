package org.quorate.api.beside;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.fencing.FencingMethods;
import org.quorate.api.ha.Evacuation;
import org.quorate.api.ha.HaFenceMethods;
import org.quorate.api.ha.HaInsightMethods;
import org.quorate.api.ha.HaMethods;
import org.quorate.api.ha.HaProbeMethods;
import org.quorate.api.ha.HaResources;
import org.quorate.api.ha.HaStartOrderMethods;
import org.quorate.api.local.LocalCalls;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.pmxcfs.PmxcfsClient;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentSaid;
import org.quorate.fencing.watchdog.MultiplexerWatchdog;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.HeldStates;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.locks.EditLock;
import org.quorate.ha.locks.EtcPveLocks;
import org.quorate.ha.takeover.Conditions;
import org.quorate.ha.takeover.Handover;
import org.quorate.ha.takeover.Seen;
import org.quorate.ha.takeover.host.HostLook;
import org.quorate.ha.takeover.host.Systemd;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.model.tree.Tree;

/** What the command {@code quorate ha} needs, for one call of it. */
public final class BesideProxmoxVe {
  private static final Path RUN = Path.of("/run/quorate");
  private static final Path AGENTS = Path.of("/usr/sbin");

  private final PmxcfsClient client;
  private final BesideCluster cluster;
  private final HaFiles files;
  private final FenceControl devices;
  private final MethodTable table;

  private BesideProxmoxVe(PmxcfsClient client) {
    this.client = client;
    this.cluster = new BesideCluster(client);
    this.files = HaFiles.besideProxmoxVe(new Tree(Tree.ETC_PVE, Tree.LIMIT));
    HaResources resources = HaResources.of(files, RUN, cluster.daemon(), cluster);
    Evacuation evacuation = new Evacuation(files, cluster, (sid, config, target) -> List.of());
    BiConsumer<UserId, String> log = FencingMethods.clusterLog(client);
    this.devices =
        FenceControl.of(
            files,
            new EtcPveLocks(files.tree(), client),
            cluster::live,
            new AgentRunner(AGENTS, Tree.ETC_PVE.resolve("priv"), RUN)::start,
            RUN,
            Duration.ZERO,
            line -> log.accept(UserId.ROOT, line));
    this.table =
        new MethodTable(
            List.of(
                new HaMethods(resources, cluster, evacuation),
                new HaInsightMethods(resources, cluster, InstantSource.system()),
                new HaProbeMethods(resources, cluster),
                new HaFenceMethods(resources, devices),
                new FencingMethods(
                    devices,
                    cluster,
                    BesideProxmoxVe::noWatchdogDrill,
                    FencingMethods.OFF_TIME,
                    log),
                new HaStartOrderMethods(resources)));
  }

  /**
   * On this host; it is asked when something is wanted of it.
   *
   * @param say hears why this node may not act although it has quorum
   */
  public static BesideProxmoxVe ofThisHost(Consumer<String> say) {
    return new BesideProxmoxVe(
        new PmxcfsClient(Tree.ETC_PVE, PmxcfsClient.DATABASE, List.of(), false, say));
  }

  public NodeName node() {
    return cluster.info().node();
  }

  public List<Method> methods() {
    return table.methods();
  }

  /** Answered here, as root@pam. */
  public LocalCalls calls() {
    return (verb, path, parameters) ->
        table.answer(
            verb,
            path,
            parameters,
            (type, id, user, body) -> {
              throw ApiException.failed("there are no tasks here");
            });
  }

  /**
   * Hands this node's HA to Quorate's manager.
   *
   * @param say hears of notes and steps
   * @throws ApiException status 409 with all that is against it: nothing was changed
   */
  public void takeOver(Consumer<String> say) throws IOException, InterruptedException {
    Handover handover = new Handover(new Systemd(), say);
    if (handover.isOurs()) {
      say.accept("Quorate's HA manager looks after " + node() + " already");
      return;
    }
    Seen seen = look();
    refuse(Conditions.againstTakeover(seen));
    Conditions.notes(seen).forEach(note -> say.accept("note: " + note));
    handover.takeOver();
  }

  /** Hands this node's HA back; see {@link #takeOver}. */
  public void giveBack(boolean whateverStands, Consumer<String> say)
      throws IOException, InterruptedException {
    Handover handover = new Handover(new Systemd(), say);
    if (handover.isTheirs()) {
      say.accept("Proxmox VE's HA manager looks after " + node() + " already");
      return;
    }
    if (!whateverStands) {
      refuse(Conditions.againstAnyChange(look()));
    }
    handover.giveBack();
    giveStatesBack(say);
  }

  /** A program that outlived the manager which called it has nobody who sets the state back. */
  private void giveStatesBack(Consumer<String> say) throws InterruptedException {
    ClusterLocks locks =
        new ClusterLocks(new EtcPveLocks(files.tree(), cluster.daemon()), System::nanoTime);
    try {
      if (files.tree().exists(HeldStates.PATH)) {
        var unused =
            new EditLock(locks, RUN.resolve(EditLock.LOCAL_FILE))
                .hold(
                    cluster.info().nodeid(),
                    () -> {
                      HeldStates.giveBackAll(files, node());
                      return true;
                    });
      }
    } catch (InterruptedException stop) {
      throw stop;
    } catch (Exception failed) {
      say.accept(
          "the states in /etc/pve/ha/quorate-held.cfg could not be set back (%s): set them with 'ha-manager set'"
              .formatted(failed.getMessage()));
    }
  }

  private Seen look() throws IOException, InterruptedException {
    return new HostLook(files, MultiplexerWatchdog.SOCKET).look(cluster.info());
  }

  private static void refuse(List<String> against) {
    if (!against.isEmpty()) {
      throw new ApiException(409, "nothing was changed: " + String.join("; ", against));
    }
  }

  /**
   * Says that a node is off, so that this one acts though the other may have gone on without it.
   *
   * @throws InvalidInput when the node is here, or nobody waits for it
   */
  public void withoutNode(String off) throws IOException {
    client.withoutNode(new NodeName(off), cluster.info());
  }

  /**
   * Where another node is reached.
   *
   * @throws InvalidInput when there is no such node
   */
  public String address(String node) {
    return cluster
        .info()
        .node(new NodeName(node))
        .map(ClusterNode::ip)
        .filter(ip -> !ip.isEmpty())
        .orElseThrow(
            () ->
                new InvalidInput("there is no node '" + node + "' in this cluster that is online"));
  }

  /** The file with another node's SSH key; empty where the cluster has one list of all keys. */
  public Optional<Path> sshKey(String node) {
    Path key = Tree.ETC_PVE.resolve("nodes/" + new NodeName(node) + "/ssh_known_hosts");
    return Optional.of(key).filter(Files::exists);
  }

  /**
   * Asks the fence devices of all nodes for their power, and records the checks.
   *
   * @param say hears of each device and each node without one
   * @return whether all devices answered
   */
  public boolean askFenceDevices(Consumer<String> say) throws IOException, InterruptedException {
    FenceConfig config = files.fence();
    config.problems().forEach(problem -> say.accept("/etc/pve/ha/fence.cfg " + problem));
    boolean all = config.problems().isEmpty();
    for (ClusterNode node : cluster.info().nodes()) {
      List<FenceSwitch> its = config.of(node.name());
      if (its.isEmpty()) {
        say.accept(node.name() + ": no device in /etc/pve/ha/fence.cfg");
      }
      for (FenceSwitch device : its) {
        AgentResult power = devices.checker().check(node.name(), device).answer();
        all &= power.said() != AgentSaid.UNKNOWN;
        say.accept(node.name() + ": " + device.name() + " says " + text(power));
      }
    }
    return all;
  }

  private static String text(AgentResult power) {
    return switch (power.said()) {
      case ON -> "on";
      case OFF -> "off";
      case UNKNOWN -> "nothing that counts: " + power.detail();
    };
  }

  private static Object noWatchdogDrill(NodeName node, Call call) {
    throw ApiException.failed(
        "cannot drill the watchdog of %s: beside Proxmox VE only fence devices can be drilled"
            .formatted(node));
  }
}
