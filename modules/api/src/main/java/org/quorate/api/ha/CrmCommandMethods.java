package org.quorate.api.ha;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ha.manage.commands.CrmCommands;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.status.Disarm;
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
    Optional<String> obstacle(NodeName node);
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
            "Move a guest to another node while it runs.",
            motion(),
            call -> move(call, "migrate")),
        HaMethod.write(
            Verb.POST,
            "/resources/{sid}/relocate",
            "Stop a guest and start it on another node.",
            motion(),
            call -> move(call, "relocate")),
        HaMethod.write(
            Verb.POST,
            HaMethod.OWN + "/stop/{sid}",
            "Stop a guest and keep it stopped.",
            Parameters.builder()
                .required(
                    "timeout",
                    Type.integer(0, TIMEOUT_SECONDS_MAX),
                    "Seconds for its shutdown, then it is stopped by force; 0 = by force at once")
                .build(),
            this::stop),
        HaMethod.write(
            Verb.POST,
            HaMethod.OWN + "/node-maintenance/{node}",
            "Empty a node of its guests for maintenance, or let them come back.",
            Parameters.builder()
                .required("action", Type.oneOf("enable", "disable"), "Which of both")
                .optional("force", Type.BOOLEAN, "Also when Ceph cannot do without the node")
                .build(),
            this::maintenance),
        HaMethod.write(
            Verb.POST,
            "/status/disarm-ha",
            "Release every watchdog of the cluster, for work that looks like failures.",
            Parameters.builder()
                .required(
                    "resource-mode",
                    Type.oneOf("freeze", "ignore"),
                    "freeze: guests stay as they are; ignore: they may be moved by hand")
                .optional(
                    "minutes",
                    Type.integer(1, MINUTES_MAX),
                    "After so many HA is armed again by itself")
                .build(),
            this::disarm),
        HaMethod.write(
            Verb.POST,
            "/status/arm-ha",
            "Let HA work again after it was disarmed.",
            Parameters.none(),
            this::arm));
  }

  private static Parameters motion() {
    return Parameters.builder().required("node", Type.NODE, "Where to").build();
  }

  private Map<String, Object> move(Call call, String how) throws IOException {
    return commands
        .order(ServiceId.parse(call.path("sid")), how, new NodeName(call.string("node")))
        .data();
  }

  private @Nullable Object stop(Call call) throws IOException {
    commands.orderStop(ServiceId.parse(call.path("sid")), call.integer("timeout", 0));
    return null;
  }

  private @Nullable Object maintenance(Call call) throws IOException {
    NodeName node = new NodeName(call.path("node"));
    boolean enable = call.string("action").equals("enable");
    if (enable && !call.flag("force", false)) {
      disks
          .obstacle(node)
          .ifPresent(
              why -> {
                throw ApiException.failed(
                    "Ceph cannot do without node '"
                        + node
                        + "' now, and guests would wait for their disks when it goes down: "
                        + why
                        + ". See 'pveceph health'; --force 1 empties the node all the same");
              });
    }
    List<Evacuation.Guest> staying = commands.maintenance(node, enable);
    return staying.isEmpty()
        ? null
        : Map.of(
            "node", node.value(), "staying", staying.stream().map(Evacuation.Guest::data).toList());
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
