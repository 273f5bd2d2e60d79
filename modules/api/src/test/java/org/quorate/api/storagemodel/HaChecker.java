package org.quorate.api.storagemodel;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;

/** Checks {@link Invariant#HA_RULES}. */
final class HaChecker {
  private final TestCluster cluster;
  private final HaFiles files;
  private final Predicate<String> watchdogArmed;

  /** Every QEMU and container init seen so far. */
  private final Set<Long> processes = ConcurrentHashMap.newKeySet();

  private final List<String> illegalStarts = new CopyOnWriteArrayList<>();

  HaChecker(TestCluster cluster, HaFiles files, Predicate<String> watchdogArmed) {
    this.cluster = cluster;
    this.files = files;
    this.watchdogArmed = watchdogArmed;
  }

  static Optional<ServiceRecord> service(ManagerStatus status, int vmid) {
    return status.services().entrySet().stream()
        .filter(one -> one.getKey().name().equals(Integer.toString(vmid)))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Called after a daemon's effects, since HA would soon stop a guest that it does not want. */
  void noteStarts(String node) {
    for (int vmid : Command.VMIDS) {
      try {
        Optional<Long> pid = process(node, vmid).filter(one -> !processes.contains(one));
        if (pid.isPresent()) {
          ManagerStatus status = files.managerStatus();
          boolean disarmed = isDisarmed(status, node);
          service(status, vmid)
              .filter(service -> !mayStart(service, node, disarmed))
              .ifPresent(service ->
                  illegalStarts.add(
                      "guest %d started on %s (watchdog armed: %s) as %s"
                          .formatted(vmid, node, watchdogArmed.test(node), service)));
          processes.add(pid.get());
        }
      } catch (IOException interrupted) {
        // The next effect repeats the check.
      }
    }
  }

  private Optional<Long> process(String node, int vmid) throws IOException {
    return cluster
        .container(node, vmid)
        .map(RunningContainer::initPid)
        .filter(pid -> pid > 0)
        .or(() -> cluster.qemu(node, vmid).map(RunningGuest::pid));
  }

  /** Whether HA is disarmed, and the cluster knows that the node runs guests without a watchdog. */
  private boolean isDisarmed(ManagerStatus status, String node) throws IOException {
    return status.disarm() != null
        && files.lrmStatus(new NodeName(node)).filter(LrmStatus::unguarded).isPresent();
  }

  private boolean mayStart(ServiceRecord service, String node, boolean disarmed) {
    if (disarmed) {
      return service.node().value().equals(node);
    }
    NodeName wanted = service.state() == ServiceState.STARTED ? service.node() : service.target();
    return watchdogArmed.test(node) && new NodeName(node).equals(wanted);
  }

  void check(Model model, Statistics statistics) throws IOException {
    cluster.nodesOn().forEach(this::noteStarts);
    statistics.require(Invariant.HA_RULES, illegalStarts.isEmpty(), "%s", illegalStarts);
    ManagerStatus status = files.managerStatus();
    for (int vmid : Command.VMIDS) {
      Model.Guest guest = model.guests.get(vmid);
      Optional<ServiceRecord> service = service(status, vmid);
      statistics.require(
          Invariant.HA_RULES,
          guest != null && guest.managed
              ? service.isPresent() && agrees(service.get(), guest, status)
              : service.isEmpty(),
          "the HA status of guest %d is %s",
          vmid,
          service);
    }
  }

  private boolean agrees(ServiceRecord service, Model.Guest guest, ManagerStatus status)
      throws IOException {
    if (!service.node().value().equals(guest.node)) {
      return false;
    }
    if (status.disarm() != null) {
      return service.state() == ServiceState.FREEZE && isDisarmed(status, guest.node);
    }
    if (guest.returnsTo.equals(guest.node)) {
      return service.state() == ServiceState.FREEZE;
    }
    return guest.running
        ? service.state() == ServiceState.STARTED
            && service.running()
            && watchdogArmed.test(guest.node)
        : service.state() == ServiceState.STOPPED;
  }
}
