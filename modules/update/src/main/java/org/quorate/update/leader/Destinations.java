package org.quorate.update.leader;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.cluster.status.ReportedNode;
import org.quorate.ha.manage.live.LiveImpairments;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.JsonData;
import org.quorate.update.Placement;
import org.quorate.update.UpdateFacts;

/** Asks the nodes where their guests can migrate. */
final class Destinations {
  private static final Duration KEPT = Duration.ofSeconds(30);

  /**
   * @param unknown why some nodes neither accept nor refuse the guest
   */
  private record Asked(
      String node,
      GuestType type,
      Placement.Candidate candidate,
      Set<Message> unknown,
      long timeMs) {}

  /** The part of a node's verdict that VMs and containers have in common. */
  private record Objections(List<Message> reasons) {}

  private final UpdateContext context;

  /** The last answer for each guest; asking costs a request to every other node. */
  private final Map<Integer, Asked> answers = new HashMap<>();

  Destinations(UpdateContext context) {
    this.context = context;
  }

  private static boolean canMigrate(ReportedGuest row) {
    String state = row.qmpStatus().isEmpty() ? "running" : row.qmpStatus();
    return state.equals("running") || (state.equals("paused") && row.type() == GuestType.VM);
  }

  /** The guest is halted or frozen, or a task or HA is changing its state. */
  static boolean isBusy(ReportedGuest row) {
    return "migrate".equals(row.lock())
        || (row.isRunning() && (!row.lock().isEmpty() || !canMigrate(row)))
        || Set.of("migrate", "relocate", "request_stop", "request_start", "request_start_balance")
            .contains(row.haState());
  }

  static Message whyBusy(ReportedGuest row) {
    VmId vmid = row.vmid();
    GuestType type = row.type();
    String state = row.qmpStatus().isEmpty() ? "running" : row.qmpStatus();
    if ("held".equals(row.haState())) {
      return Message.of(
          "update.guest.held",
          "{guest} is held: wait until its node has renewed its HA lease",
          type.label(vmid));
    }
    if (!row.lockTask().isEmpty()) {
      return Message.of(
          "update.guest.task",
          "{guest} is locked ({lock}) by the task '{task}': wait until it has finished",
          type.label(vmid),
          row.lock(),
          row.lockTask());
    }
    if (!row.lock().isEmpty()) {
      return Message.of(
          "update.guest.locked",
          "{guest} is locked ({lock}): wait for its task, or remove a stale lock with '{command}'",
          type.label(vmid),
          row.lock(),
          type.command("unlock", vmid));
    }
    return row.isRunning() && !canMigrate(row)
        ? Message.of(
            "update.guest.halted",
            "{guest} is in state '{state}': run '{command}', or stop it",
            type.label(vmid),
            state,
            type.command("resume", vmid))
        : Message.of(
            "update.guest.ha-state",
            "{guest} is in HA state '{state}': wait until that has ended",
            type.label(vmid),
            row.haState());
  }

  private static long orZero(@Nullable Number bytes) {
    return bytes == null ? 0 : bytes.longValue();
  }

  /**
   * For each guest that runs on the node and is not busy.
   *
   * @throws IOException if it is unknown whether a guest can leave
   */
  Map<Integer, UpdateFacts.Destination> of(String node) throws IOException {
    ClusterFacts cluster = context.cluster();
    Set<NodeName> maintenance = cluster.ha().managerStatus().maintenanceRequests();
    Map<String, Long> free = new HashMap<>();
    for (ReportedNode row : cluster.resources().nodes()) {
      String name = row.node().value();
      if (!name.equals(node) && row.online() && !maintenance.contains(new NodeName(name))) {
        free.put(name, orZero(row.usage().maxmem()) - orZero(row.usage().mem()));
      }
    }
    Map<String, Message> held = new HashMap<>();
    context.evacuation().left(new NodeName(node)).stream()
        .filter(guest -> guest.managed() && guest.stays())
        .forEach(guest -> held.put(guest.sid().name(), guest.why()));
    LiveImpairments impairments = new LiveImpairments(cluster.ha(), cluster.view());
    List<Placement.Candidate> candidates = new ArrayList<>();
    for (ReportedGuest row : cluster.resources().guests()) {
      if (node.equals(row.node().value()) && row.isRunning() && !isBusy(row)) {
        int vmid = row.vmid().value();
        long memory = row.mem().longValue() > 0 ? row.mem().longValue() : row.maxmem();
        long required = row.maxmem();
        Message why = held.get(Integer.toString(vmid));
        Optional<Placement.Candidate> candidate =
            why == null
                ? ask(node, row.type(), vmid, memory, required)
                : Optional.of(new Placement.Candidate(vmid, memory, required, Set.of(), why));
        if (candidate.isPresent()) {
          candidates.add(narrowed(candidate.get(), row.type(), impairments));
        }
      }
    }
    Map<Integer, UpdateFacts.Destination> destinations = Placement.of(candidates, free);
    List<Asked> unplaced = new ArrayList<>();
    destinations.forEach((vmid, to) -> {
      if (!to.obstacle().isEmpty()) {
        Asked asked = answers.remove(vmid); // the next round asks again
        if (asked != null && !held.containsKey(Integer.toString(vmid))) {
          unplaced.add(asked);
        }
      }
    });
    requireCertain(unplaced);
    return destinations;
  }

  /** Without the targets on which the guest would lose a storage or its network. */
  private static Placement.Candidate narrowed(
      Placement.Candidate guest, GuestType type, LiveImpairments impairments) throws IOException {
    Set<String> targets = new HashSet<>(guest.targets());
    Set<String> avoided = new HashSet<>();
    Message obstacle = guest.obstacle();
    for (String target : guest.targets()) {
      LiveImpairments.Objection objection =
          impairments
              .objection(type.service(new VmId(guest.vmid())), new NodeName(target))
              .orElse(null);
      if (objection != null && objection.barred()) {
        targets.remove(target);
        obstacle = objection.text();
      } else if (objection != null && objection.avoided()) {
        avoided.add(target);
      }
    }
    return new Placement.Candidate(
        guest.vmid(), guest.memoryBytes(), guest.requiredBytes(), targets, obstacle, avoided);
  }

  /** A guest without a destination may be shut down, so every node must have given a verdict. */
  private void requireCertain(List<Asked> unplaced) throws IOException {
    for (Asked asked : unplaced) {
      if (!asked.unknown().isEmpty()) {
        throw new ExplainedIOException(
            Message.of(
                "update.guest.targets-unknown",
                "cannot tell where {guest} can migrate: {reasons}",
                asked.type().label(new VmId(asked.candidate().vmid())),
                Message.joined("; ", asked.unknown())));
      }
    }
    if (!unplaced.isEmpty()) {
      // A node that does not answer is listed among those that refuse.
      for (NodeName member : context.cluster().members()) {
        var unused = context.nodes().get(member.value(), "version", Map.of());
      }
    }
  }

  /** Empty if the guest has left or begun to migrate meanwhile. */
  private Optional<Placement.Candidate> ask(
      String node, GuestType type, int vmid, long memory, long required) throws IOException {
    long nowMs = context.cluster().clock().millis();
    Asked known = answers.get(vmid);
    if (known != null
        && known.node().equals(node)
        && known.candidate().obstacle().isEmpty()
        && nowMs - known.timeMs() < KEPT.toMillis()) {
      return Optional.of(known.candidate());
    }
    Object answer;
    try {
      answer = context.nodes().get(node, type.apiName() + "/" + vmid + "/migrate", Map.of());
    } catch (IOException failed) {
      if (isSettledOn(node, vmid)) {
        throw failed;
      }
      return Optional.empty();
    }
    Map<?, ?> told = answer instanceof Map<?, ?> map ? map : Map.of();
    Set<String> targets =
        field(told, "allowed_nodes") instanceof List<?> names
            ? names.stream().map(String::valueOf).collect(Collectors.toSet())
            : Set.of();
    Set<Message> reasons = targets.isEmpty() ? reasons(told, "not_allowed_nodes") : Set.of();
    Set<Message> unknown = reasons(told, "unknown_nodes");
    Placement.Candidate candidate =
        new Placement.Candidate(vmid, memory, required, targets, Message.joined("; ", reasons));
    answers.put(vmid, new Asked(node, type, candidate, unknown, nowMs));
    return Optional.of(candidate).filter(_ -> !targets.isEmpty() || isSettledOn(node, vmid));
  }

  private static Set<Message> reasons(Map<?, ?> answer, String key) {
    Set<Message> reasons = new LinkedHashSet<>();
    if (field(answer, key) instanceof Map<?, ?> nodes) {
      for (Object node : nodes.values()) {
        if (node instanceof Map<?, ?> why && why.get("reasons") instanceof List<?>) {
          reasons.addAll(JsonData.read(why, Objections.class).reasons());
        }
      }
    }
    return reasons;
  }

  /** The method for containers spells its keys with dashes. */
  private static @Nullable Object field(Map<?, ?> answer, String key) {
    return answer.get(answer.containsKey(key) ? key : key.replace('_', '-'));
  }

  private boolean isSettledOn(String node, int vmid) {
    return context.cluster().resources().guests().stream()
        .anyMatch(
            row -> row.vmid().value() == vmid && node.equals(row.node().value()) && !isBusy(row));
  }
}
