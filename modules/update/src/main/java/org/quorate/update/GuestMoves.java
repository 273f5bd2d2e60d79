package org.quorate.update;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.quorate.model.GuestType;
import org.quorate.model.Message;

/** Empties a node, and gives it its guests back. Used for one step of {@link UpdateMachine}. */
final class GuestMoves {
  /** Concurrent migrations share the network. */
  private static final int AT_ONCE = 2;

  /** The most guests that a message names. */
  private static final int NAMED = 10;

  /** HA returns its own guests when the maintenance mode ends. */
  private static final long HA_RETURN_MS = 20_000;

  /** A shutdown continues after its step has ended; after this time it is taken to have failed. */
  private static final long SHUTDOWN_MS = 300_000;

  /**
   * @param waitingFor empty text when all guests are where they should be
   * @param errors the guests that cannot get there
   */
  record Result(NodeProgress progress, Message waitingFor, List<Message> errors) {}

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
    List<Message> errors = new ArrayList<>();
    List<Message> held = new ArrayList<>();
    List<UpdateCommand> wanted = new ArrayList<>();
    long active = here.stream().filter(guest -> facts.isPending(guest.vmid())).count();
    for (UpdateFacts.GuestFacts guest : here) {
      int vmid = guest.vmid();
      UpdateFacts.Destination to = destinations.get(vmid);
      if (facts.failure(vmid).isPresent() && !guest.busy()) {
        errors.add(
            Message.of(
                "update.guest.not-moved",
                "{guest} could not be migrated or shut down: {reason}",
                guest.label(),
                facts.failure(vmid).get()));
      } else if (guest.busy() || facts.isPending(vmid) || to == null) {
        continue;
      } else if (to.obstacle().isEmpty()) {
        migrated.add(vmid);
        if (!guest.managed() && active++ < AT_ONCE) {
          wanted.add(new UpdateCommand.Migrate(vmid, node.node(), to.node()));
        }
      } else if (migrated.contains(vmid)) {
        // It could migrate when the node's turn began, so the obstacle may pass.
        held.add(
            Message.of(
                "update.guest.delayed",
                "{guest} cannot migrate now: {reason}",
                guest.label(),
                to.obstacle()));
      } else if (mayStop) {
        stopped.add(vmid);
        stopping.put(vmid, nowMs);
        wanted.add(new UpdateCommand.ShutDown(vmid, node.node()));
      } else {
        errors.add(
            Message.of(
                "update.guest.unmovable",
                "{guest} cannot migrate: {reason}",
                guest.label(),
                to.obstacle()));
      }
    }
    List<Integer> hereIds = here.stream().map(UpdateFacts.GuestFacts::vmid).toList();
    List<Integer> leaving = new ArrayList<>(hereIds);
    leaving.addAll(restarting(node, guest -> !hereIds.contains(guest.vmid()), errors));
    if (!errors.isEmpty()) {
      return new Result(node, Message.EMPTY, errors);
    }
    commands.addAll(wanted);
    return new Result(
        node.withGuests(migrated, stopped).withStopping(stopping),
        held.isEmpty()
            ? waiting(
                leaving,
                names -> Message.of("update.wait.guests-leave", "{guests} to leave", names))
            : held.getFirst(),
        errors);
  }

  /**
   * A guest that was stopped or removed meanwhile stays as it is.
   *
   * @param down receives the containers that their migration has left stopped
   */
  Result bringBack(NodeProgress node, List<Message> down) {
    List<Integer> away = new ArrayList<>();
    List<Message> errors = new ArrayList<>();
    long active = node.migrated().stream().filter(facts::isPending).count();
    for (UpdateFacts.GuestFacts guest : facts.guests()) {
      int vmid = guest.vmid();
      if (!node.migrated().contains(vmid)
          || (!guest.busy() && (guest.node().equals(node.node()) || !guest.running()))) {
        continue;
      }
      if (!guest.busy() && facts.failure(vmid).isPresent()) {
        errors.add(
            Message.of(
                "update.guest.stays",
                "{guest} stays on node {node}: {reason}",
                guest.label(),
                guest.node(),
                facts.failure(vmid).get()));
        continue;
      }
      away.add(vmid);
      if (!guest.busy()
          && !facts.isPending(vmid)
          && (!guest.managed() || facts.ageMs(node.sinceMs()) >= HA_RETURN_MS)
          && active++ < AT_ONCE) {
        commands.add(new UpdateCommand.Migrate(vmid, guest.node(), node.node()));
      }
    }
    var unused =
        restarting(node, guest -> !guest.busy(), down); // a busy one is in the list already
    return new Result(
        node,
        waiting(
            away, names -> Message.of("update.wait.guests-return", "{guests} to return", names)),
        errors);
  }

  /** A guest leaves the list of stopped ones when it runs again, or its start has failed. */
  Result restart(NodeProgress node) {
    Map<Integer, Long> stopping = stillStopping(node);
    Set<Integer> stopped = new TreeSet<>(stopping.keySet());
    List<Message> errors = new ArrayList<>();
    for (UpdateFacts.GuestFacts guest :
        node.stopped().isEmpty() ? List.<UpdateFacts.GuestFacts>of() : facts.guests()) {
      int vmid = guest.vmid();
      if (!node.stopped().contains(vmid)
          || stopping.containsKey(vmid)
          || (guest.running() && !guest.busy())) {
        continue;
      }
      if (!guest.busy() && facts.failure(vmid).isPresent()) {
        errors.add(
            Message.of(
                "update.guest.not-started",
                "{guest} was not started again: {reason}",
                guest.label(),
                facts.failure(vmid).get()));
        continue;
      }
      stopped.add(vmid);
      if (!guest.busy() && !facts.isPending(vmid) && facts.agent(guest.node()).isPresent()) {
        commands.add(new UpdateCommand.Start(vmid, guest.node()));
      }
    }
    return new Result(
        node.withGuests(node.migrated(), stopped).withStopping(stopping),
        waiting(
            stopped, names -> Message.of("update.wait.guests-start", "{guests} to start", names)),
        errors);
  }

  /** A guest that is shutting down looks like one that runs. */
  private Map<Integer, Long> stillStopping(NodeProgress node) {
    Map<Integer, Long> stopping = new TreeMap<>();
    for (UpdateFacts.GuestFacts guest :
        node.stopping().isEmpty() ? List.<UpdateFacts.GuestFacts>of() : facts.guests()) {
      Long askedMs = node.stopping().get(guest.vmid());
      if (askedMs != null && guest.running() && facts.ageMs(askedMs) < SHUTDOWN_MS) {
        stopping.put(guest.vmid(), askedMs);
      }
    }
    return stopping;
  }

  /** {@code VM 100, 101 and CT 200 to leave}; empty text without guests. */
  private Message waiting(Collection<Integer> guests, UnaryOperator<Message> action) {
    if (guests.isEmpty()) {
      return Message.EMPTY;
    }
    Map<Integer, GuestType> types = new HashMap<>();
    facts.guests().forEach(guest -> types.put(guest.vmid(), guest.type()));
    Map<GuestType, StringJoiner> names = new EnumMap<>(GuestType.class);
    guests.stream()
        .limit(NAMED)
        .forEach(vmid ->
            names
                .computeIfAbsent(
                    types.getOrDefault(vmid, GuestType.VM),
                    type -> new StringJoiner(", ", type.label() + " ", ""))
                .add(vmid.toString()));
    Message named =
        names.values().stream()
            .map(ids -> Message.verbatim(ids.toString()))
            .reduce((first, second) ->
                Message.of("update.guests.both", "{first} and {second}", first, second))
            .orElseThrow();
    return action.apply(
        guests.size() > NAMED
            ? Message.of("update.guests.more", "{guests} and more", named)
            : named);
  }

  /**
   * A restart migration moves the configuration first, and may then fail to start the container.
   *
   * @param unseen selects the guests that the caller has not dealt with
   * @param errors receives those whose start has failed
   * @return those whose migration has not ended
   */
  private List<Integer> restarting(
      NodeProgress node, Predicate<UpdateFacts.GuestFacts> unseen, List<Message> errors) {
    List<Integer> restarting = new ArrayList<>();
    for (UpdateFacts.GuestFacts guest : facts.guests()) {
      int vmid = guest.vmid();
      if (guest.type() != GuestType.CONTAINER
          || !node.migrated().contains(vmid)
          || !unseen.test(guest)) {
        continue;
      }
      if (guest.busy() && facts.isPending(vmid)) {
        restarting.add(vmid);
      } else if (!guest.running() && facts.failure(vmid).isPresent()) {
        errors.add(
            Message.of(
                "update.guest.down",
                "{guest} does not run on node {node} after its migration: {reason}",
                guest.label(),
                guest.node(),
                facts.failure(vmid).get()));
      }
    }
    return restarting;
  }
}
