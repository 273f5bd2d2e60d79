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
import org.quorate.api.ha.FencingMethods;
import org.quorate.api.ha.HaFenceMethods;
import org.quorate.api.ha.HaImpairmentMethods;
import org.quorate.api.ha.HaInsightMethods;
import org.quorate.api.ha.HaMethods;
import org.quorate.api.ha.HaProbeMethods;
import org.quorate.api.ha.HaStartOrderMethods;
import org.quorate.api.local.LocalCalls;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.pmxcfs.PmxcfsClient;
import org.quorate.clusterfs.client.pmxcfs.PmxcfsView;
import org.quorate.fencing.agent.AgentRunner;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.locks.EditLock;
import org.quorate.ha.locks.EtcPveLocks;
import org.quorate.ha.manage.commands.CrmCommands;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.fence.FenceAuditLog;
import org.quorate.ha.manage.fence.FenceDeviceReports;
import org.quorate.ha.manage.fence.PowerCommands;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.takeover.host.HostHandover;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.tree.Tree;

/** What the command {@code quorate ha} needs, for one call of it. */
public final class BesideProxmoxVe {
  private static final Path RUN = Path.of("/run/quorate");
  private static final Path AGENTS = Path.of("/usr/sbin");

  private final PmxcfsClient client;
  private final PmxcfsView cluster;
  private final HostHandover handover;
  private final FenceControl devices;
  private final MethodTable table;

  private BesideProxmoxVe(PmxcfsClient client) {
    this.client = client;
    this.cluster = new PmxcfsView(client);
    HaFiles files = HaFiles.besideProxmoxVe(new Tree(Tree.ETC_PVE, Tree.LIMIT));
    EditLock lock = EditLock.of(files.tree(), client, RUN);
    HaResources resources = new HaResources(files, lock, cluster);
    this.handover = new HostHandover(files, cluster, lock);
    Evacuation evacuation = new Evacuation(files, cluster, (sid, config, target) -> List.of());
    BiConsumer<UserId, String> log = new FenceAuditLog(client);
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
                new HaInsightMethods(resources, cluster, InstantSource.system(), evacuation),
                new HaProbeMethods(resources, cluster),
                new HaImpairmentMethods(
                    resources, cluster, new CrmCommands(resources, cluster, evacuation)),
                new HaFenceMethods(resources, devices),
                new FencingMethods(
                    devices,
                    cluster,
                    BesideProxmoxVe::noWatchdogDrill,
                    PowerCommands.Waits.DEFAULT,
                    log),
                new HaStartOrderMethods(resources)));
  }

  /**
   * For this host, which is queried on demand.
   *
   * @param say receives why this node may not act although it has quorum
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
              throw ApiException.failed(
                  Message.of(
                      "proxmox-host.no-tasks",
                      "tasks are not available when Quorate runs on a Proxmox VE host"));
            });
  }

  /** See {@link HostHandover#takeOver}. */
  public void takeOver(Consumer<String> say) throws IOException, InterruptedException {
    handover.takeOver(say);
  }

  /** See {@link HostHandover#giveBack}. */
  public void giveBack(boolean force, Consumer<String> say)
      throws IOException, InterruptedException {
    handover.giveBack(force, say);
  }

  /** See {@link FenceDeviceReports#checkAll}. */
  public boolean askFenceDevices(Consumer<String> say) throws IOException, InterruptedException {
    return new FenceDeviceReports(devices).checkAll(cluster.info().nodes(), say);
  }

  /**
   * Declares a node to be off, so that this one acts although the other may have continued without
   * it.
   *
   * @throws InvalidInput if the node is online, or nobody waits for it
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
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "proxmox-host.node-offline",
                    "node '{node}' is offline or not in this cluster",
                    node)));
  }

  /** The file with another node's SSH key; empty where the cluster has one list of all keys. */
  public Optional<Path> sshKey(String node) {
    Path key = Tree.ETC_PVE.resolve("nodes/" + new NodeName(node) + "/ssh_known_hosts");
    return Optional.of(key).filter(Files::exists);
  }

  private static Object noWatchdogDrill(NodeName node, Call call) {
    throw ApiException.failed(
        Message.of(
            "proxmox-host.no-watchdog-drill",
            "cannot run a watchdog drill on {node}: on a Proxmox VE host, drills can only test fence devices",
            node));
  }
}
