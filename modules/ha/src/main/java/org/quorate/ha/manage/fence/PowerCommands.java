package org.quorate.ha.manage.fence;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.ha.fencing.device.DeviceChecker;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.fencing.device.NodePower;
import org.quorate.ha.files.FenceDrills;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.OperatorOff;
import org.quorate.ha.watchdog.DrillRequests;
import org.quorate.linux.process.Deadline;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operator's commands that change a node's actual or recorded power state. */
public final class PowerCommands {
  /** Power supplies must discharge, and BMCs ignore an "on" right after an "off". */
  private static final Duration OFF_TIME = Duration.ofSeconds(5);

  /** The node aborts a drill this long after its watchdog should have fired. */
  private static final Duration WATCHDOG_MARGIN = Duration.ofSeconds(15);

  /** A BMC answers up to about three minutes after it got power. */
  private static final Duration BMC_BOOT = Duration.ofMinutes(3);

  /** Fills {@link #BMC_BOOT} with pauses of {@link #OFF_TIME}. */
  private static final int BMC_RETRIES_MAX = 36;

  private static final Logger LOG = LoggerFactory.getLogger(PowerCommands.class);

  private final FenceControl control;
  private final PowerOffRules rules;
  private final Waits waits;

  /**
   * The fixed waits of the commands.
   *
   * @param offTime how long a power cycle leaves the node off
   * @param watchdogMargin how long a drill waits for a late reset, at least
   */
  public record Waits(Duration offTime, Duration watchdogMargin) {
    public static final Waits DEFAULT = new Waits(OFF_TIME, WATCHDOG_MARGIN);
  }

  /** Makes another node stop feeding its watchdog. */
  @FunctionalInterface
  public interface WatchdogTrigger {
    /** Returns empty if the node did not report when its watchdog fires. */
    Optional<DrillRequests.Armed> trigger(NodeName node);
  }

  /**
   * @param hasDeviceVote asks Corosync whether the QDevice votes for the node with this ID
   */
  public PowerCommands(
      FenceControl control, ClusterView cluster, IntPredicate hasDeviceVote, Waits waits) {
    this.control = control;
    this.rules = new PowerOffRules(control.files(), cluster, hasDeviceVote);
    this.waits = waits;
  }

  /** Rounded to tenths. */
  static double seconds(Duration time) {
    return Math.round(time.toMillis() / 100.0) / 10.0;
  }

  /**
   * Powers a node on. This needs no quorum, which it may restore, and no verification, which an
   * outlet that is off cannot have.
   */
  public PowerResult on(NodeName node) throws IOException, InterruptedException {
    List<FenceSwitch> switches = FenceDeviceReports.switches(control.files().fence(), node);
    switchOn(node, switches, Message.of("fence.cannot-power-on", "cannot power on {node}", node));
    return new PowerResult(node, "on", names(switches), null, null, null, null);
  }

  private void switchOn(NodeName node, List<FenceSwitch> switches, Message failure)
      throws IOException, InterruptedException {
    boolean wasAbsent = !control.membership().isMember(node);
    List<NodePower.Answer> answers = awaitBmcs(node, control.power().on(switches, () -> false));
    if (wasAbsent
        && control.membership().isMember(node)) { // the node is running, whatever its BMC reports
      List<FenceSwitch> booting = mayBeBooting(answers);
      answers = answers.stream().filter(one -> !booting.contains(one.device())).toList();
    }
    if (!NodePower.allOn(answers)) {
      throw new ExplainedIOException(
          failure.then(
              ": ",
              Message.joined(
                  "; ",
                  answers.stream()
                      .map(one ->
                          Message.of(
                              "fence.switch",
                              "'{device}' {result}",
                              one.device().name(),
                              one.result().said() == AgentOutcome.ON
                                  ? Message.of("fence.switch-on", "is on")
                                  : Message.of(
                                      "fence.switch-failed",
                                      "failed: {detail}",
                                      one.result().detail())))
                      .toList())));
    }
    if (control.membership().isAbsent(node)) {
      control.ledger().add(node, Evidence.Kind.POWER_ON, NodePower.names(switches));
      new OperatorOff(control.files()).clear(node);
    }
  }

  /** Repeats "on" for switches that may be booting, until they answer or the node has joined. */
  private List<NodePower.Answer> awaitBmcs(NodeName node, List<NodePower.Answer> first)
      throws InterruptedException {
    List<NodePower.Answer> answers = new ArrayList<>(first);
    Deadline deadline = Deadline.after(BMC_BOOT);
    for (int i = 0; i < BMC_RETRIES_MAX && !deadline.hasPassed(); i++) {
      List<FenceSwitch> booting = mayBeBooting(answers);
      if (booting.isEmpty() || control.membership().isMember(node)) {
        break;
      }
      Thread.sleep(waits.offTime());
      answers.removeIf(one -> booting.contains(one.device()));
      answers.addAll(control.power().on(booting, () -> control.membership().isMember(node)));
    }
    return answers;
  }

  /** The switches without an answer whose fallback is on: it may have just given them power. */
  private static List<FenceSwitch> mayBeBooting(List<NodePower.Answer> answers) {
    int lastOn =
        answers.stream()
            .filter(one -> one.result().said() == AgentOutcome.ON)
            .mapToInt(one -> one.device().priority())
            .max()
            .orElse(Integer.MIN_VALUE);
    return answers.stream()
        .filter(one -> one.result().said() == AgentOutcome.UNKNOWN)
        .map(NodePower.Answer::device)
        .filter(one -> one.priority() < lastOn)
        .toList();
  }

  public PowerResult off(NodeName node, UserId user, boolean force)
      throws IOException, InterruptedException {
    return answer(
        node,
        "off",
        cut(node, user, force, Message.of("fence.power-off", "power off {node}", node)));
  }

  public PowerResult cycle(NodeName node, UserId user, boolean force)
      throws IOException, InterruptedException {
    return restore(
        node, cut(node, user, force, Message.of("fence.power-cycle", "power-cycle {node}", node)));
  }

  private PowerResult restore(NodeName node, NodePower.Off off)
      throws IOException, InterruptedException {
    Thread.sleep(waits.offTime());
    switchOn(
        node,
        off.switches(),
        Message.of("fence.stays-off", "{node} is off and could not be powered on again", node));
    return answer(node, "on", off);
  }

  /** Tries one priority after the other, as fencing does. */
  private NodePower.Off cut(NodeName node, UserId user, boolean force, Message what)
      throws IOException, InterruptedException {
    admit(node, what, force, Message.of("fence.use-force", "Add --force to do it anyway"));
    List<Message> failures = new ArrayList<>();
    for (List<FenceSwitch> level : levels(control.files().fence(), node)) {
      try {
        requireVerified(node, level);
        return control.power().off(node, level, user.toString());
      } catch (IOException failed) {
        failures.add(ErrorText.message(failed));
      }
    }
    throw new ExplainedIOException(
        Message.of("fence.refused", "cannot {what}: {why}", what, Message.joined("; ", failures)));
  }

  private static List<List<FenceSwitch>> levels(FenceConfig config, NodeName node) {
    return List.copyOf(
        FenceDeviceReports.switches(config, node).stream()
            .collect(
                Collectors.groupingBy(FenceSwitch::priority, TreeMap::new, Collectors.toList()))
            .values());
  }

  /** Not even by force: an unverified switch may belong to another machine. */
  private void requireVerified(NodeName node, List<FenceSwitch> level)
      throws IOException, InterruptedException {
    for (FenceStates.Checked known : FenceStates.read(control.files()).of(node)) {
      if (level.contains(known.device())) {
        FenceStates.Checked now =
            control.membership().isMember(node)
                ? control.checker().check(node, known.device()).record()
                : known;
        if (!now.check().verified()) {
          throw new ExplainedIOException(now.warning().orElseThrow());
        }
      }
    }
  }

  private void admit(NodeName node, Message what, boolean force, Message remedy)
      throws IOException {
    ClusterInfo info = quorate(what);
    if (info.node().equals(node)) {
      throw new Refused(
          Message.of(
              "fence.own-node",
              "cannot {what} from that node itself: run the command on another node",
              what));
    }
    List<Message> objections = force ? List.of() : rules.objections(info, node);
    if (!objections.isEmpty()) {
      throw new Refused(
          Message.of(
              "fence.refused",
              "cannot {what}: {why}",
              what,
              Message.joined("; ", objections).then(". ", remedy)));
    }
  }

  private ClusterInfo quorate(Message what) {
    return control
        .membership()
        .info()
        .filter(ClusterInfo::quorate)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "fence.no-quorum",
                    "cannot {what}: this node has no quorum; see 'pvecm status'",
                    what)));
  }

  public FenceConfirmation confirm(NodeName node, UserId user)
      throws IOException, InterruptedException {
    Message what = Message.of("fence.confirm", "confirm that {node} is off", node);
    if (quorate(what).node(node).filter(one -> one.member() || one.online()).isPresent()) {
      throw new Refused(
          Message.of(
              "fence.still-member",
              "cannot {what}: it is a cluster member, so it is running",
              what));
    }
    control.power().confirm(node, user.toString());
    return new FenceConfirmation(node, true);
  }

  /**
   * Lets a fence device or the watchdog of an empty node fire once.
   *
   * @param watchdog test the watchdog even if the node has a fence device
   * @param device test the priority that this device belongs to
   */
  public PowerResult drill(
      NodeName node,
      UserId user,
      boolean watchdog,
      Optional<String> device,
      WatchdogTrigger watchdogs)
      throws IOException, InterruptedException {
    try {
      PowerResult answer = fire(node, user, watchdog, device, watchdogs);
      recordDrill(
          node,
          true,
          Message.verbatim(
              answer.switches() != null
                  ? String.join(", ", answer.switches())
                  : String.valueOf(answer.watchdog())));
      return answer;
    } catch (IOException failed) {
      recordDrill(node, false, ErrorText.message(failed));
      throw failed;
    }
  }

  private void recordDrill(NodeName node, boolean passed, Message detail) {
    try {
      new FenceDrills(control.files())
          .write(node, new FenceDrills.Drill(Instant.now().getEpochSecond(), passed, detail));
    } catch (IOException unwritable) {
      LOG.warn("cannot record the fencing drill of {}: {}", node, ErrorText.describe(unwritable));
    }
  }

  private PowerResult fire(
      NodeName node,
      UserId user,
      boolean watchdog,
      Optional<String> device,
      WatchdogTrigger watchdogs)
      throws IOException, InterruptedException {
    Message what = Message.of("fence.drill", "drill {node}", node);

    if (watchdog && device.isPresent()) {
      throw Refused.parameter(
          "device",
          Message.of(
              "fence.device-or-watchdog", "specify either 'device' or 'watchdog', not both"));
    }
    if (control.membership().isAbsent(node)) {
      throw new Refused(Message.of("fence.offline", "cannot {what}: it is offline", what));
    }
    admit(node, what, false, Message.EMPTY);
    FenceConfig config = control.files().fence();
    if (watchdog
        || (device.isEmpty() && config.of(node).isEmpty() && config.problems().isEmpty())) {
      return drillWatchdog(node, watchdogs);
    }
    List<FenceSwitch> level =
        levels(config, node).stream()
            .filter(
                all -> device.isEmpty() || all.stream().anyMatch(one -> isNamed(one, device.get())))
            .findFirst()
            .orElseThrow(() ->
                Refused.parameter(
                    "device",
                    Message.of("fence.not-its-device", "not a fence device of {node}", node)));
    for (FenceSwitch one : level) {
      DeviceChecker.Outcome outcome = control.checker().check(node, one);
      if (outcome.answer().said() != AgentOutcome.ON) {
        throw new Refused(
            Message.of(
                "fence.refused",
                "cannot {what}: {why}",
                what,
                outcome.record().warning().orElse(Message.verbatim(outcome.answer().detail()))));
      }
    }
    admit(node, what, false, Message.EMPTY); // slow devices leave time for a guest to start
    if (!control.membership().isMember(node)) {
      throw new Refused(Message.of("fence.went-offline", "cannot {what}: it went offline", what));
    }
    return restore(node, control.power().off(node, level, user.toString()));
  }

  private static boolean isNamed(FenceSwitch one, String name) {
    return one.deviceName().equals(name) || one.name().equals(name);
  }

  private PowerResult drillWatchdog(NodeName node, WatchdogTrigger watchdogs)
      throws IOException, InterruptedException {
    DrillRequests.Armed armed = watchdogs.trigger(node).orElse(null);
    if (armed == null) {
      throw new ExplainedIOException(
          Message.of(
              "fence.drill-unanswered",
              "{node} did not report when its watchdog expires: watch 'pvecm status'",
              node));
    }
    long beganNs = System.nanoTime();
    Duration within = Duration.ofMillis(armed.resetWithinMs());
    Duration detection = control.checker().detectionTime();
    Duration margin = waits.watchdogMargin();
    Duration limit = within.plus(detection.compareTo(margin) > 0 ? detection : margin);
    if (control.membership().staysMember(node, limit)) {
      List<Message> objections =
          rules.objections(quorate(Message.of("fence.drill", "drill {node}", node)), node);
      if (!objections.isEmpty()) {
        throw new ExplainedIOException(
            Message.of(
                "fence.drill-cancelled",
                "{node} was not reset, so the watchdog drill has no result. It may have been cancelled because {objections}. See 'pvesh get /cluster/log'",
                node,
                Message.joined("; ", objections)));
      }
      throw new ExplainedIOException(
          Message.of(
              "fence.drill-failed",
              "the watchdog {watchdog} did not reset {node} within {seconds} s: do not run HA guests there until another watchdog passes the drill",
              armed.watchdog(),
              node,
              limit.toSeconds()));
    }
    if (!control.membership().isAbsent(node)) {
      throw new ExplainedIOException(
          Message.of(
              "fence.drill-unknown",
              "this node lost quorum, so the result of the drill is unknown"));
    }
    return new PowerResult(
        node,
        null,
        null,
        armed.watchdog(),
        seconds(within),
        null,
        seconds(Duration.ofNanos(System.nanoTime() - beganNs)));
  }

  private static PowerResult answer(NodeName node, String power, NodePower.Off off) {
    return new PowerResult(
        node,
        power,
        names(off.switches()),
        null,
        null,
        seconds(off.proof()),
        off.left().map(PowerCommands::seconds).orElse(null));
  }

  private static List<String> names(List<FenceSwitch> used) {
    return used.stream().map(FenceSwitch::name).toList();
  }
}
