package org.quorate.api.ha;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.corosync.quorum.VoteQuorum;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.manage.fence.FenceConfirmation;
import org.quorate.ha.manage.fence.FenceDeviceReports;
import org.quorate.ha.manage.fence.FenceSwitchReading;
import org.quorate.ha.manage.fence.FenceSwitchRow;
import org.quorate.ha.manage.fence.PowerCommands;
import org.quorate.ha.manage.fence.PowerResult;
import org.quorate.ha.watchdog.DrillRequests;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;

/**
 * {@code /cluster/ha/quorate/fencing}: a node's power control. The receiving node runs the agents,
 * as the affected node may be down; it responds when the work is done.
 */
public final class FencingMethods implements MethodSet {

  private static final String ROOT = "/cluster/ha/quorate/fencing";
  private static final Permission CONSOLE = Permission.on("/", "Sys.Console");
  private static final Permission POWER =
      CONSOLE.and(Permission.on("/nodes/{node}", "Sys.PowerMgmt"));
  private static final Parameters FORCE =
      Parameters.builder()
          .optional(
              "force",
              Type.BOOLEAN,
              "Proceed even if guests are running on the node or quorum would be lost")
          .build();

  /** Makes a node stop feeding its watchdog. */
  @FunctionalInterface
  public interface Watchdogs {
    /**
     * @return the answer of {@code POST /nodes/{node}/quorate/watchdog-drill}
     * @throws ApiException when the node refuses
     */
    Object starve(NodeName node, Call call);
  }

  @FunctionalInterface
  private interface Action<T> {
    T on(NodeName node, Call call) throws IOException, InterruptedException;
  }

  private final ClusterView cluster;
  private final FenceDeviceReports reports;
  private final PowerCommands power;
  private final Watchdogs watchdogs;
  private final BiConsumer<UserId, String> auditLog;

  /**
   * @param auditLog writes a user's line into the cluster log
   */
  public FencingMethods(
      FenceControl control,
      ClusterView cluster,
      Watchdogs watchdogs,
      PowerCommands.Waits waits,
      BiConsumer<UserId, String> auditLog) {
    this.cluster = cluster;
    this.reports = new FenceDeviceReports(control);
    this.power = new PowerCommands(control, cluster, VoteQuorum::hasDeviceVote, waits);
    this.watchdogs = watchdogs;
    this.auditLog = auditLog;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ROOT,
            "List each node's fence devices and their verification status.",
            Parameters.builder().optional("node", Type.text(64), "Only list this node").build(),
            Permission.on("/", "Sys.Audit"),
            Answering.withList(FenceSwitchRow.class, call -> reports.list(nodes(call)))),
        new Method(
            Verb.GET,
            ROOT + "/{node}/status",
            "Query a node's power state through its fence devices.",
            Parameters.none(),
            CONSOLE,
            Answering.withList(
                FenceSwitchReading.class, handler((node, call) -> reports.status(node)))),
        new Method(
            Verb.POST,
            ROOT + "/{node}/test",
            "Verify a node's fence devices and record the result, without changing the power state.",
            Parameters.none(),
            CONSOLE,
            Answering.withList(
                FenceSwitchReading.class, handler((node, call) -> reports.test(node)))),
        audited(
            "on",
            PowerResult.class,
            "Power on a node.",
            Parameters.none(),
            POWER,
            (node, call) -> power.on(node)),
        audited(
            "off",
            PowerResult.class,
            "Power off a node immediately, without a shutdown.",
            FORCE,
            POWER,
            this::off),
        audited("cycle", PowerResult.class, "Power-cycle a node.", FORCE, POWER, this::cycle),
        audited(
            "confirm",
            FenceConfirmation.class,
            "Confirm that a failed node is powered off, so that its guests are recovered.",
            Parameters.none(),
            POWER,
            (node, call) -> power.confirm(node, call.user())),
        audited(
            "drill",
            PowerResult.class,
            "Trigger the fence device or the watchdog of a node without guests, and measure how"
                + " long fencing takes.",
            Parameters.builder()
                .optional("watchdog", Type.BOOLEAN, "Test the watchdog instead of a fence device")
                .optional(
                    "device",
                    Type.text(64),
                    "Name of a fence device; the test uses all devices of its priority level")
                .build(),
            Permission.rootOnly(),
            this::drill));
  }

  private PowerResult off(NodeName node, Call call) throws IOException, InterruptedException {
    return power.off(node, call.user(), call.flag("force", false));
  }

  private PowerResult cycle(NodeName node, Call call) throws IOException, InterruptedException {
    return power.cycle(node, call.user(), call.flag("force", false));
  }

  private PowerResult drill(NodeName node, Call call) throws IOException, InterruptedException {
    return power.drill(
        node,
        call.user(),
        call.flag("watchdog", false),
        call.optional("device"),
        target -> armed(watchdogs.starve(target, call)));
  }

  private static Optional<DrillRequests.Armed> armed(Object answer) {
    return answer instanceof Map<?, ?> armed
            && armed.get("reset-within-ms") instanceof Number withinMs
        ? Optional.of(
            new DrillRequests.Armed(String.valueOf(armed.get("watchdog")), withinMs.longValue()))
        : Optional.empty();
  }

  /** The request is logged before it is carried out: afterwards there may be no quorum. */
  private <T> Method audited(
      String name,
      Class<T> type,
      String description,
      Parameters parameters,
      Permission rule,
      Action<T> action) {
    Action<T> logged =
        (node, call) -> {
          String what =
              "fence " + name + " " + node + (call.all().isEmpty() ? "" : " " + call.all());
          auditLog.accept(call.user(), what + ": requested");
          try {
            T answer = action.on(node, call);
            auditLog.accept(call.user(), what + ": OK");
            return answer;
          } catch (IOException | ApiException | Refused failed) {
            auditLog.accept(call.user(), what + ": " + ErrorText.describe(failed));
            throw failed;
          }
        };
    return new Method(
        Verb.POST,
        ROOT + "/{node}/" + name,
        description,
        parameters,
        rule,
        Answering.with(type, handler(logged)));
  }

  private <T> Answering.Source<T> handler(Action<T> action) {
    return call -> {
      NodeName node = known(call.node());
      try {
        return action.on(node, call);
      } catch (IOException failed) {
        throw ApiException.failed(ErrorText.message(failed));
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw ApiException.failed(
            Message.of(
                "fence.interrupted",
                "the fencing command was interrupted: see 'quorate fence status {node}'",
                node));
      }
    };
  }

  private List<NodeName> nodes(Call call) {
    Optional<NodeName> only = call.optional("node").map(NodeName::new).map(this::known);
    return only.map(List::of)
        .orElseGet(() -> cluster.info().nodes().stream().map(node -> node.name()).toList());
  }

  private NodeName known(NodeName node) {
    if (cluster.info().node(node).isEmpty()) {
      throw ApiException.failed(
          Message.of("ha.unknown-node", "node '{node}' is not in this cluster", node));
    }
    return node;
  }
}
