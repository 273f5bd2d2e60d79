package org.quorate.api.ha;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ha.manage.commands.CrmCommands;
import org.quorate.ha.manage.commands.HaMoveResult;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.live.LiveImpairments;
import org.quorate.ha.status.Disarm;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Commands for the master: migrations, stops, maintenance, disarming. They are queued, not awaited.
 */
public final class CrmCommandMethods implements MethodSet {
  /** A longer shutdown would outlive the task that waits for it. */
  private static final int TIMEOUT_SECONDS_MAX = 86_400;

  /** A week; for longer periods HA has to be rearmed by hand. */
  private static final int MINUTES_MAX = 10_080;

  /** Reports why guests' disks depend on a node. */
  @FunctionalInterface
  public interface DisksOfNode {
    Optional<Message> obstacle(NodeName node);
  }

  private final CrmCommands commands;
  private final DisksOfNode disks;

  public CrmCommandMethods(CrmCommands commands, DisksOfNode disks) {
    this.commands = commands;
    this.disks = disks;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        HaMethod.write(
            Verb.POST,
            "/resources/{sid}/migrate",
            "Live-migrate a guest to another node.",
            motion(),
            Answering.with(HaMoveResult.class, call -> move(call, "migrate"))),
        HaMethod.write(
            Verb.POST,
            "/resources/{sid}/relocate",
            "Stop a guest and start it on another node.",
            motion(),
            Answering.with(HaMoveResult.class, call -> move(call, "relocate"))),
        HaMethod.write(
            Verb.POST,
            HaMethod.OWN + "/stop/{sid}",
            "Stop a guest and keep it stopped.",
            Parameters.builder()
                .required(
                    "timeout",
                    Type.integer(0, TIMEOUT_SECONDS_MAX),
                    "Shutdown timeout in seconds before the guest is stopped by force; 0 stops it immediately")
                .build(),
            this::stop),
        HaMethod.read(
            HaMethod.OWN + "/node-maintenance/{node}",
            "Preview maintenance mode: which of a node's running guests would stay, and why.",
            Parameters.none(),
            Answering.with(MaintenancePreview.class, this::preview)),
        HaMethod.write(
            Verb.POST,
            HaMethod.OWN + "/node-maintenance/{node}",
            "Enable or disable maintenance mode, which migrates a node's HA guests away and back.",
            Parameters.builder()
                .required(
                    "action", Type.oneOf("enable", "disable"), "Enable or disable maintenance mode")
                .optional(
                    "force",
                    Type.BOOLEAN,
                    "Proceed even if Ceph cannot tolerate the node's downtime")
                .build(),
            Answering.with(MaintenanceResult.class, this::maintenance)),
        HaMethod.write(
            Verb.POST,
            "/status/disarm-ha",
            "Disarm HA and release all watchdogs, for maintenance that could otherwise trigger fencing.",
            Parameters.builder()
                .required(
                    "resource-mode",
                    Type.oneOf("freeze", "ignore"),
                    "How HA resources are treated while HA is disarmed: freeze (guests keep their"
                        + " current state) or ignore (guests can be managed manually)")
                .optional(
                    "minutes",
                    Type.integer(1, MINUTES_MAX),
                    "Re-arm HA automatically after this many minutes")
                .build(),
            this::disarm),
        HaMethod.write(
            Verb.POST,
            "/status/arm-ha",
            "Re-arm HA after it was disarmed.",
            Parameters.none(),
            this::arm));
  }

  private static Parameters motion() {
    return Parameters.builder().required("node", Type.NODE, "Target node").build();
  }

  private HaMoveResult move(Call call, String how) throws IOException {
    ServiceId sid = commands.resolve(call.path("sid"));
    NodeName target = new NodeName(call.string("node"));
    return commands
        .order(sid, how, target)
        .result(commands.objection(sid, target).map(LiveImpairments.Objection::warning));
  }

  private @Nullable Object stop(Call call) throws IOException {
    commands.orderStop(commands.resolve(call.path("sid")), call.integer("timeout", 0));
    return null;
  }

  /** {@code cephObstacle} is empty if Ceph can do without the node. */
  record MaintenancePreview(List<Evacuation.RemainingGuest> guests, Message cephObstacle) {}

  /** The guests that HA will not migrate. Without any, the answer is null. */
  public record MaintenanceResult(NodeName node, List<Evacuation.RemainingGuest> staying) {}

  private MaintenancePreview preview(Call call) throws IOException {
    NodeName node = new NodeName(call.path("node"));
    return new MaintenancePreview(
        commands.runningOn(node).stream().map(Evacuation.Guest::data).toList(),
        disks.obstacle(node).orElse(Message.EMPTY));
  }

  private @Nullable MaintenanceResult maintenance(Call call) throws IOException {
    NodeName node = new NodeName(call.path("node"));
    boolean enable = call.string("action").equals("enable");
    if (enable && !call.flag("force", false)) {
      disks
          .obstacle(node)
          .ifPresent(why -> {
            throw ApiException.failed(
                Message.of(
                    "ha.ceph-needs-node",
                    "Ceph cannot tolerate the downtime of node '{node}' now, and guest I/O would block: {why}. See 'pveceph health', or use --force 1 to enter maintenance mode anyway",
                    node,
                    why));
          });
    }
    List<Evacuation.Guest> staying = commands.maintenance(node, enable);
    return staying.isEmpty()
        ? null
        : new MaintenanceResult(node, staying.stream().map(Evacuation.Guest::data).toList());
  }

  private @Nullable Object disarm(Call call) throws IOException {
    commands.disarm(
        Disarm.Mode.parse(call.string("resource-mode")),
        call.optional("minutes").map(Long::parseLong).map(Duration::ofMinutes));
    return null;
  }

  private @Nullable Object arm(Call call) throws IOException {
    commands.arm();
    return null;
  }
}
