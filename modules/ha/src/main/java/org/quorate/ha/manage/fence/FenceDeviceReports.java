package org.quorate.ha.manage.fence;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceEntry;
import org.quorate.fencing.agent.FenceFile;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.ha.fencing.device.DeviceChecker;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.files.FenceDrills;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.fence.FenceSwitchReading.PowerAnswer;
import org.quorate.ha.manage.fence.FenceSwitchRow.FenceDrillResult;
import org.quorate.ha.manage.fence.FenceSwitchRow.FenceSettings;
import org.quorate.ha.manage.fence.FenceSwitchRow.FenceSwitchState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;

/** The results of the methods that do not switch power: one row for each switch of a node. */
public final class FenceDeviceReports {
  /** Older BMCs accept only 3 (SHA-1); OpenBMC and newer Intel boards only 17 (SHA-256). */
  private static final List<String> IPMI_CIPHERS = List.of("17", "3");

  private static final String CIPHER = "cipher";

  private final FenceControl control;

  public FenceDeviceReports(FenceControl control) {
    this.control = control;
  }

  /** A node without a switch has one row of the state "none". */
  public List<FenceSwitchRow> list(List<NodeName> nodes) throws IOException {
    FenceStates states = FenceStates.read(control.files());
    List<FenceEntry> entries = entries();
    List<FenceSwitchRow> rows = new ArrayList<>();
    for (NodeName node : nodes) {
      List<FenceSwitchState> its = new ArrayList<>();
      List<FenceSwitch> usable = states.usable(node);
      states.of(node).forEach(one -> its.add(row(one, usable.contains(one.device()))));
      its.addAll(disabled(node, states.config(), entries));
      if (its.isEmpty()) {
        its.add(FenceSwitchState.unusable(node, "", "none", null));
      }
      FenceDrillResult drill =
          new FenceDrills(control.files())
              .last(node)
              .map(last -> new FenceDrillResult(last.timeSeconds(), last.passed(), last.detail()))
              .orElse(null);
      FenceSettings own = FenceSettings.of(states.config().optionsOf(node));
      FenceSettings common = FenceSettings.of(states.config().options());
      for (FenceSwitchState one : its) {
        rows.add(
            new FenceSwitchRow(
                one, drill, own, common, states.delayMs(node) / 1000, own.powerOn()));
      }
    }
    return rows;
  }

  private static FenceSwitchState row(FenceStates.Checked one, boolean usable) {
    DeviceCheck check = one.check();
    boolean checked = check.checkedMs() > 0;
    return new FenceSwitchState(
        one.node(),
        one.device().name(),
        check.state().label(),
        one.device().agent(),
        one.device().priority(),
        usable,
        checked ? check.checkedMs() / 1000 : null,
        checked ? check.by() : null,
        one.warning().orElse(null));
  }

  private List<FenceEntry> entries() throws IOException {
    return new FenceFile(control.files().tree().read(HaFiles.FENCE).orElse("")).entries();
  }

  /** The node's connections that are disabled by an invalid line. */
  private static List<FenceSwitchState> disabled(
      NodeName node, FenceConfig config, List<FenceEntry> entries) {
    List<FenceSwitchState> rows = new ArrayList<>();
    for (FenceEntry entry : entries) {
      for (FenceEntry.Connection connection : entry.connections()) {
        String name = connection.switchName(entry.name());
        if (connection.node().equals(node)
            && config.of(node).stream().noneMatch(one -> one.name().equals(name))) {
          Message warning =
              Message.of(
                  "fence.disabled-by-error",
                  "fence device '{device}' of {node} is disabled by an error in ha/fence.cfg: 'ha-manager status' shows the line",
                  name,
                  node);
          rows.add(FenceSwitchState.unusable(node, name, "disabled", warning));
        }
      }
    }
    return rows;
  }

  /** The node's switches; refuses a node that has none. */
  static List<FenceSwitch> switches(FenceConfig config, NodeName node) {
    if (config.of(node).isEmpty()) {
      throw new Refused(
          config.problems().isEmpty()
              ? Message.of(
                  "fence.no-device",
                  "{node} has no fence device in /etc/pve/ha/fence.cfg: add one there or in the web console",
                  node)
              : Message.of(
                  "fence.no-usable-device",
                  "{node} has no fence device in /etc/pve/ha/fence.cfg that can be used: {problems}",
                  node,
                  Message.joined(
                      "; ",
                      config.problems().stream().map(FenceConfig.Problem::message).toList())));
    }
    return config.of(node);
  }

  public List<FenceSwitchReading> status(NodeName node) throws IOException, InterruptedException {
    FenceStates states = FenceStates.read(control.files());
    var unused = switches(states.config(), node);
    List<FenceSwitchReading> rows = new ArrayList<>();
    for (FenceStates.Checked one : states.of(node)) {
      AgentResult answer = control.queue().run(one.device(), FenceAction.STATUS, () -> false);
      rows.add(
          new FenceSwitchReading(
              node,
              one.device().name(),
              one.check().state().label(),
              PowerAnswer.of(answer),
              null,
              one.warning().orElse(null),
              null,
              null));
    }
    return rows;
  }

  public List<FenceSwitchReading> test(NodeName node) throws IOException, InterruptedException {
    FenceConfig config = control.files().fence();
    List<FenceSwitchReading> rows = new ArrayList<>();
    for (FenceSwitch one : switches(config, node)) {
      rows.add(test(node, one));
    }
    for (FenceSwitchState one : disabled(node, config, entries())) {
      rows.add(
          new FenceSwitchReading(
              node, one.name(), one.state(), null, false, one.warning(), null, null));
    }
    return rows;
  }

  /** Checks one switch; it has passed if it answered and is verified. */
  public FenceSwitchReading test(NodeName node, FenceSwitch one)
      throws IOException, InterruptedException {
    DeviceChecker.Outcome outcome = control.checker().check(node, one);
    DeviceCheck check = outcome.record().check();
    boolean answered = outcome.answer().said() != AgentOutcome.UNKNOWN;
    Optional<String> cipher =
        one.isIpmi() && (!answered || !one.options().containsKey(CIPHER))
            ? workingCipher(one)
            : Optional.empty();
    Message hint = null;
    if (cipher.isPresent()) {
      hint =
          Message.of(
              "fence.use-cipher",
              "the BMC answers with 'lanplus=1 cipher={cipher}': set these options for device '{device}' in ha/fence.cfg",
              cipher.get(),
              one.deviceName());
    } else if (!answered && node.value().equals(control.membership().self())) {
      hint =
          Message.of(
              "fence.own-bmc",
              "many servers cannot reach their own BMC: run the test on another node");
    }
    return new FenceSwitchReading(
        node,
        one.name(),
        check.state().label(),
        PowerAnswer.of(outcome.answer()),
        answered && check.verified(),
        outcome.record().warning().orElse(null),
        cipher.map(Integer::valueOf).orElse(null),
        hint);
  }

  /** Cipher suites exist only in IPMI 2.0, which {@code lanplus} selects. */
  private Optional<String> workingCipher(FenceSwitch one) throws InterruptedException {
    for (String cipher : IPMI_CIPHERS) {
      FenceSwitch other = one.with("lanplus", "1").with(CIPHER, cipher);
      if (!other.equals(one)
          && control.queue().run(other, FenceAction.STATUS, () -> false).said()
              != AgentOutcome.UNKNOWN) {
        return Optional.of(cipher);
      }
    }
    return Optional.empty();
  }

  /**
   * Queries the power state from the fence devices of all nodes, and records the checks.
   *
   * @param say receives a line for each device and each node without one
   * @return whether all devices responded
   */
  public boolean checkAll(List<ClusterNode> nodes, Consumer<String> say)
      throws IOException, InterruptedException {
    FenceConfig config = control.files().fence();
    config.problems().forEach(problem -> say.accept("/etc/pve/ha/fence.cfg " + problem));
    boolean all = config.problems().isEmpty();
    for (ClusterNode node : nodes) {
      List<FenceSwitch> its = config.of(node.name());
      if (its.isEmpty()) {
        say.accept(node.name() + ": no fence device in /etc/pve/ha/fence.cfg");
      }
      for (FenceSwitch device : its) {
        AgentResult power = control.checker().check(node.name(), device).answer();
        all &= power.said() != AgentOutcome.UNKNOWN;
        say.accept(node.name() + ": " + device.name() + " reports " + text(power));
      }
    }
    return all;
  }

  private static String text(AgentResult power) {
    return switch (power.said()) {
      case ON -> "on";
      case OFF -> "off";
      case UNKNOWN -> "an unknown power state: " + power.detail();
    };
  }
}
