package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.Proof;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.fencing.device.NodePower;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.OperatorOff;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the setting {@code power-on}: powers on the nodes that this node has fenced, once
 * their proof is in the ledger file and their locks and guests have been taken over.
 */
final class PowerOnRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("fencer");
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration WAITING = Duration.ofSeconds(1);

  /** After this time an administrator may be working on the server. */
  private static final Duration PROOF_AGE_MAX = Duration.ofMinutes(10);

  /** With {@link #RETRY}, enough for a BMC to boot after its PDU was switched on. */
  private static final int ATTEMPTS_MAX = 6;

  private static final Duration RETRY = Duration.ofSeconds(20);

  /** A node that keeps failing would take the guests that return to it down each time. */
  private static final int POWER_ONS_MAX = 3;

  private static final Duration POWER_ONS_WINDOW = Duration.ofHours(24);

  private record Failures(int count, long retryAtNs) {}

  private final FenceControl control;
  private final Supplier<FenceStates> states;
  private final Consumer<String> log;
  private final LogOnce once = new LogOnce(LOG);

  /**
   * Failed attempts during each node's current absence; an entry is removed when the node rejoins.
   */
  private final Map<NodeName, Failures> failures = new HashMap<>();

  /**
   * @param log writes a line into the cluster log
   */
  PowerOnRounds(FenceControl control, Supplier<FenceStates> states, Consumer<String> log) {
    this.control = control;
    this.states = states;
    this.log = log;
  }

  @Override
  public Duration run() throws InterruptedException {
    ClusterInfo info =
        control.membership().info().filter(now -> now.quorate() && now.synced()).orElse(null);
    if (info == null) {
      return IDLE;
    }
    Duration next = IDLE;
    for (ClusterNode other : info.nodes()) {
      NodeName node = other.name();
      if (other.member()) {
        failures.remove(node);
      } else if (states.get().config().optionsOf(node).powerOn()) {
        next = WAITING;
        try {
          if (isDue(info.node(), node)) {
            powerOn(node);
          }
          once.over(node.value());
        } catch (IOException | InvalidInput failed) {
          once.warn(node.value(), "cannot power " + node + " on: " + ErrorText.describe(failed));
        }
      }
    }
    return next;
  }

  private boolean isDue(NodeName self, NodeName node) throws IOException {
    Failures failed = failures.get(node);
    if (failed != null
        && (failed.count() >= ATTEMPTS_MAX || System.nanoTime() - failed.retryAtNs() < 0)) {
      return false;
    }
    return isFencedBy(self, control.ledger().read(node))
        && control.ledger().locksOf(node).isEmpty()
        && !hasGuestsToRecover(node)
        && !isMeantToBeOff(node);
  }

  static boolean isFencedBy(NodeName self, LedgerFile ledger) {
    LedgerFile.Proven proven = ledger.proven();
    return proven != null
        && proven.proof().equals(Proof.FENCE_AGENT.label())
        && proven.by().equals(self.value())
        && System.currentTimeMillis() - proven.wallMs() < PROOF_AGE_MAX.toMillis()
        && ledger.open().stream().noneMatch(PowerOnRounds::isPowerOn);
  }

  static boolean keepsFailing(LedgerFile ledger) {
    long sinceMs = System.currentTimeMillis() - POWER_ONS_WINDOW.toMillis();
    return ledger.history().stream()
            .filter(loss ->
                loss.stream().anyMatch(entry -> isPowerOn(entry) && entry.wallMs() > sinceMs))
            .count()
        >= POWER_ONS_MAX;
  }

  private static boolean isPowerOn(LedgerFile.Entry entry) {
    return entry.kind().equals(Evidence.Kind.POWER_ON.label());
  }

  private boolean hasGuestsToRecover(NodeName node) throws IOException {
    return control.files().managerStatus().services().values().stream()
        .filter(service -> service.node().equals(node))
        .anyMatch(service ->
            service.state() == ServiceState.FENCE || service.state() == ServiceState.STARTED);
  }

  private boolean isMeantToBeOff(NodeName node) throws IOException {
    return new OperatorOff(control.files()).isSet(node)
        || control
            .files()
            .lrmStatus(node)
            .filter(lrm -> lrm.mode() == LrmMode.SHUTDOWN)
            .isPresent();
  }

  private void powerOn(NodeName node) throws IOException, InterruptedException {
    List<FenceSwitch> switches = states.get().usable(node);
    if (switches.isEmpty()) {
      return;
    }
    if (keepsFailing(control.ledger().read(node))) {
      failures.put(node, new Failures(ATTEMPTS_MAX, 0));
      log.accept(
          "%s stays off after fencing: it was powered on %d times within %d hours. Repair it, then run 'quorate fence on %s'"
              .formatted(node, POWER_ONS_MAX, POWER_ONS_WINDOW.toHours(), node));
      return;
    }
    List<NodePower.Answer> answers =
        control.power().on(switches, () -> !control.membership().isAbsent(node));
    if (NodePower.allOn(answers) || control.membership().isMember(node)) {
      failures.put(node, new Failures(ATTEMPTS_MAX, 0));
      log.accept(node + " was powered on after fencing, by " + NodePower.names(switches));
      control.ledger().add(node, Evidence.Kind.POWER_ON, NodePower.names(switches));
      return;
    }
    int count = failures.getOrDefault(node, new Failures(0, 0)).count() + 1;
    failures.put(node, new Failures(count, System.nanoTime() + RETRY.toNanos()));
    for (NodePower.Answer answer : answers) {
      if (answer.result().said() != AgentOutcome.ON) {
        log.accept(
            "cannot power %s on after fencing (attempt %d of %d): '%s' failed: %s"
                .formatted(
                    node, count, ATTEMPTS_MAX, answer.device().name(), answer.result().detail()));
      }
    }
  }
}
