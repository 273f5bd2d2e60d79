package org.quorate.api.bulk;

import java.io.IOException;
import java.time.Duration;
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
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.guest.config.Startup;
import org.quorate.ha.files.ClusterShutdownMark;
import org.quorate.ha.order.OrderRule;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * One shutdown of the whole cluster: HA is paused on every node, the guests go down in stages, and
 * the nodes power off. It changes no configuration, so the next boot starts what is to run. A node
 * that does not answer does not stop it: a UPS does not wait.
 */
final class ClusterShutdown {
  private static final Duration RENEWAL = ClusterShutdownMark.LIFETIME.dividedBy(6);
  private static final int FORBIDDEN = 403;

  /**
   * The cluster when the shutdown begins.
   *
   * @param online whether each node is a member
   * @param homes the node of each guest
   * @param rules HA's start order
   */
  record Inventory(
      NodeName self,
      SortedMap<NodeName, Boolean> online,
      Map<VmId, NodeName> homes,
      Map<VmId, Startup> startups,
      List<OrderRule> rules) {}

  private final Inventory cluster;
  private final Function<Request, @Nullable Object> nodes;
  private final Caller caller;
  private final Progress log;

  /** The nodes on which HA is paused; filled before the first guest shuts down. */
  private final SortedSet<NodeName> paused = new ConcurrentSkipListSet<>();

  ClusterShutdown(
      Inventory cluster, Function<Request, @Nullable Object> nodes, Caller caller, Progress log) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.caller = caller;
    this.log = log;
  }

  /**
   * Runs until every node has been told to power off. If it is interrupted before, HA resumes.
   *
   * @param options for the nodes' tasks
   */
  void run(Map<String, String> options) throws IOException, InterruptedException {
    List<Thread> renewals = new ArrayList<>();
    boolean guestsAreDown = false;
    try {
      for (NodeName node : members()) {
        if (pause(node)) {
          renewals.add(Thread.ofVirtual().name("pause " + node).start(() -> renew(node)));
        }
      }
      shutDownGuests(options);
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
        .forEach(
            (node, online) -> {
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
      ask(Verb.PUT, node, ClusterShutdownMethods.OF_A_NODE, Map.of());
      paused.add(node);
      return true;
    } catch (ApiException refused) {
      if (refused.status() == FORBIDDEN) {
        throw refused;
      }
      log.warn(
          "node '%s' takes no part in the shutdown order, its guests go down when it powers off: %s"
              .formatted(node, refused.sentence()));
      return false;
    }
  }

  private void renew(NodeName node) {
    try {
      while (true) {
        Thread.sleep(RENEWAL);
        try {
          ask(Verb.PUT, node, ClusterShutdownMethods.OF_A_NODE, Map.of());
        } catch (ApiException away) {
          log.line("node '" + node + "' does not answer: " + away.sentence());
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
        ask(Verb.DELETE, node, ClusterShutdownMethods.OF_A_NODE, Map.of());
      } catch (ApiException away) {
        log.warn(
            "HA resumes on node '%s' within %d s: %s"
                .formatted(node, ClusterShutdownMark.LIFETIME.toSeconds(), away.sentence()));
      }
    }
    log.line("the shutdown is cancelled: HA starts its guests again, the others stay as they are");
  }

  private void shutDownGuests(Map<String, String> options) throws InterruptedException {
    Map<VmId, Startup> reachable = new HashMap<>(cluster.startups());
    reachable.keySet().removeIf(vmid -> paused.stream().noneMatch(node -> isOn(node, vmid)));
    List<SortedSet<VmId>> stages = ShutdownOrder.stages(reachable, cluster.rules());
    for (int stage = 0; stage < stages.size(); stage++) {
      log.line(
          "stage %d of %d: VM %s".formatted(stage + 1, stages.size(), list(stages.get(stage))));
      SortedMap<NodeName, List<VmId>> byNode = new TreeMap<>();
      for (NodeName node : paused) {
        byNode.put(node, stages.get(stage).stream().filter(vmid -> isOn(node, vmid)).toList());
      }
      byNode.values().removeIf(List::isEmpty);
      List<Callable<Boolean>> works = new ArrayList<>();
      byNode.forEach((node, guests) -> works.add(() -> shutDown(node, guests, options)));
      try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
        var unused = each.invokeAll(works);
      }
    }
  }

  private boolean isOn(NodeName node, VmId vmid) {
    return node.equals(cluster.homes().get(vmid));
  }

  private boolean shutDown(NodeName node, List<VmId> guests, Map<String, String> options)
      throws InterruptedException {
    Map<String, String> parameters = new HashMap<>(options);
    parameters.put("vms", list(guests));
    new NodeWork(nodes, caller, node, log).run(ClusterShutdownMethods.OF_A_NODE, parameters);
    return true;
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
        ask(Verb.POST, node, "status", Map.of("command", "shutdown"));
        log.line("node '" + node + "' is powering off");
      } catch (ApiException refused) {
        log.warn("cannot power off node '" + node + "': " + refused.sentence());
        failed.add(node);
      }
    }
    if (!failed.isEmpty()) {
      throw new IOException(
          "not all nodes are powering off: run 'systemctl poweroff' on " + list(failed));
    }
  }

  private void ask(Verb verb, NodeName node, String path, Map<String, String> parameters) {
    var unused = nodes.apply(new Request(verb, "/nodes/" + node + "/" + path, parameters, caller));
  }

  private static String list(Collection<?> items) {
    return items.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
