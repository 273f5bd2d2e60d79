package org.quorate.ha.manage.fence;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.agent.AgentResult;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceEntry;
import org.quorate.fencing.agent.FenceFile;
import org.quorate.fencing.agent.FenceOptions;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.AgentOutcome;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.FenceAction;
import org.quorate.ha.fencing.device.DeviceChecker;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.files.FenceDrills;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFiles;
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
  public List<Map<String, Object>> list(List<NodeName> nodes) throws IOException {
    FenceStates states = FenceStates.read(control.files());
    List<FenceEntry> entries = entries();
    List<Map<String, Object>> rows = new ArrayList<>();
    for (NodeName node : nodes) {
      List<Map<String, Object>> its = new ArrayList<>();
      List<FenceSwitch> usable = states.usable(node);
      states.of(node).forEach(one -> its.add(row(one, usable.contains(one.device()))));
      its.addAll(disabled(node, states.config(), entries));
      if (its.isEmpty()) {
        its.add(row(node, "", "none"));
      }
      Optional<FenceDrills.Drill> drill = new FenceDrills(control.files()).last(node);
      for (Map<String, Object> row : its) {
        drill.ifPresent(
            last ->
                row.put(
                    "drill",
                    Map.of(
                        "time",
                        last.timeSeconds(),
                        "passed",
                        last.passed() ? 1 : 0,
                        "detail",
                        last.detail())));
        row.put("options", data(states.config().optionsOf(node)));
        row.put("cluster-options", data(states.config().options()));
        row.putIfAbsent("usable", 0);
        row.put("delay", states.delayMs(node) / 1000);
        row.put("power-on", states.config().optionsOf(node).powerOn() ? 1 : 0);
      }
      rows.addAll(its);
    }
    return rows;
  }

  /** The settings as they are written. */
  static Map<String, Object> data(FenceOptions options) {
    OptionalInt delay = options.delaySeconds();
    return Map.of(
        FenceOptions.DELAY,
        delay.isPresent() ? Integer.toString(delay.getAsInt()) : FenceOptions.AUTO,
        FenceOptions.POWER_ON,
        options.powerOn() ? 1 : 0);
  }

  private static Map<String, Object> row(NodeName node, String name, String state) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("node", node.value());
    row.put("switch", name);
    row.put("state", state);
    return row;
  }

  private static Map<String, Object> row(FenceStates.Checked one, boolean usable) {
    DeviceCheck check = one.check();
    Map<String, Object> row = row(one.node(), one.device().name(), check.state().label());
    row.put("agent", one.device().agent());
    row.put("priority", one.device().priority());
    row.put("usable", usable ? 1 : 0);
    if (check.checkedMs() > 0) {
      row.put("checked", check.checkedMs() / 1000);
      row.put("checked-by", check.by());
    }
    one.warning().ifPresent(warning -> row.put("warning", warning));
    return row;
  }

  private List<FenceEntry> entries() throws IOException {
    return new FenceFile(control.files().tree().read(HaFiles.FENCE).orElse("")).entries();
  }

  /** The node's connections that are disabled by an invalid line. */
  private static List<Map<String, Object>> disabled(
      NodeName node, FenceConfig config, List<FenceEntry> entries) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (FenceEntry entry : entries) {
      for (FenceEntry.Connection connection : entry.connections()) {
        String name = connection.switchName(entry.name());
        if (connection.node().equals(node)
            && config.of(node).stream().noneMatch(one -> one.name().equals(name))) {
          Map<String, Object> row = row(node, name, "disabled");
          row.put(
              "warning",
              ("fence device '%s' of %s is disabled by an error in ha/fence.cfg: 'ha-manager"
                      + " status' shows the line")
                  .formatted(name, node));
          rows.add(row);
        }
      }
    }
    return rows;
  }

  /** The node's switches; refuses a node that has none. */
  static List<FenceSwitch> switches(FenceConfig config, NodeName node) {
    if (config.of(node).isEmpty()) {
      throw new Refused(
          "%s has no fence device in /etc/pve/ha/fence.cfg%s"
              .formatted(
                  node,
                  config.problems().isEmpty()
                      ? ": add one there or in the web console"
                      : config.problems().stream()
                          .map(FenceConfig.Problem::toString)
                          .collect(Collectors.joining("; ", " that can be used: ", ""))));
    }
    return config.of(node);
  }

  public List<Map<String, Object>> status(NodeName node) throws IOException, InterruptedException {
    FenceStates states = FenceStates.read(control.files());
    var unused = switches(states.config(), node);
    List<Map<String, Object>> rows = new ArrayList<>();
    for (FenceStates.Checked one : states.of(node)) {
      Map<String, Object> row = row(node, one.device().name(), one.check().state().label());
      putAnswer(row, control.queue().run(one.device(), FenceAction.STATUS, () -> false));
      one.warning().ifPresent(warning -> row.put("warning", warning));
      rows.add(row);
    }
    return rows;
  }

  static void putAnswer(Map<String, Object> row, AgentResult answer) {
    row.put("power", answer.said().name().toLowerCase(Locale.ROOT));
    row.put("detail", answer.detail());
    row.put("seconds", PowerCommands.seconds(answer.took()));
  }

  public List<Map<String, Object>> test(NodeName node) throws IOException, InterruptedException {
    FenceConfig config = control.files().fence();
    List<Map<String, Object>> rows = new ArrayList<>();
    for (FenceSwitch one : switches(config, node)) {
      rows.add(test(node, one));
    }
    for (Map<String, Object> row : disabled(node, config, entries())) {
      row.put("passed", 0);
      rows.add(row);
    }
    return rows;
  }

  /** Checks one switch; it has passed if it answered and is verified. */
  public Map<String, Object> test(NodeName node, FenceSwitch one)
      throws IOException, InterruptedException {
    DeviceChecker.Outcome outcome = control.checker().check(node, one);
    DeviceCheck check = outcome.record().check();
    boolean answered = outcome.answer().said() != AgentOutcome.UNKNOWN;
    Map<String, Object> row = row(node, one.name(), check.state().label());
    putAnswer(row, outcome.answer());
    row.put("passed", answered && check.verified() ? 1 : 0);
    outcome.record().warning().ifPresent(warning -> row.put("warning", warning));
    if (!answered && node.value().equals(control.membership().self())) {
      row.put("hint", "many servers cannot reach their own BMC: run the test on another node");
    }
    if (one.isIpmi() && (!answered || !one.options().containsKey(CIPHER))) {
      workingCipher(one)
          .ifPresent(
              cipher -> {
                row.put(CIPHER, Integer.valueOf(cipher));
                row.put(
                    "hint",
                    ("the BMC answers with 'lanplus=1 cipher=%s': set these options for device '%s' in"
                            + " ha/fence.cfg")
                        .formatted(cipher, one.deviceName()));
              });
    }
    return row;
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
