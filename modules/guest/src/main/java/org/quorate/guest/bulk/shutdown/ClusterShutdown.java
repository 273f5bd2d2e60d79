package org.quorate.guest.bulk.shutdown;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.quorate.guest.Startup;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;

/**
 * One shutdown of the whole cluster: HA is paused on every node, the guests go down in stages, and
 * the nodes power off. It changes no configuration, so the next boot starts what is to run. A node
 * that does not answer does not stop it: a UPS does not wait.
 */
public final class ClusterShutdown {
  private static final int RENEWALS_PER_PAUSE = 6;

  /**
   * The cluster when the shutdown begins.
   *
   * @param online whether each node is a member
   * @param types gives the type of each guest
   * @param homes the node of each guest
   * @param rules HA's start order
   */
  public record Inventory(
      NodeName self,
      SortedMap<NodeName, Boolean> online,
      Function<VmId, GuestType> types,
      Map<VmId, NodeName> homes,
      Map<VmId, Startup> startups,
      List<StartDependency> rules) {}

  private final Inventory cluster;
  private final ShutdownNodes nodes;
  private final Progress log;

  /** The nodes on which HA is paused; filled before the first guest shuts down. */
  private final SortedSet<NodeName> paused = new ConcurrentSkipListSet<>();

  public ClusterShutdown(Inventory cluster, ShutdownNodes nodes, Progress log) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.log = log;
  }

  /**
   * Runs until every node has received the power-off request. If it is interrupted before, HA
   * resumes.
   */
  public void run() throws IOException, InterruptedException {
    List<Thread> renewals = new ArrayList<>();
    boolean guestsAreDown = false;
    try {
      for (NodeName node : members()) {
        if (pause(node)) {
          renewals.add(Thread.ofVirtual().name("pause " + node).start(() -> renew(node)));
        }
      }
      shutDownGuests();
      guestsAreDown = true;
    } finally {
      renewals.forEach(Thread::interrupt);
      if (!guestsAreDown) {
        resume(renewals);
      }
    }
    powerOff();
  }

  private List<NodeName> members() {
    List<NodeName> members = new ArrayList<>();
    cluster
        .online()
        .forEach((node, online) -> {
          if (online) {
            members.add(node);
          } else {
            log.line("node '" + node + "' is offline: skipped");
          }
        });
    return members;
  }

  private boolean pause(NodeName node) {
    try {
      nodes.pauseHa(node);
      paused.add(node);
      return true;
    } catch (IOException refused) {

      log.warn(
          ("node '%s' is excluded from the ordered shutdown, and its guests stop only when the"
                  + " node powers off: %s")
              .formatted(node, ErrorText.describe(refused)));
      return false;
    }
  }

  private void renew(NodeName node) {
    try {
      while (true) {
        Thread.sleep(nodes.pauseDuration().dividedBy(RENEWALS_PER_PAUSE));
        try {
          nodes.pauseHa(node);
        } catch (IOException | Refused away) {
          log.line("node '" + node + "' is unreachable: " + ErrorText.describe(away));
        }
      }
    } catch (InterruptedException over) {
      Thread.currentThread().interrupt();
    }
  }

  private void resume(List<Thread> renewals) throws InterruptedException {
    for (Thread renewal : renewals) {
      renewal.join();
    }
    for (NodeName node : paused) {
      try {
        nodes.resumeHa(node);
      } catch (IOException away) {
        log.warn(
            "cannot resume HA on node '%s' now; it resumes automatically within %d s: %s"
                .formatted(node, nodes.pauseDuration().toSeconds(), ErrorText.describe(away)));
      }
    }
    log.line("shutdown cancelled: HA restarts its guests; other guests keep their current state");
  }

  private void shutDownGuests() throws InterruptedException {
    Map<VmId, Startup> reachable = new HashMap<>(cluster.startups());
    reachable.keySet().removeIf(vmid -> paused.stream().noneMatch(node -> isOn(node, vmid)));
    List<SortedSet<VmId>> stages =
        ShutdownOrder.stages(cluster.types(), reachable, cluster.rules());
    for (int stage = 0; stage < stages.size(); stage++) {
      log.line("stage %d of %d: %s".formatted(stage + 1, stages.size(), names(stages.get(stage))));
      SortedMap<NodeName, List<VmId>> byNode = new TreeMap<>();
      for (NodeName node : paused) {
        byNode.put(node, stages.get(stage).stream().filter(vmid -> isOn(node, vmid)).toList());
      }
      byNode.values().removeIf(List::isEmpty);
      List<Callable<Boolean>> works = new ArrayList<>();
      byNode.forEach((node, guests) ->
          works.add(() -> {
            nodes.shutDownGuests(node, guests, log);
            return true;
          }));
      try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
        var unused = each.invokeAll(works);
      }
      // invokeAll ignores an interrupt if the work has already completed.
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  /** {@code VM 100,101; CT 200}. */
  private String names(SortedSet<VmId> guests) {
    List<String> names = new ArrayList<>();
    for (GuestType type : GuestType.values()) {
      List<VmId> ofType =
          guests.stream().filter(vmid -> cluster.types().apply(vmid) == type).toList();
      if (!ofType.isEmpty()) {
        names.add(type.label() + " " + list(ofType));
      }
    }
    return String.join("; ", names);
  }

  private boolean isOn(NodeName node, VmId vmid) {
    return node.equals(cluster.homes().get(vmid));
  }

  /** This node is last: it has to reach the others. */
  private void powerOff() throws IOException {
    List<NodeName> order = new ArrayList<>(cluster.online().keySet());
    order.removeIf(
        node -> node.equals(cluster.self()) || !cluster.online().getOrDefault(node, false));
    order.add(cluster.self());
    List<NodeName> failed = new ArrayList<>();
    for (NodeName node : order) {
      try {
        nodes.powerOff(node);
        log.line("node '" + node + "' is powering off");
      } catch (IOException refused) {
        log.warn("cannot power off node '" + node + "': " + ErrorText.describe(refused));
        failed.add(node);
      }
    }
    if (!failed.isEmpty()) {
      throw new IOException(
          "not all nodes are powering off: run 'systemctl poweroff' on " + list(failed));
    }
  }

  private static String list(Collection<?> items) {
    return items.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
