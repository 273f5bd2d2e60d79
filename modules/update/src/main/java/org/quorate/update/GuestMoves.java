package org.quorate.update;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Empties a node, and gives it its guests back. Used for one step of {@link UpdateMachine}. */
final class GuestMoves {
  /** Concurrent migrations share the network. */
  private static final int AT_ONCE = 2;

  /** HA returns its own guests when the maintenance mode ends. */
  private static final long HA_RETURN_MS = 20_000;

  /** A shutdown continues after its step has ended; after this time it is taken to have failed. */
  private static final long SHUTDOWN_MS = 300_000;

  /**
   * @param waitingFor empty text when all guests are where they should be
   * @param errors the guests that cannot get there
   */
  record Result(NodeProgress progress, String waitingFor, List<String> errors) {}

  private final UpdateFacts facts;
  private final List<UpdateCommand> commands;
  private final long nowMs;

  GuestMoves(UpdateFacts facts, List<UpdateCommand> commands, long nowMs) {
    this.facts = facts;
    this.commands = commands;
    this.nowMs = nowMs;
  }

  /** Nothing is moved while a guest is known that could not follow. */
  Result evacuate(NodeProgress node, boolean mayStop) {
    List<UpdateFacts.GuestFacts> here =
        facts.guests().stream()
            .filter(guest -> guest.node().equals(node.node()) && (guest.running() || guest.busy()))
            .toList();
    Map<Integer, UpdateFacts.Destination> destinations =
        here.isEmpty() ? Map.of() : facts.destinations(node.node());
    Set<Integer> migrated = new HashSet<>(node.migrated());
    Set<Integer> stopped = new HashSet<>(node.stopped());
    Map<Integer, Long> stopping = stillStopping(node);
    List<String> errors = new ArrayList<>();
    List<String> held = new ArrayList<>();
    List<UpdateCommand> wanted = new ArrayList<>();
    long active = here.stream().filter(guest -> facts.isPending(guest.vmid())).count();
    for (UpdateFacts.GuestFacts guest : here) {
      int vmid = guest.vmid();
      UpdateFacts.Destination to = destinations.get(vmid);
      if (facts.failure(vmid).isPresent() && !guest.busy()) {
        errors.add(
            "VM " + vmid + " could not be migrated or shut down: " + facts.failure(vmid).get());
      } else if (guest.busy() || facts.isPending(vmid) || to == null) {
        continue;
      } else if (to.obstacle().isEmpty()) {
        migrated.add(vmid);
        if (!guest.managed() && active++ < AT_ONCE) {
          wanted.add(new UpdateCommand.Migrate(vmid, node.node(), to.node()));
        }
      } else if (migrated.contains(vmid)) {
        // It could migrate when the node's turn began, so the obstacle may pass.
        held.add("VM " + vmid + " cannot migrate now: " + to.obstacle());
      } else if (mayStop) {
        stopped.add(vmid);
        stopping.put(vmid, nowMs);
        wanted.add(new UpdateCommand.ShutDown(vmid, node.node()));
      } else {
        errors.add("VM " + vmid + " cannot migrate: " + to.obstacle());
      }
    }
    if (!errors.isEmpty()) {
      return new Result(node, "", errors);
    }
    commands.addAll(wanted);
    return new Result(
        node.withGuests(migrated, stopped).withStopping(stopping),
        held.isEmpty()
            ? waiting(here.stream().map(UpdateFacts.GuestFacts::vmid).toList(), "to leave")
            : held.getFirst(),
        errors);
  }

  /** A guest that was stopped or removed meanwhile stays as it is. */
  Result bringBack(NodeProgress node) {
    List<Integer> away = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    long active = node.migrated().stream().filter(facts::isPending).count();
    for (UpdateFacts.GuestFacts guest : facts.guests()) {
      int vmid = guest.vmid();
      if (!node.migrated().contains(vmid)
          || (!guest.busy() && (guest.node().equals(node.node()) || !guest.running()))) {
        continue;
      }
      if (!guest.busy() && facts.failure(vmid).isPresent()) {
        errors.add(
            "VM %d stays on node %s: %s".formatted(vmid, guest.node(), facts.failure(vmid).get()));
        continue;
      }
      away.add(vmid);
      if (!guest.busy()
          && !facts.isPending(vmid)
          && (!guest.managed() || nowMs - node.sinceMs() >= HA_RETURN_MS)
          && active++ < AT_ONCE) {
        commands.add(new UpdateCommand.Migrate(vmid, guest.node(), node.node()));
      }
    }
    return new Result(node, waiting(away, "to return"), errors);
  }

  /** A guest leaves the list of stopped ones when it runs again, or its start has failed. */
  Result restart(NodeProgress node) {
    Map<Integer, Long> stopping = stillStopping(node);
    Set<Integer> stopped = new TreeSet<>(stopping.keySet());
    List<String> errors = new ArrayList<>();
    for (UpdateFacts.GuestFacts guest :
        node.stopped().isEmpty() ? List.<UpdateFacts.GuestFacts>of() : facts.guests()) {
      int vmid = guest.vmid();
      if (!node.stopped().contains(vmid)
          || stopping.containsKey(vmid)
          || (guest.running() && !guest.busy())) {
        continue;
      }
      if (facts.failure(vmid).isPresent()) {
        errors.add("VM %d was not started again: %s".formatted(vmid, facts.failure(vmid).get()));
        continue;
      }
      stopped.add(vmid);
      if (!guest.busy() && !facts.isPending(vmid) && facts.agent(guest.node()).isPresent()) {
        commands.add(new UpdateCommand.Start(vmid, guest.node()));
      }
    }
    return new Result(
        node.withGuests(node.migrated(), stopped).withStopping(stopping),
        waiting(stopped, "to start"),
        errors);
  }

  /** A guest that is shutting down looks like one that runs. */
  private Map<Integer, Long> stillStopping(NodeProgress node) {
    Map<Integer, Long> stopping = new TreeMap<>();
    for (UpdateFacts.GuestFacts guest :
        node.stopping().isEmpty() ? List.<UpdateFacts.GuestFacts>of() : facts.guests()) {
      Long askedMs = node.stopping().get(guest.vmid());
      if (askedMs != null && guest.running() && nowMs - askedMs < SHUTDOWN_MS) {
        stopping.put(guest.vmid(), askedMs);
      }
    }
    return stopping;
  }

  private static String waiting(Collection<Integer> guests, String action) {
    return guests.isEmpty()
        ? ""
        : "VM "
            + guests.stream().limit(10).map(String::valueOf).collect(Collectors.joining(", "))
            + (guests.size() > 10 ? " and more " : " ")
            + action;
  }
}
