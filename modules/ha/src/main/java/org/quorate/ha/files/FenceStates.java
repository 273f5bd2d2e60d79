package org.quorate.ha.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.fencing.ledger.FenceDevice;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * A snapshot of the nodes' fencing setup: their switches, the checks of each, and the delays.
 *
 * @param links the number of Corosync links of each node
 */
public record FenceStates(
    FenceConfig config, Map<NodeName, List<Checked>> checks, Map<NodeName, Integer> links) {
  public static final FenceStates NONE = new FenceStates(FenceConfig.empty(), Map.of(), Map.of());

  /** corosync.conf(5): {@code ring0_addr} to {@code ring7_addr}. */
  private static final int LINKS_MAX = 8;

  private static final ParseCache<String, Map<NodeName, Integer>> LINKS = new ParseCache<>();

  /** A switch of a node and its record. */
  public record Checked(NodeName node, FenceSwitch device, DeviceCheck check) {
    public String name() {
      return device.name();
    }

    /** Whether it was caught giving a false answer or having no effect. */
    public boolean isDefective() {
      return check.state() == DeviceCheck.State.LYING
          || check.state() == DeviceCheck.State.INEFFECTIVE;
    }

    /** The switch's problem and its remedy; empty if its last check passed. */
    public Optional<Message> warning() {
      return trouble()
          .map(one ->
              Message.of("fence.warning", "{problem}: {remedy}", one.problem(), one.remedy()));
    }

    /** The two parts of a warning. */
    public record Trouble(Message problem, Message remedy) {}

    public Optional<Trouble> trouble() {
      return Optional.ofNullable(
          switch (check.state()) {
            case VERIFIED ->
                check.failures() == 0
                    ? null
                    : new Trouble(
                        Message.of(
                            "fence.check-failed",
                            "fence device '{device}' of {node} failed its last check from {checker} ({detail})",
                            name(),
                            node,
                            check.by(),
                            check.detail()),
                        Message.of(
                            "fence.test.after-repair",
                            "repair it and run 'quorate fence test {node}'",
                            node));
            case UNVERIFIED ->
                new Trouble(
                    Message.of(
                        "fence.unverified",
                        "fence device '{device}' of {node} is not used until it has reported 'on' while the node is online ({detail})",
                        name(),
                        node,
                        check.checkedMs() == 0
                            ? Message.of("fence.not-checked", "not checked yet")
                            : Message.verbatim(check.detail())),
                    Message.of("fence.test.now", "run 'quorate fence test {node}'", node));
            case LYING ->
                new Trouble(
                    Message.of(
                        "fence.false-off",
                        "fence device '{device}' of {node} reported 'off' while the node was online, and is not used",
                        name(),
                        node),
                    Message.of(
                        "fence.test.afterwards",
                        "{first}, then run 'quorate fence test {node}'",
                        Message.of(
                            "fence.check-plug",
                            "check its address and plug in ha/fence.cfg and that the outlet is on"),
                        node));
            case INEFFECTIVE ->
                new Trouble(
                    Message.of(
                        "fence.ineffective",
                        "fence device '{device}' of {node} was powered off, but the node kept running, so the device is not used",
                        name(),
                        node),
                    Message.of(
                        "fence.correct-and-drill",
                        "correct ha/fence.cfg or the cabling, then run 'quorate fence drill {node}'",
                        node));
          });
    }
  }

  public FenceStates {
    checks = Map.copyOf(checks);
    links = Map.copyOf(links);
  }

  public static FenceStates read(HaFiles files) throws IOException {
    FenceConfig config = files.fence();
    Map<NodeName, List<Checked>> checks = new HashMap<>();
    for (NodeName node : config.switches().keySet()) {
      checks.put(node, read(files, config, node));
    }
    return new FenceStates(
        config,
        checks,
        LINKS.of(files.tree().read("corosync.conf").orElse(""), FenceStates::links));
  }

  private static List<Checked> read(HaFiles files, FenceConfig config, NodeName node)
      throws IOException {
    List<Checked> all = new ArrayList<>();
    for (FenceSwitch one : config.of(node)) {
      all.add(new Checked(node, one, new FenceCheckFiles(files).read(node, one)));
    }
    return List.copyOf(all);
  }

  private static Map<NodeName, Integer> links(String corosyncConf) {
    Map<NodeName, Integer> links = new HashMap<>();
    linkNumbers(corosyncConf).forEach((node, numbers) -> links.put(node, numbers.size()));
    return Map.copyOf(links);
  }

  /** The numbers of each node's Corosync links, from any text. */
  public static Map<NodeName, List<Integer>> linkNumbers(String corosyncConf) {
    Map<NodeName, List<Integer>> links = new HashMap<>();
    for (ConfSettings node : ConfSettings.of(corosyncConf).section("nodelist").sections("node")) {
      List<Integer> numbers =
          IntStream.range(0, LINKS_MAX)
              .filter(i -> node.get("ring" + i + "_addr").isPresent())
              .boxed()
              .toList();
      node.get("name").flatMap(NodeName::of).ifPresent(name -> links.put(name, numbers));
    }
    return links;
  }

  /** Returns a copy with the records of one node re-read. */
  public FenceStates reread(HaFiles files, NodeName node) throws IOException {
    Map<NodeName, List<Checked>> fresh = new HashMap<>(checks);
    fresh.put(node, read(files, config, node));
    return new FenceStates(config, fresh, links);
  }

  public List<Checked> of(NodeName node) {
    return checks.getOrDefault(node, List.of());
  }

  /** The ledger's view of a switch; a switch that is not in this snapshot is unverified. */
  public FenceDevice device(NodeName node, FenceSwitch one) {
    return one.device(
        of(node).stream().anyMatch(its -> its.device().equals(one) && its.check().verified()));
  }

  /** The switches that may be switched off, by {@link FenceDevice#usable}. */
  public List<FenceSwitch> usable(NodeName node) {
    List<FenceDevice> usable =
        FenceDevice.usable(config.of(node).stream().map(one -> device(node, one)).toList());
    return config.of(node).stream().filter(one -> usable.contains(device(node, one))).toList();
  }

  /** Whether a fence device can prove this node off. */
  public boolean canFence(NodeName node) {
    return !usable(node).isEmpty();
  }

  /** The delay from the node's loss of membership until it is fenced. */
  public long delayMs(NodeName node) {
    return config.optionsOf(node).delayMs(links.getOrDefault(node, 0));
  }

  /** One sentence for each switch of the node that needs attention. */
  public List<Message> warnings(NodeName node) {
    return of(node).stream().flatMap(one -> one.warning().stream()).toList();
  }
}
