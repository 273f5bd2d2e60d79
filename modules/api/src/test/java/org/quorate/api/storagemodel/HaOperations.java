package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;

/** Commands for the real HA managers, and the orderly shutdown of a node. */
final class HaOperations {
  private HaOperations() {}

  static Optional<Plan> startManagers(Context c) {
    return new Plan(c.command().node(), "# start quorate-ha on all nodes", c.cluster()::startHa)
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> manage(Context c) {
    String sid = (c.isContainer() ? "ct:" : "vm:") + c.vmid();
    return c.call(
            c.guest().node,
            "ha-manager add",
            Verb.POST,
            "/cluster/ha/resources",
            options("sid", sid, "state", c.guest().running ? "started" : "stopped"))
        .effect(c.change(guest -> guest.managed = true))
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> setArmed(Context c) {
    boolean disarm = c.command().asks("disarm");
    String command = disarm ? "disarm-ha" : "arm-ha";
    String node = c.command().node();
    return new Plan(
            node,
            "ha-manager crm-command " + command,
            () -> {
              c.cluster()
                  .call(
                      node,
                      Verb.POST,
                      "/cluster/ha/status/" + command,
                      disarm ? options("resource-mode", "freeze") : options());
              c.cluster()
                  .ha()
                  .orElseThrow()
                  .await(command, status -> (status.disarm() != null) == disarm);
            })
        .mustSucceedIf(true)
        .planned();
  }

  /**
   * Shuts down the node of the only guest, which runs. An administrator then moves a replicated
   * guest that is outside HA to its replica. A node that reboots stays off until {@link
   * Operation#POWER_ON}.
   */
  static Optional<Plan> shutDownNode(Context c) {
    if (!c.isAvailable()
        || !c.guest().running
        || c.model().guests.size() > 1
        || !c.cluster().nodesOn().equals(TestCluster.NODES)) {
      return Optional.empty();
    }
    HaManagers ha = c.cluster().ha().orElseThrow();
    String node = c.guest().node;
    boolean reboot = c.command().asks("reboot");
    boolean migrate = c.command().asks("migrate");
    boolean syncFails = c.command().asks("final sync fails");
    boolean failsOver = c.guest().managed && (migrate || !reboot);
    ShutdownRequest request =
        new ShutdownRequest(
            reboot ? ShutdownRequest.Kind.REBOOT_NODE : ShutdownRequest.Kind.POWER_OFF_NODE,
            migrate ? ShutdownRequest.Policy.MIGRATE : ShutdownRequest.Policy.CONDITIONAL);
    AtomicReference<String> home = new AtomicReference<>(node);
    Plan.Action action =
        () -> {
          ha.announcements.clear();
          ha.socket(node).refusesFinalSyncs = syncFails;
          Thread stopAll = Thread.ofPlatform().daemon().start(() -> stopAll(c.cluster(), node));
          ha.shutDown(node, request, stopAll::isAlive);
          c.cluster().powerOff(node);
          if (failsOver) {
            awaitFailover(c, ha, syncFails && !migrate);
            home.set(Observation.guests(c.cluster()).get(c.vmid()).node());
          } else if (!c.guest().managed && !c.guest().replicas.isEmpty()) {
            home.set(c.guest().replicas.getLast());
            moveManually(c, home.get());
          }
        };
    String text =
        "systemctl %s  # policy %s%s"
            .formatted(
                reboot ? "reboot" : "poweroff",
                request.policy().text(),
                syncFails ? ", the final sync fails" : "");
    return new Plan(node, text, action)
        .onAttempt(c.invalidateReplicas())
        .effect(
            c.change(guest -> {
              guest.node = home.get();
              guest.running = failsOver;
              guest.memory = migrate ? guest.memory : 0;
              guest.returnsTo = guest.managed && (migrate || reboot) ? node : "";
            }))
        .mayLose(
            faulty -> (faulty || syncFails) && !ha.announcements.isEmpty(),
            model -> {
              model.guests.get(c.vmid()).node = node;
              ReplicationOperations.restart(c.seen(), model, c.vmid(), home.get());
              model.guests.get(c.vmid()).running = failsOver;
            })
        .under(Fault.KILLED_DAEMON)
        .mustSucceedIf(true)
        .planned();
  }

  /** A guest without a final sync waits for its node, until the administrator accepts the loss. */
  private static void awaitFailover(Context c, HaManagers ha, boolean mustWait)
      throws IOException, InterruptedException {
    Predicate<ManagerStatus> runs =
        status -> runsOn(status, c.vmid()).filter(c.cluster()::isOn).isPresent();
    AtomicBoolean waits = new AtomicBoolean();
    ha.await(
        "decide on the guest's failover",
        status -> {
          waits.set(
              HaChecker.service(status, c.vmid())
                  .filter(service -> service.state() == ServiceState.RECOVERY)
                  .isPresent());
          return waits.get() || runs.test(status);
        });
    if (waits.get()) {
      String other = c.cluster().nodesOn().getFirst();
      String path = "/cluster/ha/resources/" + (c.isContainer() ? "ct:" : "vm:") + c.vmid();
      c.cluster().call(other, Verb.PUT, path, options("max-replica-age", "0"));
      ha.await("start the guest on another node", runs);
      c.cluster().call(other, Verb.PUT, path, options("delete", "max-replica-age"));
    } else if (mustWait) {
      throw new AssertionError("HA has failed the guest over without a final sync");
    }
  }

  private static Optional<String> runsOn(ManagerStatus status, int vmid) {
    return HaChecker.service(status, vmid)
        .filter(ServiceRecord::running)
        .map(service -> service.node().value());
  }

  /** As quorate-guests.service, whose failure does not stop the shutdown. */
  private static void stopAll(TestCluster cluster, String node) {
    try {
      cluster.call(node, Verb.POST, "/nodes/" + node + "/stopall", options());
    } catch (ApiException failed) {
      cluster.log(node, "stopall failed: " + failed.sentence());
    }
  }

  /** A change takes the guest's lock, and with it the replica, as a start does. */
  private static void moveManually(Context c, String target)
      throws IOException, InterruptedException {
    TestCluster cluster = c.cluster();
    Files.move(
        cluster.guestFile(c.guest().node, c.vmid(), c.isContainer()),
        cluster.guestFile(target, c.vmid(), c.isContainer()));
    String path =
        "/nodes/%s/%s/%d/config".formatted(target, c.isContainer() ? "lxc" : "qemu", c.vmid());
    try {
      cluster.call(target, Verb.PUT, path, options("description", "moved"));
    } catch (ApiException killed) {
      cluster.restartIfKilled(target);
      cluster.call(target, Verb.PUT, path, options("description", "moved"));
    }
  }

  /** Powers a node on, and waits until HA has given it back its guests. */
  static Plan powerOn(Context c, HaManagers ha, String node) {
    List<Integer> managed =
        c.model().guests.keySet().stream()
            .filter(vmid -> c.model().guests.get(vmid).managed)
            .toList();
    List<Integer> returning =
        managed.stream().filter(vmid -> c.model().guests.get(vmid).returnsTo.equals(node)).toList();
    return new Plan(
            node,
            "# power on",
            () -> {
              c.cluster().powerOn(node);
              ha.start(node);
              ha.await(
                  "take " + node + " back",
                  status ->
                      (managed.isEmpty() || status.node(new NodeName(node)) == NodeState.ONLINE)
                          && returning.stream()
                              .allMatch(vmid -> runsOn(status, vmid).equals(Optional.of(node))));
            })
        .effect(model ->
            returning.stream()
                .map(model.guests::get)
                .forEach(guest -> {
                  guest.node = node;
                  guest.running = true;
                  guest.returnsTo = "";
                }))
        .mustSucceedIf(true);
  }
}
